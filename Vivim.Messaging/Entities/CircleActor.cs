using Vivim.Messaging.Tables;
using Vivim.Messaging.V1;
using Vivim.Storage.Tables;

namespace Vivim.Messaging.Entities;

/// <summary>The single writer of one circle's log.</summary>
internal sealed class CircleActor(string circle, EntityContext context)
    : StoredEntity<CircleCore, CircleCommand>(context)
{
    public const string Region = "circles";

    protected override CircleCore Load(Sql sql) => new(
        circle,
        CircleTable.ReadPosition(sql, circle),
        CircleTable.FindRoster(sql, circle),
        CircleTable.ListSources(sql, circle, CircleCore.MaxSources),
        Shared.MaxArchiveBytes);

    protected override EntityAnswer Handle(CircleCore core, CircleCommand command)
    {
        var head = core.Head;
        var sequence = core.Handle(command, Shared.NowMs);
        return new EntityAnswer { Sequence = sequence, IsRepeat = sequence <= head };
    }

    protected override EntityWrite? TakeWrite(CircleCore core) => core.TakeCommit() is { } commit
        ? new EntityWrite(sql => CircleTable.Write(sql, commit), [circle, .. commit.Members.Select(one => one.Row.Person)])
        : null;
}
