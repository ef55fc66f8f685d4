using Vivim.Ledger.Engines;
using Vivim.Ledger.Events;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Snapshots;
using Vivim.Ledger.State;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger;

/// <summary>A node's data do not belong together. The message says which, and what to do.</summary>
public sealed class LedgerMismatchException(string message) : Exception(message);

/// <summary>
/// A node's chain: verifies and executes decided blocks, keeps them, and answers for its state with proofs. Used by one thread.
/// </summary>
public sealed class NodeLedger
{
    private readonly IChainStore chain;
    private readonly IStateStore values;
    private readonly ISignatureScheme scheme;
    private readonly long historyBudget;
    private readonly long treeBudget;
    private readonly uint newestRules;
    private readonly JudgedBlocks judged = new();
    private readonly ValidatorSet genesisValidators;

    /// <summary>The changes of the validators that lead to the last header, and those that lead to the next.</summary>
    private IReadOnlyList<ValidatorSetChange> headPath = [], nextPath = [];
    private LedgerState state;
    private BlockHeader? head;

    /// <summary>Opens a chain, or starts one from the genesis; rebuilds the state from the stored values and newer change sets.</summary>
    /// <param name="scheme">Judges certificates; transactions are always signed with Ed25519.</param>
    /// <param name="historyBudget">Bytes of memory for undoing recent heights, so that they can be proven.</param>
    /// <param name="newestRules">Lower to act as an older program, or <see cref="ExecutionRules.Trial"/>.</param>
    /// <param name="treeBudget">Bytes of memory for the state's hash tree.</param>
    /// <param name="cancellationToken">Interrupts the computing of a large tree's pages.</param>
    /// <exception cref="LedgerMismatchException">The stores belong to another genesis, or not together.</exception>
    /// <exception cref="RulesVersionUnknownException">The chain needs newer rules than this program has.</exception>
    public NodeLedger(
        GenesisFile genesis,
        IChainStore chain,
        IStateStore values,
        ISignatureScheme scheme,
        long historyBudget = 64 << 20,
        uint newestRules = ExecutionRules.Newest,
        long treeBudget = LedgerState.DefaultTreeBudget,
        CancellationToken cancellationToken = default)
    {
        this.treeBudget = treeBudget;
        this.newestRules = newestRules;
        this.chain = chain;
        this.values = values;
        this.scheme = scheme;
        this.historyBudget = historyBudget;
        Engine = IConsensusEngine.For(genesis, scheme);
        if (chain.IsBeingReplaced) ForgetHalfInstalled();
        if (chain.Genesis is null) chain.Initialize(genesis.Hash);
        if (chain.Genesis != genesis.Hash)
            throw new LedgerMismatchException(
                $"the chain database belongs to the genesis {chain.Genesis}, the genesis file is {genesis.Hash}: "
                + "put back the file it was made with, or start in an empty data folder");
        var (_, newest) = chain.Heights();
        if (values.Height > newest)
            throw new LedgerMismatchException(
                $"the state database is at height {values.Height}, the chain database ends at {newest}: "
                + "remove the state and chain databases and let the node catch up from its peers");
        var last = newest == 0
            ? null
            : chain.Read(newest) ?? throw new LedgerMismatchException($"the chain database lacks its last block {newest}");
        head = last is null ? null : Block.FromBytes(last.Block).Header;
        genesisValidators = genesis.ValidatorSet;
        ReadPaths(newest);
        state = new LedgerState(values, historyBudget, Engine.RootDelay, treeBudget, cancellationToken);
        if (state.IsEmpty) state.Apply(0, GenesisState.Of(genesis));
        foreach (var (height, changes) in chain.ChangesAfter(state.Height))
        {
            if (height != state.Height + 1) break;
            if (height == newest && state.Root != chain.ReadParentRoots(newest)?.StateRoot)
                throw new LedgerMismatchException(
                    "the state database does not belong to the chain database: "
                    + "remove it and the chain database and let the node catch up from its peers");
            state.Apply(height, WriteSet.Decode(changes));
        }

        if (state.Height != newest)
            throw new LedgerMismatchException(
                $"the state can be rebuilt up to height {state.Height}, the chain database ends at {newest}: "
                + "remove the state and chain databases and let the node catch up from its peers");
        Tip = last is null
            ? Engine.Start(ChainTip.Of(genesis, state.Root, state) with { NewestRules = newestRules })
            : RestoreTip(last);
        RequireRules();
    }

    /// <summary>What makes this chain's blocks final.</summary>
    public IConsensusEngine Engine { get; }

    /// <summary>What the next block is made from.</summary>
    public ChainTip Tip { get; private set; }

