using System.Collections.Concurrent;
using Vivim.Actors.Dispatch;
using Vivim.Ai.Tables;
using Vivim.Protocol.Errors;
using Vivim.Storage.Tables;

namespace Vivim.Ai.Stores;

/// <summary>The AI tables, and the threads that may block on them. Thread-safe.</summary>
/// <param name="reports">A second connection, so that a long report delays no reservation.</param>
internal sealed class AiStores(SqlDatabase database, SqlDatabase reports) : IDisposable
{
    private readonly BlockingThreads thread = new("ai ledger", 1);
    private readonly BlockingThreads reportThread = new("ai reports", 1);
    private readonly ConcurrentQueue<(KeyCommit Commit, TaskCompletionSource<bool> Done)> waiting = new();

    public SqlDatabase Database { get; } = database;

    /// <summary>For long reads.</summary>
    public SqlDatabase ReportDatabase => reports;

    public KeyTable Keys { get; } = new(database);

    public CallTable Calls { get; } = new(database);

    public BatchTable Batches { get; } = new(database);

    public JobTable Jobs { get; } = new(database);

    public NoteTable Notes { get; } = new(database);

    public ItemTable Items { get; } = new(database);

    /// <summary>Runs every use of the tables.</summary>
    public Task<T> Run<T>(Func<T> work, CancellationToken cancellation) => thread.Run(work, cancellation);

    /// <inheritdoc cref="Run{T}"/>
    public Task Run(Action work, CancellationToken cancellation) => thread.Run(work, cancellation);

    /// <summary>Reads the log of calls.</summary>
    public Task<T> Report<T>(Func<CallTable, T> read, CancellationToken cancellation) =>
        reportThread.Run(() => read(new CallTable(reports)), cancellation);

    /// <summary>Commits a key's changes. All commits that arrive during one sync share the next.</summary>
    /// <returns>False if another incarnation has written the key.</returns>
    public Task<bool> Commit(KeyCommit commit)
    {
        var done = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        waiting.Enqueue((commit, done));
        try
        {
            _ = thread.Run(CommitWaiting, CancellationToken.None);
        }
        catch (CallRefusedException stopped)
        {
            done.TrySetException(stopped);
        }

        return done.Task;
    }

    public void Dispose()
    {
        thread.Dispose();
        reportThread.Dispose();
    }

    private void CommitWaiting()
    {
        if (waiting.IsEmpty) return;

        // On a busy machine, this lets more commits join. On an idle one, it returns at once.
        Thread.Yield();
        List<(KeyCommit Commit, TaskCompletionSource<bool> Done)> group = [];
        while (waiting.TryDequeue(out var next)) group.Add(next);
        try
        {
            var areWritten = Keys.Commit(group.ConvertAll(item => item.Commit));
            foreach (var (i, item) in group.Index()) item.Done.TrySetResult(areWritten[i]);
        }
        catch (Exception e)
        {
            group.ForEach(item => item.Done.TrySetException(e));
        }
    }
}
