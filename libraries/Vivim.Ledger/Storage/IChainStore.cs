using Vivim.Ledger.Events;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Storage;

/// <summary>A committed block as kept: canonical encodings.</summary>
/// <param name="Certificate">The block's seal: its certificate, or a <see cref="WorkSeal"/> if it is mined.</param>
/// <param name="Receipts">One after another, each of <see cref="Protocol.Transactions.Receipt.Size"/> bytes.</param>
/// <param name="Events">One after another, each of <see cref="Protocol.Transactions.LedgerEvent.SizeAt"/> bytes.</param>
public sealed record BlockRecord(ulong Height, byte[] Block, byte[] Certificate, byte[] Receipts, byte[] Events)
{
    /// <summary>The bytes of all parts.</summary>
    public long Size => (long)Block.Length + Certificate.Length + Receipts.Length + Events.Length;
}

/// <summary>Where a transaction was included.</summary>
public readonly record struct TransactionPosition(ulong Height, uint Index);

/// <summary>
/// Reads committed blocks. Several readers and a writer may work at once. Damaged data is never returned: reading it throws
/// a DataDamagedException.
/// </summary>
public interface IChainReader
{
    /// <summary>The first and last heights held; (0, 0) when there are none.</summary>
    (ulong Oldest, ulong Newest) Heights();

    /// <summary>A block, or null where it is not held.</summary>
    BlockRecord? Read(ulong height);

    /// <summary>The bytes of the whole record of a block, which are not read for it; null where the block is not held.</summary>
    long? SizeOf(ulong height);

    /// <summary>A block's time in milliseconds since 1970 (UTC), or null. A file-based reader reads only the header.</summary>
    long? TimeOf(ulong height) => Read(height) is { } record ? BlockHeader.OfBlock(record.Block).TimeMs : null;

    /// <summary>A block's header, or null. A file-based reader reads nothing else of the block.</summary>
    BlockHeader? ReadHeader(ulong height) => Read(height) is { } record ? BlockHeader.OfBlock(record.Block) : null;

    /// <summary>
    /// The headers from one height to another, inclusive, as far as they are held. They are read one by one.
    /// </summary>
    IEnumerable<BlockHeader> ReadHeaders(ulong from, ulong to)
    {
        for (var height = from; height <= to && ReadHeader(height) is { } header; height++) yield return header;
    }

    /// <summary>A block's <see cref="BlockRecord.Certificate"/> alone, or null.</summary>
    byte[]? ReadSeal(ulong height) => Read(height)?.Certificate;

    /// <summary>
    /// The roots after a block's parent, as its header or its seal has them. Null if the block is not held.
    /// </summary>
    ExecutedRoots? ReadParentRoots(ulong height) => ReadHeader(height) switch
    {
        null => null,
        { IsMined: true } => WorkSeal.FromBytes(ReadSeal(height)).ParentRoots,
        var header => ExecutedRoots.Of(header),
    };

    /// <summary>The events of a block alone, or null.</summary>
    byte[]? ReadEvents(ulong height);

    /// <summary>
    /// Skips blocks with no event that matches a filter. It uses the summaries of blocks and sections, and reads no events.
    /// </summary>
    /// <param name="from">The first height to look at.</param>
    /// <param name="to">The last one.</param>
    /// <returns>
    /// The exclusive end of the skipped heights, at most <paramref name="to"/> + 1. It is <paramref name="from"/> itself if that block may
    /// have a matching event or has no summary.
    /// </returns>
    ulong SkipUnmatched(EventFilter filter, ulong from, ulong to);

    /// <summary>
    /// The validator-set changes that lead from the genesis to a height, as <see cref="SetChangePath"/> collects them. All changes are
    /// kept forever, so that anything can be proven from the genesis.
    /// </summary>
    IReadOnlyList<ValidatorSetChange> SetChangesBelow(ulong height);

    /// <summary>Where a transaction was included, or null.</summary>
    TransactionPosition? Find(Hash256 transactionId);

    /// <summary>Some ids of the transactions in the blocks held, ascending from the lowest one, inclusive.</summary>
    IReadOnlyList<Hash256> ListTransactionIds(Hash256 lowest, int limit);

    /// <summary>
    /// Returns a transaction's receipt, or null if no stored block includes the transaction. A file-based reader reads little else of the
    /// block.
    /// </summary>
    Receipt? FindReceipt(Hash256 transactionId) =>
        Find(transactionId) is { } position && Read(position.Height) is { } record
            ? StoredReceipts.At(record.Receipts, position.Index)
            : null;
}

/// <summary>Keeps the chain: one writer.</summary>
public interface IChainStore : IChainReader
{
    /// <summary>The hash of the genesis this store belongs to; null for a new store.</summary>
    Hash256? Genesis { get; }

    /// <summary>Binds a new store to a genesis, synced.</summary>
    void Initialize(Hash256 genesis);

    /// <summary>Adds the next block with the state changes it made, in one synced transaction.</summary>
    /// <param name="setChange">Given where the next height has other validators.</param>
    void Append(BlockRecord record, IReadOnlyList<Hash256> transactionIds, byte[] changes, ValidatorSetChange? setChange);

    /// <summary>The change sets above a height, ascending: what the state store may lack.</summary>
    IEnumerable<KeyValuePair<ulong, byte[]>> ChangesAfter(ulong height);

    /// <summary>Forgets change sets that the state store holds.</summary>
    void DropChangesUpTo(ulong height);

    /// <summary>Forgets blocks, receipts, events, but no validator-set change, and the transactions' positions below a height.</summary>
    void DropBlocksBelow(ulong height);

    /// <summary>
    /// Whether <see cref="BeginReplacing"/> was called without a later <see cref="Replace"/>. If so, the two stores are inconsistent with
    /// each other.
    /// </summary>
    bool IsBeingReplaced { get; }

    /// <summary>Marks the chain, synced, before a state from elsewhere takes the place of its own.</summary>
    void BeginReplacing();

    /// <summary>
    /// Replaces all blocks with one block, which becomes the oldest, and clears the replacement mark. Both happen in one synced
    /// transaction.
    /// </summary>
    /// <param name="setChanges">Those up to the block, since the genesis.</param>
    void Replace(BlockRecord record, IReadOnlyList<Hash256> transactionIds, IReadOnlyList<ValidatorSetChange> setChanges);

    /// <summary>Forgets everything but the genesis, the mark too, in one synced transaction.</summary>
    void Clear();
}
