using System.Collections.Concurrent;
using Vivim.Actors.Dispatch;
using Vivim.Protocol.Errors;
using Vivim.Storage.Tables;

namespace Vivim.Actors.Stores;

/// <summary>The threads that may block on a part's tables. Thread-safe.</summary>
/// <param name="name">Names the threads.</param>
/// <param name="readers">A second connection, so that no read waits for a sync.</param>
public sealed class TableStore(string name, SqlDatabase writer, SqlDatabase readers) : IDisposable
{
    private readonly BlockingThreads writeThread = new($"{name} writes", 1);
    private readonly BlockingThreads readThreads = new($"{name} reads", 2);
    private readonly ConcurrentQueue<PendingCommit> waiting = new();

    /// <summary>Reads what is committed.</summary>
    public Task<T> Read<T>(Func<Sql, T> read, CancellationToken cancellation) =>
        readThreads.Run(() => readers.Read(read), cancellation);

    /// <summary>Runs a transaction of its own.</summary>
    public Task<T> Write<T>(Func<Sql, T> write, CancellationToken cancellation) => writeThread.Run(
        () =>
        {
            T result = default!;
            writer.Transact(sql => result = write(sql));
            return result;
        },
        cancellation);

    /// <summary>Commits an entity's changes. All commits that arrive during one sync share the next.</summary>
    /// <returns>What <paramref name="write"/> has returned.</returns>
    public Task<bool> Commit(Func<Sql, bool> write)
    {
        var commit = new PendingCommit(
            write, new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously));
        waiting.Enqueue(commit);
        try
        {
            _ = writeThread.Run(CommitWaiting, CancellationToken.None);
        }
        catch (CallRefusedException stopped)
        {
            commit.Done.TrySetException(stopped);
        }

        return commit.Done.Task;
    }

    /// <summary>Ends the threads. The databases stay open.</summary>
    public void Dispose()
    {
        writeThread.Dispose();
        readThreads.Dispose();
    }

    private void CommitWaiting()
    {
        List<PendingCommit> group = [];
        while (waiting.TryDequeue(out var next)) group.Add(next);
        if (group.Count == 0) return;
        try
        {
            List<bool> results = [];
            writer.Transact(sql => results.AddRange(group.Select(commit => commit.Write(sql))));
            foreach (var (commit, result) in group.Zip(results)) commit.Done.TrySetResult(result);
        }
        catch (Exception e)
        {
            group.ForEach(commit => commit.Done.TrySetException(e));
        }
    }

    private sealed record PendingCommit(Func<Sql, bool> Write, TaskCompletionSource<bool> Done);
}
