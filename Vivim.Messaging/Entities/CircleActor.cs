using Vivim.Messaging.Tables;
using Vivim.Messaging.V1;
using Vivim.Storage.Tables;

namespace Vivim.Messaging.Entities;

/// <summary>The single writer of one circle's log.</summary>
internal sealed class CircleActor(string circle, EntityContext context) : StoredEntity<CircleCore, CircleCommand>(
    context.Store)
{
    public const string Region = "circles";

    protected override CircleCore Load(Sql sql) => new(
        circle,
        CircleTable.ReadPosition(sql, circle),
        CircleTable.FindRoster(sql, circle),
        CircleTable.ListSources(sql, circle, CircleCore.MaxSources),
        context.MaxArchiveBytes);

    protected override ulong Handle(CircleCore core, CircleCommand command) => core.Handle(command, context.NowMs);

    protected override Task<bool>? Commit(CircleCore core) => core.TakeCommit() is { } commit ? Write(commit) : null;

    private async Task<bool> Write(CircleCommit commit)
    {
        var isWritten = await context.Store.Commit(sql => CircleTable.Write(sql, commit)).ConfigureAwait(false);
        if (isWritten) context.Signals.Publish([circle, .. commit.Members.Select(change => change.Row.Person)]);
        return isWritten;
    }
}