    /// <summary>The state after the tip.</summary>
    public IStateReader State => state;

    /// <summary>The values that <see cref="ReadAndShare"/> has read. Unlike all else here, any thread may use them.</summary>
    public SharedValues Shared { get; } = new();

    public long KeyCount => state.KeyCount;

    /// <summary>How many registrations the next block may include.</summary>
    public uint RegistrationsLeft => RegistrationCount.Read(state).LeftAt(Tip.NextSlot, Tip.System.Parameters);

    /// <summary>The height whose state the last header certifies, so that it can be proven; null before the first block.</summary>
    public ulong? CertifiedHeight => head is null ? null : LastCertified;

    /// <summary>The root of the certified state; null before the first block.</summary>
    public Hash256? CertifiedRoot => head?.StateRoot;

    /// <summary>A height that is kept and has the certified state: the latest, where the last block changed nothing.</summary>
    private ulong ProvableHeight => HasUncertifiedState ? LastCertified : Tip.Height;

    private ulong LastCertified => Tip.Height - Math.Min(Tip.Height, Engine.RootDelay);

    /// <summary>Whether the last block changed the state, so that a next one is needed to certify it.</summary>
    public bool HasUncertifiedState => head is not null && Tip.StateRoot != head.StateRoot;

    /// <summary>True when a flush of the state's values is due.</summary>
    public bool FlushIsDue => state.FlushIsDue;

    /// <summary>The tip, for those who are to work on the next block.</summary>
    /// <exception cref="RulesVersionUnknownException">
    /// This program lacks that block's rules: it must not assemble, judge or sign it.
    /// </exception>
    public ChainTip RequireRules()
    {
        Tip.Rules();
        return Tip;
    }

    /// <summary>The newest height above <paramref name="above"/> whose stored certificate has a signature by a key, or null.</summary>
    /// <param name="heights">How many of the newest heights to look at. Each costs the read of a block.</param>
    public ulong? LastSignedBy(PublicKey key, ulong above, uint heights)
    {
        for (var height = Tip.Height; height > above && Tip.Height - height < heights && chain.Read(height) is { } record; height--)
        {
            // The validators of older heights are not kept, so the signature itself must tell whose it is.
            var certificate = CommitCertificate.FromBytes(record.Certificate);
            var signed = Vote.SignedBytes(VoteType.Precommit, height, certificate.Round, certificate.BlockId, Tip.ChainId);
            if (certificate.Signatures.Any(one => scheme.Verifies(key, signed, one.Signature))) return height;
        }

        return null;
    }

    /// <summary>
    /// Builds the next block from the candidates and evidence that may be included, in order, up to the chain's limits. The candidates'
    /// signatures must already be verified.
    /// </summary>
    /// <param name="proposer">To be valid, the one whose turn it is in <paramref name="round"/>.</param>
    /// <param name="parentCertificate">A verified certificate of the tip with more signatures than the stored one, or null.</param>
    public Block Assemble(
        IEnumerable<Transaction> candidates,
        IReadOnlyList<Evidence> evidence,
        uint round,
        long time,
        PublicKey proposer,
        CommitCertificate? parentCertificate = null)
    {
        var parameters = Tip.System.Parameters;
        var rules = new InclusionRules(state, RequireRules());
        var included = new List<TransactionEnvelope>();
        var bytes = 0L;
        foreach (var candidate in candidates)
        {
            if (included.Count >= parameters.MaxBlockTransactions || bytes + candidate.Envelope.Size > parameters.MaxBlockBytes) break;
            if (rules.TryInclude(candidate) is not null) continue;
            included.Add(candidate.Envelope);
            bytes += candidate.Envelope.Size;
        }

        var proven = EvidenceRules.Select(evidence, Tip, state, scheme);
        var certificate = parentCertificate ?? Tip.Certificate;
        return new Block(Tip.NextHeader(round, time, proposer, included, proven, certificate), included, proven, certificate);
    }

    /// <summary>Executes a transaction as if the next block held only that one, and keeps nothing of it. Its nonce is ignored.</summary>
    /// <param name="transaction">It has passed <see cref="InclusionRules.CheckAlone"/>.</param>
    /// <param name="timeMs">The block's time, in milliseconds since 1970 (UTC).</param>
    public ExecutionResult Simulate(Transaction transaction, long timeMs) =>
        BlockExecution.Execute(state, Tip, Assemble([], [], round: 0, timeMs, Tip.Proposers.Proposer(0)), [transaction]);

    /// <summary>Null when the next block may carry the evidence, else a sentence saying why not.</summary>
    public string? EvidenceProblem(Evidence evidence) => EvidenceRules.Problem(evidence, Tip, state, scheme);

