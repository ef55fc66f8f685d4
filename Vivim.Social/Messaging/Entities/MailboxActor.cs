using Vivim.Actors.Stores;
using Vivim.Protocol.Errors;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Entities;

/// <summary>The single writer of one person's mailbox, so that one quota holds on all nodes.</summary>
internal sealed class MailboxActor(string owner, EntityContext context)
    : StoredEntity<MailboxCore, MailboxCommand>(context.Store)
{
    public const string Region = "mailboxes";

    protected override MailboxCore Load(Sql sql) =>
        new(owner, MailboxTable.Read(sql, owner), MailboxTable.ListContacts(sql, owner));

    protected override object Handle(MailboxCore core, MailboxCommand command)
    {
        core.Handle(command, context.NowMs);
        return new EntityAnswer();
    }

    protected override object Refuse(CallRefusedException refusal) => new EntityAnswer { Refusal = refusal.ToRefusal() };

    protected override EntityWrite? TakeWrite(MailboxCore core) =>
        core.TakeCommit() is { } commit ? new EntityWrite(sql => MailboxTable.Write(sql, commit)) : null;
}
