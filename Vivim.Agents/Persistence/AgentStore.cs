using System.Collections.Concurrent;
using System.Data.Common;
using Vivim.Actors.Dispatch;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Persistence;

/// <summary>
/// Runs reads and writes of the agents' tables. One lock orders the writes of the whole cluster, so a check and its
/// change are atomic, and the log has no gaps (ADR 35). Thread-safe.
/// </summary>
internal sealed class AgentStore(SqlDatabase database, TimeProvider clock) : IDisposable
{
    /// <summary>PostgreSQL slows down for all its users when a transaction has more subtransactions.</summary>
    private const int MaxGroupSize = 64;

    private readonly BlockingThreads thread = new("agent store", 1);
    private readonly ConcurrentQueue<PendingWrite> queue = new();

    /// <summary>Takes the cluster's write lock until a transaction ends.</summary>
    public static void Lock(SqlDatabase database, Sql transaction) => database.Exclude(transaction, "agent_log");

    /// <summary>Reads without the lock. A write that depends on the result must check it again.</summary>
    public Task<T> Read<T>(Func<AgentTables, T> read, CancellationToken cancellation) =>
        thread.Run(() => database.Read(sql => read(new AgentTables(sql, clock))), cancellation);

    /// <summary>Commits all of the work, or none if it throws. Writes that arrive during one sync share the next.</summary>
    /// <exception cref="DbException">The outcome is unknown.</exception>
    public async Task Write(Action<AgentTables> work)
    {
        var write = new PendingWrite(work, new(TaskCreationOptions.RunContinuationsAsynchronously));
        queue.Enqueue(write);
        await thread.Run(CommitGroup, CancellationToken.None);
        await write.Completion.Task;
    }

    /// <inheritdoc cref="Write(Action{AgentTables})"/>
    public async Task<T> Write<T>(Func<AgentTables, T> work)
    {
        T result = default!;
        await Write(Run);
        return result;

        void Run(AgentTables tables) => result = work(tables);
    }

    public void Dispose() => thread.Dispose();

    private void CommitGroup()
    {
        List<PendingWrite> group = [];
        while (group.Count < MaxGroupSize && queue.TryDequeue(out var next)) group.Add(next);
        if (group.Count == 0) return;
        try
        {
            database.Transact(sql =>
            {
                Lock(database, sql);
                if (group is [var only]) only.Work(new AgentTables(sql, clock));
                else group.ForEach(write => RunInSavepoint(sql, write));
            });
            group.ForEach(write => write.Completion.TrySetResult());
        }
        catch (Exception e)
        {
            group.ForEach(write => write.Completion.TrySetException(e));
        }
    }

    private void RunInSavepoint(Sql sql, PendingWrite write)
    {
        sql.Execute("SAVEPOINT one_write");
        try
        {
            write.Work(new AgentTables(sql, clock));
        }
        catch (Exception e) when (e is not DbException)
        {
            sql.Execute("ROLLBACK TO SAVEPOINT one_write");
            write.Completion.SetException(e);
        }

        sql.Execute("RELEASE SAVEPOINT one_write");
    }

    private sealed record PendingWrite(Action<AgentTables> Work, TaskCompletionSource Completion);
}