    /// <summary>
    /// Returns null if the block is valid on the tip, or else a sentence with the reason. A valid block is remembered until the next
    /// commit.
    /// </summary>
    /// <exception cref="RulesVersionUnknownException">This program lacks the rules of the block's height, so it cannot tell.</exception>
    public string? Judge(Block block, Func<TransactionEnvelope, bool> isKnownValid)
    {
        try
        {
            RequireValid(block, isKnownValid);
            return null;
        }
        catch (InvalidBlockException e)
        {
            return e.Message;
        }
    }

    /// <summary>Executes and stores a decided block; durable when it returns.</summary>
    /// <exception cref="InvalidBlockException">The certificate is invalid, or the block does not extend the tip.</exception>
    public ExecutionResult Commit(Block block, CommitCertificate certificate, Func<TransactionEnvelope, bool> isKnownValid) =>
        Commit(block, new Finality.Certified(certificate), isKnownValid);

    /// <summary>Executes and stores a final block; durable when it returns.</summary>
    /// <exception cref="InvalidBlockException">The block is not final, or does not extend the tip.</exception>
    public ExecutionResult Commit(Block block, Finality finality, Func<TransactionEnvelope, bool> isKnownValid)
    {
        var seal = Engine.Seal(block.Header, finality, Tip);
        var transactions = RequireValid(block, isKnownValid);
        var result = BlockExecution.Execute(state, Tip, block, transactions);
        var record = new BlockRecord(
            block.Header.Height,
            block.ToBytes(),
            seal,
            StoredReceipts.Encode(result.Receipts),
            StoredEvents.Encode(result.Events));
        var setChange = finality is Finality.Certified { Certificate: var certificate }
            ? FindSetChange(block.Header, certificate)
            : null;
        var outdated = Shared.Advance(block.Header.Height, result.Changes.Keys);
        chain.Append(record, [.. transactions.Select(t => t.Id)], WriteSet.Encode(result.Changes), setChange);
        headPath = nextPath;
        if (setChange is not null) nextPath = SetChangePath.Extend(nextPath, setChange);
        var root = state.Apply(block.Header.Height, result.Changes);
        Tip = Engine.Advance(Tip.After(block, certificate: null, result, root, state), Tip, block.Header, finality);
        head = block.Header;
        judged.Clear();
        Shared.Renew(outdated, result.Changes);
        return result;
    }

    /// <summary>A proof file for keys of the certified state; null before the first block.</summary>
    /// <exception cref="ProofPrunedException">
    /// The node has just started on a state that no header certifies yet. The next block will certify it.
    /// </exception>
    public ProofFile? Prove(IEnumerable<byte[]> keys)
    {
        if (head is null) return null;
        // The certificate and the set changes of the last block are in memory.
        var file = Tip.Certificate is { } certificate
            ? new ProofFile(head, certificate, headPath, [])
            : Engine.Prove(head, Tip, chain) ?? throw new ProofPrunedException(LastCertified, Tip.Height);
        return file with { Entries = [.. keys.Select(key => new ProofEntry.State(state.Prove(ProvableHeight, key)))] };
    }

    /// <summary>Runs a read of the latest state, and lets other threads repeat it through <see cref="Shared"/>.</summary>
    public T ReadAndShare<T>(Func<IStateReader, T> read) => Shared.ReadAndKeep(state, Tip.Height, read);

    /// <summary>A key's value in the certified state, or null.</summary>
    /// <exception cref="ProofPrunedException">As for <see cref="Prove"/>.</exception>
    public byte[]? GetCertified(byte[] key) => head is null ? null : state.GetAt(ProvableHeight, key);

    /// <summary>Keys and values with a prefix after a key, ascending: of the certified state, or of the latest.</summary>
    /// <exception cref="ProofPrunedException">As for <see cref="Prove"/>.</exception>
    public IReadOnlyList<KeyValuePair<byte[], byte[]>> Range(byte[] prefix, byte[] after, int limit, bool certified) =>
        state.RangeAt(certified ? ProvableHeight : state.Height, prefix, after, limit);

    /// <summary>Starts a flush; see <see cref="LedgerState.BeginFlush"/>.</summary>
    public LedgerState.Flush? BeginFlush() => state.BeginFlush();

    /// <summary>Writes a flush to the state store; may run on another thread.</summary>
    public void WriteFlush(LedgerState.Flush flush) => values.Write(flush.Height, flush.Changes, flush.Pages);

    /// <summary>A flush has been written: its change sets are no longer needed.</summary>
    public void CompleteFlush(LedgerState.Flush flush)
    {
        state.CompleteFlush();
        chain.DropChangesUpTo(flush.Height);
    }

