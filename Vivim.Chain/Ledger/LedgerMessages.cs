using Akka.Actor;
using Vivim.Ledger;
using Vivim.Ledger.Engines;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Snapshots;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Ledger;

/// <summary>Runs a read on the ledger's own thread and answers with its result. Never leaves the node.</summary>
public sealed record ReadLedger(Func<NodeLedger, object> Read) : INoSerializationVerificationNeeded;

/// <summary>Asks whether a block is valid on the tip. The reply is <see cref="BlockJudged"/>.</summary>
public sealed record JudgeBlock(Block Block) : INoSerializationVerificationNeeded;

/// <summary>Answer to <see cref="JudgeBlock"/>: null when it may, else why not.</summary>
public sealed record BlockJudged(string? Problem) : INoSerializationVerificationNeeded;

/// <summary>
/// Executes and stores a decided block. The ledger replies with <see cref="BlockCommitted"/> once the block is durable. There is no reply
/// if the height is already committed.
/// </summary>
public sealed record CommitBlock(Block Block, Finality Finality) : INoSerializationVerificationNeeded
{
    /// <summary>Commits a block that validators have certified.</summary>
    public CommitBlock(Block block, CommitCertificate certificate)
        : this(block, new Finality.Certified(certificate))
    {
    }
}

/// <summary>A block is final, executed and durable on this node. Also published on the node's event stream.</summary>
/// <param name="HasUncertifiedState">The block changed the state, so a next one is needed to certify it.</param>
/// <param name="NextNonces">The next nonce of every sender in the block.</param>
/// <param name="RegistrationsLeft">How many registrations the next block may include.</param>
/// <param name="Evidence">The evidence in the block.</param>
public sealed record BlockCommitted(
    ChainTip Tip,
    bool HasUncertifiedState,
    IReadOnlyList<Receipt> Receipts,
    IReadOnlyDictionary<Did, ulong> NextNonces,
    uint RegistrationsLeft,
    IReadOnlyList<Evidence> Evidence)
    : INoSerializationVerificationNeeded
{
    /// <summary>The identities that lost a key in this block. Null after a snapshot, when any identity may have lost one.</summary>
    public IReadOnlyCollection<Did>? Revokers { get; init; }

    /// <summary>The ids of the block's transactions that have no receipt. Only a mined block has any.</summary>
    public IReadOnlyList<Hash256> Skipped { get; init; } = [];

    /// <summary>Computes <see cref="Skipped"/>.</summary>
    public static IReadOnlyList<Hash256> ListSkipped(Block block, IReadOnlyList<Receipt> receipts)
    {
        if (receipts.Count == block.Transactions.Count) return [];
        var included = block.Transactions.Select(envelope => envelope.IdOn(block.Header.ChainId));
        return [.. included.Except(receipts.Select(receipt => receipt.TransactionId))];
    }
}

/// <summary>Put a verified snapshot in the place of the chain; answered by <see cref="SnapshotInstalled"/>.</summary>
/// <param name="Rows">Keys and values of its chunks, which are read on the ledger's thread.</param>
public sealed record InstallSnapshot(SnapshotManifest Manifest, IEnumerable<KeyValuePair<byte[], byte[]>> Rows)
    : INoSerializationVerificationNeeded;

/// <summary>Answer to <see cref="InstallSnapshot"/>: null when it is durable, else why it was not begun.</summary>
public sealed record SnapshotInstalled(string? Problem) : INoSerializationVerificationNeeded;

/// <summary>Write the state to its database now; <see cref="StateFlushed"/> follows, also where a write is under way already.</summary>
public sealed record FlushState : INoSerializationVerificationNeeded;

/// <summary>The state database holds the state after a height. Published on the node's event stream.</summary>
public sealed record StateFlushed(ulong Height) : INoSerializationVerificationNeeded
{
    /// <summary>The slot of which the height is the last, or null.</summary>
    public ulong? ClosedSlot { get; init; }
}

/// <summary>Published for each verified chunk of a snapshot, and periodically while the ledger installs it.</summary>
public sealed record SnapshotProgress : INoSerializationVerificationNeeded;
