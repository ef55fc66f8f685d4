using Vivim.Actors.Stores;
using Vivim.Agents.Ai.Tables;

namespace Vivim.Agents.Ai.Stores;

/// <summary>The AI tables, and the threads that may block on them. Thread-safe.</summary>
internal sealed class AiStores(TableStore store)
{
    public KeyTable Keys { get; } = new(store.Writer);

    public CallTable Calls { get; } = new(store.Writer);

    public BatchTable Batches { get; } = new(store.Writer);

    public JobTable Jobs { get; } = new(store.Writer);

    public NoteTable Notes { get; } = new(store.Writer);

    public ItemTable Items { get; } = new(store.Writer);

    public ToolServerTable ToolServers { get; } = new(store.Writer);

    /// <summary>Runs every use of the tables.</summary>
    public Task<T> Run<T>(Func<T> work, CancellationToken cancellation) => store.Run(work, cancellation);

    /// <inheritdoc cref="Run{T}"/>
    public Task Run(Action work, CancellationToken cancellation) => store.Run(work, cancellation);

    /// <summary>Reads the log of calls on another connection, so that a long report delays no reservation.</summary>
    public Task<T> Report<T>(Func<CallTable, T> read, CancellationToken cancellation) =>
        store.RunReader(() => read(new CallTable(store.Reader)), cancellation);

    /// <summary>Measures a page of the stored items, on that connection too.</summary>
    public Task<List<ItemSize>> MeasureItems(string afterHash, CancellationToken cancellation) =>
        store.RunReader(() => new ItemTable(store.Reader).Measure(afterHash), cancellation);

    /// <summary>Commits a key's changes. All commits that arrive during one sync share the next.</summary>
    /// <returns>False if another incarnation has written the key.</returns>
    public Task<bool> Commit(KeyCommit commit) => store.Commit(sql => KeyTable.Write(sql, commit));
}
