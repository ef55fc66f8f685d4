using Vivim.Actors.Stores;

namespace Vivim.Agents.Persistence;

/// <summary>
/// Runs reads and writes of the agents' tables. One lock orders the writes of the whole cluster, so a check and its
/// change are atomic, and the log has no gaps (docs/decisions/ai.md). Thread-safe.
/// </summary>
internal sealed class AgentStore(TableStore store, TimeProvider clock)
{
    /// <summary>The name of the cluster's write lock.</summary>
    public const string LockName = "agent_log";

    /// <summary>Reads without the lock. A write that depends on the result must check it again.</summary>
    public Task<T> Read<T>(Func<AgentTables, T> read, CancellationToken cancellation) =>
        store.Run(() => store.Writer.Read(sql => read(new AgentTables(sql, clock))), cancellation);

    /// <summary>Reads on another connection. Anybody can make the node look for a grant, which must delay no stop.</summary>
    public Task<T> ReadForCaller<T>(Func<AgentTables, T> read, CancellationToken cancellation) =>
        store.Read(sql => read(new AgentTables(sql, clock)), cancellation);

    /// <inheritdoc cref="TableStore.Commit"/>
    public Task<T> Write<T>(Func<AgentTables, T> work) => store.Commit(sql => work(new AgentTables(sql, clock)), LockName);

    /// <inheritdoc cref="TableStore.Commit"/>
    public Task Write(Action<AgentTables> work) => Write(tables =>
    {
        work(tables);
        return true;
    });

    /// <summary>Ends and forgets the grants of a deleted account. The log has only hashes of their calls.</summary>
    public async Task<bool> Erase(string person, CancellationToken cancellation)
    {
        await Write(tables => tables.Grants.DeleteAll(person));
        return await TryPurge(cancellation);
    }

    /// <summary>Deletes the private fields of decisions once their time is over.</summary>
    public async Task EraseExpired(CancellationToken cancellation)
    {
        if (!await Read(tables => tables.Private.HasExpired(), cancellation)) return;
        await Write(tables => tables.Private.DeleteExpired(tables.Transcripts));
        await TryPurge(cancellation);
    }

    /// <inheritdoc cref="Storage.Tables.SqlDatabase.TryPurge"/>
    public Task<bool> TryPurge(CancellationToken cancellation) => store.Run(store.Writer.TryPurge, cancellation);
}