    /// <summary>
    /// Replaces this chain with a snapshot, so that the chain begins at the snapshot's block. The result is durable on return. If the
    /// installation is interrupted at any point, the next start finds an empty chain.
    /// </summary>
    /// <param name="manifest">Verified under this chain's genesis, and above the tip.</param>
    /// <param name="rows">Keys and values of the verified chunks; read one by one.</param>
    /// <exception cref="SnapshotException">They are not the state that the manifest names; this ledger can no longer be used.</exception>
    public void Install(SnapshotManifest manifest, IEnumerable<KeyValuePair<byte[], byte[]>> rows)
    {
        if (manifest.Height <= Tip.Height)
            throw new InvalidOperationException($"the snapshot of height {manifest.Height} is not above {Tip.Height}");
        Shared.Clear();
        chain.BeginReplacing();
        values.Replace(manifest.Height, rows);
        // From what is stored, so that it is also the proof that the store can be read again.
        var rebuilt = new LedgerState(values, historyBudget, Engine.RootDelay, treeBudget);
        if (rebuilt.Root != manifest.StateRoot)
            throw new SnapshotException($"the state of the snapshot has the root {rebuilt.Root}, certified is {manifest.StateRoot}");
        var block = Block.FromBytes(manifest.Base.Block);
        chain.Replace(
            manifest.Base,
            [.. block.Transactions.Select(envelope => envelope.IdOn(manifest.Certified.Header.ChainId))],
            manifest.Certified.SetChanges);
        ReadPaths(manifest.Height);
        state = rebuilt;
        head = block.Header;
        judged.Clear();
        Tip = RestoreTip(manifest.Base);
    }

    /// <summary>Forgets blocks that are older than so many slots.</summary>
    public void KeepSlots(ulong slots)
    {
        if (Tip.NextSlot <= slots) return;
        var marks = Tip.System.Marks;
        var slot = Tip.NextSlot - slots;
        DropBlocksBelow(slot >= marks.OldestSlot
            ? marks.GetFirstHeight(slot)
            : FindFirstWithin(slots, below: Math.Min(marks.GetFirstHeight(marks.OldestSlot), Tip.Height + 1 - slots)));
    }

    /// <summary>Forgets blocks below a height; the last is always kept.</summary>
    public void DropBlocksBelow(ulong height) => chain.DropBlocksBelow(Math.Min(height, Tip.Height));

    /// <summary>Beyond the marks, goes by block time: the first height that is less than so many intervals old.</summary>
    private ulong FindFirstWithin(ulong intervals, ulong below)
    {
        var sinceMs = Tip.TimeMs - ((long)intervals * Tip.System.Parameters.BlockIntervalMs);
        var low = chain.Heights().Oldest;
        while (low < below)
        {
            var middle = low + ((below - low) / 2);
            if (chain.TimeOf(middle) < sinceMs) low = middle + 1;
            else below = middle;
        }

        return low;
    }

    private IReadOnlyList<Transaction> RequireValid(Block block, Func<TransactionEnvelope, bool> isKnownValid)
    {
        if (judged.Find(block) is { } known) return known;
        var transactions = Engine.Validate(block, RequireRules(), state, isKnownValid);
        judged.Add(block, transactions);
        return transactions;
    }

    /// <summary>Only a chain with elections skips, because a saved proof of another chain may rely on every change.</summary>
    private ValidatorSetChange? FindSetChange(BlockHeader header, CommitCertificate certificate)
    {
        if (Tip.NextValidators.Hash == Tip.Validators.Hash) return null;
        var change = new ValidatorSetChange(header, certificate, Tip.NextValidators);
        return Tip.System.Policy.HasHadElections
            ? SetChangePath.Shorten(nextPath, change, Tip.Validators, genesisValidators)
            : change;
    }

    private void ReadPaths(ulong newest)
    {
        headPath = chain.SetChangesBelow(newest);
        nextPath = chain.SetChangesBelow(newest + 1);
    }

    private void ForgetHalfInstalled()
    {
        // In this order: until the mark goes, this is done again.
        values.Clear();
        chain.Clear();
    }

    private ChainTip RestoreTip(BlockRecord record)
    {
        var block = Block.FromBytes(record.Block);
        var receipts = StoredReceipts.Decode(record.Receipts);
        var events = StoredEvents.Decode(record.Events);
        var result = new ExecutionResult(new Dictionary<byte[], byte[]?>(), receipts, events);
        var tip = ChainTip.Ending(block, certificate: null, result, state.Root, state);
        return Engine.Restore(tip with { NewestRules = newestRules }, chain);
    }
}
