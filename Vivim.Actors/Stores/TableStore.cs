using System.Collections.Concurrent;
using System.Data.Common;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Telemetry;
using Vivim.Storage.Tables;

namespace Vivim.Actors.Stores;

/// <summary>A part's connections to its tables, and the threads that may block on them. Thread-safe.</summary>
public sealed class TableStore : IDisposable
{
    private readonly ConcurrentQueue<SqlDatabase> connections = new();
    private readonly Func<SqlDatabase> connect;
    private readonly BlockingThreads writeThread;
    private readonly BlockingThreads readThreads;
    private readonly GroupCommit group;
    private readonly ActivityMeter queries;
    private readonly ActivityMeter commits;

    /// <summary>Opens the tables.</summary>
    /// <param name="part">Names the threads and the meters.</param>
    /// <param name="connect">Opens a connection, of which the store disposes.</param>
    public TableStore(string part, Func<SqlDatabase> connect, PartMeters meters)
    {
        this.connect = connect;
        Writer = Connect();
        Reader = Connect();
        writeThread = new BlockingThreads($"{part} writes", 1);
        readThreads = new BlockingThreads($"{part} reads", 2);
        group = new GroupCommit(Writer);
        queries = meters.Get(part, "queries");
        commits = meters.Get(part, "commits");
    }

    /// <summary>The connection of the writing thread.</summary>
    public SqlDatabase Writer { get; }

    /// <summary>The connection of the reading threads, so that no read waits for a sync.</summary>
    public SqlDatabase Reader { get; }

    /// <summary>Opens a further connection, for long reads that must delay no other.</summary>
    public SqlDatabase Connect()
    {
        var connection = connect();
        connections.Enqueue(connection);
        return connection;
    }

    /// <summary>Reads what is committed.</summary>
    public Task<T> Read<T>(Func<Sql, T> read, CancellationToken cancellation) =>
        RunReader(() => Reader.Read(read), cancellation);

    /// <summary>Runs work that uses <see cref="Reader"/>.</summary>
    public Task<T> RunReader<T>(Func<T> work, CancellationToken cancellation) =>
        queries.Track(readThreads.Run(work, cancellation));

    /// <summary>Runs work that uses <see cref="Writer"/>, in order with this node's writes.</summary>
    public Task<T> Run<T>(Func<T> work, CancellationToken cancellation) =>
        queries.Track(writeThread.Run(work, cancellation));

    /// <inheritdoc cref="Run{T}"/>
    public Task Run(Action work, CancellationToken cancellation) => Run(
        () =>
        {
            work();
            return true;
        },
        cancellation);

    /// <summary>Runs a transaction of its own, for rows that other nodes write too. In a group they could deadlock.</summary>
    public Task<T> Write<T>(Func<Sql, T> write, CancellationToken cancellation)
    {
        return commits.Track(writeThread.Run(Transact, cancellation));

        T Transact()
        {
            T result = default!;
            Writer.Transact(sql => result = write(sql));
            return result;
        }
    }

    /// <summary>Commits all of a write, or none if it throws. Writes that arrive during one sync share the next.</summary>
    /// <param name="lockName">Names a lock of the whole cluster that the commit holds, or is null.</param>
    /// <exception cref="DbException">The outcome is unknown.</exception>
    public Task<T> Commit<T>(Func<Sql, T> write, string? lockName = null)
    {
        return commits.Track(Join());

        async Task<T> Join()
        {
            T result = default!;
            var committed = group.Add(sql => result = write(sql), lockName);

            // An earlier call may commit this write, so its caller must not wait for this one.
            _ = writeThread.Run(group.CommitWaiting, CancellationToken.None);
            await committed.ConfigureAwait(false);
            return result;
        }
    }

    /// <summary>Finishes the queued work, and closes the connections.</summary>
    public void Dispose()
    {
        writeThread.Dispose();
        readThreads.Dispose();
        while (connections.TryDequeue(out var connection)) connection.Dispose();
    }
}
