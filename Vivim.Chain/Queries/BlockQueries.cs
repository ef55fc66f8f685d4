using System.Runtime.CompilerServices;
using Grpc.Core;
using Vivim.Actors.Dispatch;
using Vivim.Chain.Ledger;
using Vivim.Chain.Sync;
using Vivim.Ledger.Engines;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Merkle;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Queries;

/// <summary>Reads committed blocks and their receipts. Each read may be refused with BLOCK_PRUNED.</summary>
/// <param name="reads">The turns of single reads.</param>
/// <param name="scans">The turns of streams.</param>
public sealed class BlockQueries(
    IChainReader chain, CallerTurns reads, CallerTurns scans, HeightSignal heights, KnownHeights known, TimeProvider clock)
{
    private const int TimesPerTurn = 64;

    /// <summary>Proves blocks final, and tells which header carries a height's roots.</summary>
    public required IConsensusEngine Engine { get; init; }

    /// <summary>Returns the ledger's last announced tip.</summary>
    public required Func<ChainTip> GetTip { private get; init; }

    /// <summary>The last height of this node.</summary>
    public ulong Newest => chain.Heights().Newest;

    /// <summary>The last height that another node has told; null where it has told none.</summary>
    public ulong? NewestOf(PeerId peer) => known.HeightOf(peer);

    /// <summary>The bytes that a read of a block occupies; 0 where the block is not held.</summary>
    public long SizeOf(ulong height) => chain.SizeOf(height) ?? 0;

    /// <summary>The time of a block in milliseconds since 1970 (UTC); 0 if the block is not held.</summary>
    public long TimeOf(ulong height) => chain.TimeOf(height) ?? 0;

    /// <summary>The <see cref="TimeOf"/> of each of some heights, read in turns with other callers.</summary>
    public async Task<Dictionary<ulong, long>> TimesOf(string caller, IEnumerable<ulong> wanted, CancellationToken cancellation)
    {
        var times = new Dictionary<ulong, long>();
        foreach (var chunk in wanted.Distinct().Chunk(TimesPerTurn))
        {
            using var turn = await reads.Next(caller, cancellation);
            foreach (var height in chunk) times[height] = TimeOf(height);
        }

        return times;
    }

    /// <summary>The receipt of a transaction; null if no block that is held includes it.</summary>
    public async Task<Receipt?> FindReceipt(string caller, Hash256 id, CancellationToken cancellation)
    {
        using var turn = await reads.Next(caller, cancellation);
        return chain.FindReceipt(id);
    }

    /// <inheritdoc cref="IChainReader.ListTransactionIds"/>
    public async Task<IReadOnlyList<Hash256>> ListTransactionIds(
        string caller, Hash256 lowest, int limit, CancellationToken cancellation)
    {
        using var turn = await reads.Next(caller, cancellation);
        return chain.ListTransactionIds(lowest, limit);
    }

    /// <summary>Makes sure that later reads see a height. Waits a few seconds if another node may have it.</summary>
    /// <exception cref="CallRefusedException">NODE_BEHIND.</exception>
    public async Task Require(ulong height, CancellationToken cancellation)
    {
        // The ledger announces a height a moment after it has stored the block, and a caller may have read that block.
        if (height > heights.Current && height <= Newest) await heights.WaitAbove(height - 1, cancellation);
        if (await known.Reach(height, cancellation)) return;
        var own = heights.Current;
        throw ErrorReason.NodeBehind.Because($"this node is at height {own}, and not yet at {height}", new() { Height = own });
    }

    /// <summary>Waits until a later block certifies the state and the receipts of a height.</summary>
    /// <exception cref="CallRefusedException">NOT_YET_CERTIFIED after the limit.</exception>
    public async Task AwaitCertified(ulong height, TimeSpan limit, CancellationToken cancellation)
    {
        if (!await heights.Passes(height + Engine.RootDelay - 1, limit, clock, cancellation)) throw NotYetCertified(height);
    }

    /// <summary>Waits a few seconds for a height that the caller may have from another node.</summary>
    /// <param name="height">0 for the newest.</param>
    /// <returns>The height, which is committed here.</returns>
    /// <exception cref="CallRefusedException">HEIGHT_IN_FUTURE.</exception>
    public async Task<ulong> Reach(ulong height, CancellationToken cancellation)
    {
        await known.Reach(height, cancellation);
        var newest = Newest;
        if (height > newest || newest == 0) throw NoBlockYet(ErrorReason.HeightInFuture, height, newest);
        return height == 0 ? newest : height;
    }

    /// <summary>The committed heights from one on; without an end where it follows.</summary>
    /// <exception cref="CallRefusedException">HEIGHT_IN_FUTURE.</exception>
    public async IAsyncEnumerable<ulong> Heights(ulong from, bool watch, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var height = Math.Max(1, from);
        await known.Reach(height - 1, cancellation);
        while (true)
        {
            var newest = Newest;
            if (height > newest + 1) throw NoBlockYet(ErrorReason.HeightInFuture with { Code = StatusCode.OutOfRange }, height, newest);
            for (; height <= newest; height++) yield return height;
            if (!watch) yield break;
            await heights.WaitAbove(newest, cancellation);
        }
    }

    /// <summary>A committed block as it is stored, and where asked the proof that it is final.</summary>
    public async Task<(BlockRecord Block, ProofFile? Proof)> Read(string caller, ulong height, bool prove, CancellationToken cancellation)
    {
        if (prove) await Require(height, cancellation);
        using var turn = await reads.Next(caller, cancellation);
        var record = Stored(height);
        return (record, prove ? ProofBy(BlockHeader.OfBlock(record.Block), []) : null);
    }

    /// <summary>
    /// Lists who has proposed or signed each held block of a range. It skips those of another set of validators.
    /// </summary>
    public async Task<List<List<PublicKey>>> ListSigners(
        string caller, ValidatorSet set, ulong from, ulong to, CancellationToken cancellation)
    {
        using var turn = await scans.Next(caller, cancellation);
        List<List<PublicKey>> signers = [];
        foreach (var header in chain.ReadHeaders(from, to).Where(header => header.ValidatorSetHash == set.Hash))
        {
            if (chain.ReadSeal(header.Height) is not { } seal) continue;
            var signatures = CommitCertificate.FromBytes(seal).Signatures;
            signers.Add([header.Proposer, .. signatures.Select(signature => set[signature.ValidatorIndex].Key)]);
        }

        return signers;
    }

    /// <summary>A committed block as one of many, so that it delays no single read.</summary>
    public async Task<BlockRecord> Scan(string caller, ulong height, CancellationToken cancellation)
    {
        using var turn = await scans.Next(caller, cancellation);
        return Stored(height);
    }

    /// <summary>The receipt at a position. Its proof needs the block that carries its roots too.</summary>
    /// <exception cref="CallRefusedException">NOT_YET_CERTIFIED.</exception>
    public async Task<(Receipt Receipt, ProofFile? Proof)> ReadReceipt(
        string caller, TransactionPosition position, bool prove, CancellationToken cancellation)
    {
        using var turn = await reads.Next(caller, cancellation);
        var stored = Stored(position.Height).Receipts;
        var receipt = StoredReceipts.At(stored, position.Index);
        if (!prove) return (receipt, null);
        var next = chain.ReadHeader(position.Height + Engine.RootDelay) ?? throw NotYetCertified(position.Height);
        var path = MerkleTree.InclusionProof(MerkleTree.LeafHashes(stored, Receipt.Size), (int)position.Index);
        return (receipt, ProofBy(next, [new ProofEntry.Included(receipt, (uint)(stored.Length / Receipt.Size), path)]));
    }

    private BlockRecord Stored(ulong height)
    {
        if (chain.Read(height) is { } record) return record;
        var oldest = chain.Heights().Oldest;
        throw ErrorReason.BlockPruned.Because(
            $"block {height} is no longer kept here, the oldest is {oldest}: ask a node that keeps all", new() { OldestHeight = oldest });
    }

    private ProofFile ProofBy(BlockHeader header, IReadOnlyList<ProofEntry> entries) =>
        (Engine.Prove(header, GetTip(), chain) ?? throw ErrorReason.NotYetCertified.Because()) with { Entries = entries };

    private CallRefusedException NotYetCertified(ulong height) => ErrorReason.NotYetCertified.Because(
        $"a proof at height {height} needs block {height + Engine.RootDelay}: try again after that block");

    private static CallRefusedException NoBlockYet(ErrorReason reason, ulong height, ulong newest) =>
        reason.Because($"there is no block {height} yet; the chain is at height {newest}", new() { Height = newest });
}
