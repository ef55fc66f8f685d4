using Vivim.Ledger.Engines;
using Vivim.Ledger.Events;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Ledger.State;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger;

/// <summary>
/// Re-executes a chain from its genesis without trusting any node. It checks every certificate or proof of work, every
/// header, signature and rule, and computes every state. With a scratch store, its memory does not grow with the chain.
/// </summary>
public sealed class ChainVerifier
{
    private readonly LedgerState state;
    private readonly IStateStore? scratch;
    private readonly IConsensusEngine engine;
    private ChainTip tip;

    /// <param name="scratch">An empty store for the values and the tree's pages. Null keeps the whole state in memory.</param>
    /// <param name="treeBudget">Bytes of memory for the tree, beyond which it is paged from the store.</param>
    public ChainVerifier(GenesisFile genesis, IStateStore? scratch = null, long treeBudget = LedgerState.DefaultTreeBudget)
    {
        this.scratch = scratch;
        // It proves nothing, so it keeps no past height, not even on a mined chain.
        state = new LedgerState(scratch, historyBudget: 0, minHistory: 0, treeBudget);
        var root = state.Apply(0, GenesisState.Of(genesis));
        engine = IConsensusEngine.For(genesis, Ed25519Scheme.Instance);
        tip = engine.Start(ChainTip.Of(genesis, root, state));
    }

    /// <summary>The last height verified; 0 at first.</summary>
    public ulong Height => tip.Height;

    /// <summary>The state's root after <see cref="Height"/>.</summary>
    public Hash256 StateRoot => tip.StateRoot;

    /// <summary>The id of the last block verified; the genesis hash at first.</summary>
    public Hash256 BlockId => tip.BlockId;

    /// <summary>The checkpoint of the last block verified, with the total work. Null unless the chain is mined.</summary>
    public Checkpoint? Checkpoint => tip.Mined?.Checkpoint;

    /// <summary>Keys in the state.</summary>
    public long KeyCount => state.KeyCount;

    /// <summary>Adds up every balance, every deposit and the treasury.</summary>
    /// <returns>The supply that they amount to, or null on a chain without tokens.</returns>
    /// <exception cref="BrokenInvariantException">They amount to something else.</exception>
    public ulong? AuditSupply()
    {
        SupplyAudit.CheckState(state);
        return TreasuryRecord.Read(state)?.Supply;
    }

    /// <summary>
    /// Verifies and executes the next block, and compares the resulting receipts and events with the ones a node has stored.
    /// </summary>
    /// <returns>What executing it made.</returns>
    /// <exception cref="InvalidBlockException">
    /// The block does not extend the chain, its certificate is invalid, or its receipts or events differ. Nothing has changed.
    /// </exception>
    /// <exception cref="MalformedException">The record does not hold a block and a certificate.</exception>
    /// <exception cref="RulesVersionUnknownException">This program lacks the rules of its height.</exception>
    public ExecutionResult Add(BlockRecord record) => Add(Block.FromBytes(record.Block), record.Certificate, result =>
    {
        if (!record.Receipts.AsSpan().SequenceEqual(StoredReceipts.Encode(result.Receipts)))
            throw new InvalidBlockException($"the receipts of block {record.Height} are not those of its execution");
        if (!record.Events.AsSpan().SequenceEqual(StoredEvents.Encode(result.Events)))
            throw new InvalidBlockException($"the events of block {record.Height} are not those of its execution");
    });

    /// <summary>Verifies and executes the next block.</summary>
    /// <returns>What executing it made.</returns>
    /// <exception cref="InvalidBlockException">
    /// The block does not extend the chain, or its certificate is invalid. Nothing has changed.
    /// </exception>
    /// <exception cref="RulesVersionUnknownException">This program lacks the rules of its height.</exception>
    public ExecutionResult Add(Block block, CommitCertificate certificate) =>
        Add(block, certificate.ToBytes(), static _ => { });

    internal ExecutionResult Add(Block block, byte[] seal, Action<ExecutionResult> compare)
    {
        var finality = engine.VerifySeal(block.Header, seal, tip);
        var transactions = engine.Validate(block, tip, state, isKnownValid: static _ => false);
        var result = BlockExecution.Execute(state, tip, block, transactions);
        compare(result);
        var root = state.Apply(block.Header.Height, result.Changes);
        tip = engine.Advance(tip.After(block, certificate: null, result, root, state), tip, block.Header, finality);
        FlushIfDue();
        return result;
    }

    private void FlushIfDue()
    {
        if (scratch is null || !state.FlushIsDue || state.BeginFlush() is not { } flush) return;
        scratch.Write(flush.Height, flush.Changes, flush.Pages);
        state.CompleteFlush();
    }
}
