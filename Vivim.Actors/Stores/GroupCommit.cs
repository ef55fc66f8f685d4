using System.Collections.Concurrent;
using System.Data.Common;
using Vivim.Storage.Tables;

namespace Vivim.Actors.Stores;

/// <summary>Lets writes share a transaction. Each has a savepoint, so one that throws fails alone.</summary>
public sealed class GroupCommit(SqlDatabase database)
{
    /// <summary>PostgreSQL slows down for all its users when a transaction has more than 64 subtransactions.</summary>
    private readonly int maxGroupSize = database is SharedDatabase ? 64 : 1_024;

    private readonly ConcurrentQueue<PendingWrite> waiting = new();

    /// <summary>Queues a write, for which <see cref="CommitWaiting"/> must then be called once. Thread-safe.</summary>
    public Task Add(Action<Sql> work, string? lockName)
    {
        var write = new PendingWrite(work, lockName, new(TaskCreationOptions.RunContinuationsAsynchronously));
        waiting.Enqueue(write);
        return write.Done.Task;
    }

    /// <summary>Commits one group. It blocks, and never throws.</summary>
    public void CommitWaiting()
    {
        if (waiting.IsEmpty) return;

        // On a busy machine, this lets more writes join. On an idle one, it returns at once.
        Thread.Yield();
        List<PendingWrite> group = [];
        while (group.Count < maxGroupSize && waiting.TryDequeue(out var next)) group.Add(next);
        List<Exception?> failures = [];
        try
        {
            database.Transact(sql => failures = Apply(sql, group));
        }
        catch (Exception e)
        {
            failures = [.. Enumerable.Repeat(e, group.Count)];
        }

        // A refusal may rest on an earlier write of its group, so it too waits for the commit.
        foreach (var (write, failure) in group.Zip(failures))
        {
            if (failure is null) write.Done.SetResult();
            else write.Done.SetException(failure);
        }
    }

    private static Exception? ApplyInSavepoint(Sql sql, PendingWrite write, bool isFirst)
    {
        // One round trip for both. The commit releases the last savepoint.
        sql.ExecuteEach(isFirst ? "SAVEPOINT one_write" : "RELEASE SAVEPOINT one_write; SAVEPOINT one_write", [[]]);
        try
        {
            write.Work(sql);
            return null;
        }
        catch (Exception e)
        {
            if (!TryRollBack(sql)) throw;
            return e;
        }
    }

    /// <summary>Returns false if the whole transaction is lost, as with a broken connection or a full disk.</summary>
    private static bool TryRollBack(Sql sql)
    {
        try
        {
            sql.Execute("ROLLBACK TO SAVEPOINT one_write");
            return true;
        }
        catch (Exception e) when (e is DbException or InvalidOperationException)
        {
            return false;
        }
    }

    private List<Exception?> Apply(Sql sql, List<PendingWrite> group)
    {
        // Outside the savepoints, whose rollback would release them, and in one order on all nodes.
        var locks = group.Select(write => write.LockName).OfType<string>().Distinct().Order(StringComparer.Ordinal);
        foreach (var name in locks) database.Exclude(sql, name);
        if (group is not [var only]) return [.. group.Select((write, i) => ApplyInSavepoint(sql, write, isFirst: i == 0))];
        only.Work(sql);
        return [null];
    }

    private sealed record PendingWrite(Action<Sql> Work, string? LockName, TaskCompletionSource Done);
}
