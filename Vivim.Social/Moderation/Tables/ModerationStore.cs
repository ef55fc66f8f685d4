using Vivim.Actors.Stores;
using Vivim.Storage.Tables;

namespace Vivim.Social.Moderation.Tables;

/// <summary>The part's tables on one connection.</summary>
internal sealed class ModerationTables(Sql sql, long nowMs)
{
    public TakedownTable Takedowns { get; } = new(sql);

    public ReportTable Reports { get; } = new(sql);

    public QueueTable Queue { get; } = new(sql);

    public long NowMs => nowMs;
}

/// <summary>Reads and commits the <see cref="ModerationTables"/>. Thread-safe.</summary>
internal sealed class ModerationStore(TableStore store, TimeProvider clock)
{
    public Task<T> Read<T>(Func<ModerationTables, T> read, CancellationToken cancellation) =>
        store.Read(sql => read(Open(sql)), cancellation);

    /// <summary>Commits under one lock, since all nodes of a cluster write the same rows.</summary>
    public Task<T> Write<T>(Func<ModerationTables, T> write) => store.Commit(sql => write(Open(sql)), "moderation");

    /// <inheritdoc cref="SqlDatabase.Purge"/>
    public Task Purge(CancellationToken cancellation) => store.Run(store.Writer.Purge, cancellation);

    /// <summary>Erases a deleted account's reports and appeals, and the closed reports that quote it. Takedowns stay.</summary>
    public async Task<bool> Erase(string person, CancellationToken cancellation)
    {
        await Write(tables => tables.Reports.DeleteOfPerson(person) + tables.Takedowns.DeleteAppeals(person));
        return await store.Run(store.Writer.TryPurge, cancellation);
    }

    private ModerationTables Open(Sql sql) => new(sql, clock.GetUtcNow().ToUnixTimeMilliseconds());
}
