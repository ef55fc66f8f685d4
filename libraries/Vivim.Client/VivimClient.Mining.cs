using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Proofs;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// What a client needs of a mined chain: heads, and the headers that proofs rest on (docs/spec/work.md).
public sealed partial class VivimClient
{
    private readonly ConcurrentDictionary<Hash256, HeaderChain> headerChains = [];

    /// <summary>
    /// A folder for the checkpoints of mined chains, or null. Without one, a client's first proof downloads all headers
    /// since the genesis. Set it before that proof. Whoever can write there decides what this client trusts.
    /// </summary>
    public string? CheckpointFolder { get; set; }

    /// <summary>Resolves a node's finality conflict with an operator's key.</summary>
    public MiningOperator OperateMining(SigningKey key) =>
        new(new TokenCalls(this, key, time), new V1.Mining.MiningClient(channel));

    /// <summary>
    /// Streams a mined chain's present head, and then each new head and final block. It goes on after a broken connection,
    /// but does not report a reorganisation that has happened meanwhile.
    /// </summary>
    /// <exception cref="VivimException">NOT_MINED, or the node is unreachable at the start or for 5 minutes.</exception>
    public async IAsyncEnumerable<V1.WatchHeadsResponse> WatchHeadsAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await GetStatusAsync(cancellationToken).ConfigureAwait(false);
        var mining = new V1.Mining.MiningClient(channel);
        var stream = ResumableStream.ReadAsync(
            Selector.BeginAsync, o => mining.WatchHeads(new(), o), endless: true, time, cancellationToken);
        await foreach (var move in stream.ConfigureAwait(false)) yield return move;
    }

    /// <summary>
    /// Verifies a proof of this client's node. On a mined chain, it first verifies the headers up to the proof's.
    /// </summary>
    /// <exception cref="ProofException">The proof or a header is invalid.</exception>
    /// <exception cref="MalformedException">The bytes are not a proof file.</exception>
    public async Task<ProvenFacts> VerifyProofAsync(
        ReadOnlyMemory<byte> proof, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        var file = ProofFile.FromBytes(proof.Span);
        if (genesis.Work is null || file.Work is null) return file.Verify(genesis);
        var checkpoint =
            await GetHeaderChain(genesis).ReachAsync(file.Header.Height, cancellationToken).ConfigureAwait(false);
        return file.Verify(genesis, checkpoint);
    }

    /// <summary>Proves that a block is final. The proof's file can serve as a checkpoint for other proofs.</summary>
    /// <param name="height">0 for the last final block.</param>
    /// <exception cref="ProofException">The node's proof is invalid, or of another height.</exception>
    public async Task<ProvenFacts> ProveBlockAsync(
        ulong height, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        var request = new V1.GetBlockRequest
        {
            Height = height,
            Prove = true,
            MinHeight = MinHeight,
        };
        var answer = await CallAsync(o => chain.GetBlockAsync(request, o), cancellationToken).ConfigureAwait(false);
        var facts = await VerifyProofAsync(answer.Proof.Memory, genesis, cancellationToken).ConfigureAwait(false);
        return height == 0 || facts.Header.Height == height
            ? facts
            : throw new ProofException($"the proof is of block {facts.Header.Height}, not {height}");
    }

    /// <summary>
    /// Returns a proof that verifies offline from a checkpoint. A node's proof of a mined block lacks the headers before it,
    /// and this adds them. Any other proof stays as it is.
    /// </summary>
    /// <param name="checkpoint">The one that the verifier trusts, or null for the genesis.</param>
    /// <returns>Null if that many headers do not fit a proof file.</returns>
    /// <exception cref="ProofException">The headers do not lead from the checkpoint to the proof.</exception>
    public async Task<ProofFile?> ExportProofAsync(
        ProvenFacts facts, GenesisFile genesis, Checkpoint? checkpoint = null, CancellationToken cancellationToken = default)
    {
        if (facts.File.Work is not { } work) return facts.File;
        var start = checkpoint ?? genesis.GetWorkRules().Genesis;
        var file = facts.File;
        if (start.Height < work.Base.Height)
        {
            var header = new CanonicalWriter();
            file.Header.Encode(header);
            var room = (ulong)Math.Max(0, ProofFile.MaxSize - file.ToBytes().Length) / (ulong)header.Written.Length;
            if (work.Base.Height - start.Height > room) return null;
            var earlier = await ReadHeadersAsync(start.Height + 1, work.Base.Height, cancellationToken)
                .ToListAsync(cancellationToken).ConfigureAwait(false);
            file = file with { Work = work with { Base = start, Ancestors = [.. earlier, .. work.Ancestors] } };
        }

        return file.Verify(genesis, start).File;
    }

    /// <summary>The time at which proven state holds. A mined header is younger than that by the finality depth.</summary>
    private async Task<long> GetProvenTimeAsync(ProvenFacts facts, GenesisFile genesis, CancellationToken cancellationToken)
    {
        if (facts.Checkpoint is null) return facts.Header.TimeMs;
        var next = await GetHeaderChain(genesis).ReachAsync(facts.Height + 1, cancellationToken).ConfigureAwait(false);
        return next.TimeMs;
    }

    private HeaderChain GetHeaderChain(GenesisFile genesis) => headerChains.GetOrAdd(genesis.Hash, hash =>
    {
        var file = CheckpointFolder is { } folder ? new CheckpointFile(folder, hash) : null;
        return new HeaderChain(genesis.GetWorkRules(), ReadHeadersAsync, file, time);
    });

    /// <summary>Yields exactly as many headers as the range has, unverified.</summary>
    private async IAsyncEnumerable<BlockHeader> ReadHeadersAsync(
        ulong from, ulong to, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var mining = new V1.Mining.MiningClient(channel);
        while (from <= to)
        {
            var limit = (int)Math.Min(WorkMessage.MaxHeaders - 1, to - from) + 1;
            var request = new V1.ListHeadersRequest { FromHeight = from, Limit = (uint)limit, MinHeight = to };
            var answer = await CallAsync(o => mining.ListHeadersAsync(request, o), cancellationToken).ConfigureAwait(false);
            var headers = DecodeHeaders(answer, limit);
            if (headers.Length == 0) throw new ProofException($"the node has no header of height {from}");
            foreach (var header in headers) yield return header;
            from += (ulong)headers.Length;
        }
    }

    private static BlockHeader[] DecodeHeaders(V1.ListHeadersResponse answer, int limit)
    {
        var reader = new CanonicalReader(answer.Headers.Span);
        var headers = BlockHeader.DecodeList(ref reader, limit);
        reader.End();
        return headers;
    }
}
