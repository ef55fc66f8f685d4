using Vivim.Actors.Stores;
using Vivim.Protocol.Errors;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Entities;

/// <summary>The single writer of one circle's log.</summary>
internal sealed class CircleActor(string circle, EntityContext context)
    : StoredEntity<CircleCore, CircleCommand>(context.Store)
{
    public const string Region = "circles";

    protected override CircleCore Load(Sql sql) => new(
        circle,
        CircleTable.ReadPosition(sql, circle),
        CircleTable.FindRoster(sql, circle),
        CircleTable.ListSources(sql, circle, CircleCore.MaxSources),
        context.MaxArchiveBytes + CircleTable.ReadFreedBytes(sql, circle));

    protected override object Handle(CircleCore core, CircleCommand command)
    {
        if (command.Restore is not null)
        {
            var restored = core.Restore(command, context.NowMs);
            return new EntityAnswer { Sequence = core.Head, Restored = restored };
        }

        var head = core.Head;
        var sequence = core.Handle(command, context.NowMs);
        return new EntityAnswer { Sequence = sequence, IsRepeat = sequence <= head };
    }

    protected override object Refuse(CallRefusedException refusal) => new EntityAnswer { Refusal = refusal.ToRefusal() };

    protected override EntityWrite? TakeWrite(CircleCore core)
    {
        if (core.TakeCommit() is not { } commit) return null;
        return new EntityWrite(sql => CircleTable.Write(sql, commit), () => Announce(commit));
    }

    private void Announce(CircleCommit commit)
    {
        context.Signals.Publish([circle, .. commit.Members.Select(one => one.Row.Person)]);
        foreach (var arrival in commit.Arrivals) context.Arrivals.Writer.TryWrite(arrival);
    }
}
