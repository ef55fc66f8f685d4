using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using Vivim.Sync.Sessions;

namespace Vivim.Social.Replicas.Graph;

/// <summary>The outcome of one comparison.</summary>
/// <param name="Digest">Of this node's set at the height, before any repair.</param>
/// <param name="Repaired">The facts that were wrong here. The other differences are the peer's to repair.</param>
/// <param name="Bytes">Of all messages in both directions.</param>
internal sealed record GraphOutcome(
    ulong Height, Hash256 Digest, int Differences, IReadOnlyList<SocialFact> Repaired, long Bytes);

/// <summary>Compares one relation with a peer's, and repairs this node's (docs/spec/sync.md#the-graph).</summary>
internal sealed class GraphRound(EdgeReader reader, IChain chain, TimeProvider clock)
{
    private const int MaxDifferences = 20_000;

    /// <summary>Going back to a peer's height reads all events since.</summary>
    private const ulong MaxPeerLag = 10_000;

    private const int RepairAttempts = 5;
    private const int CatchUpPolls = 50;

    private static readonly TimeSpan CatchUpPoll = TimeSpan.FromMilliseconds(100);

    private readonly IRelation relation = reader.Relation;

    /// <summary>Why this node compares nothing, if its relation is too large.</summary>
    public string? Refusal => reader.Refusal;

    /// <exception cref="CallRefusedException">One of the two nodes cannot compare now.</exception>
    /// <exception cref="MalformedException">The peer has sent what no honest one sends.</exception>
    public async Task<GraphOutcome> Run(Exchange exchange, CancellationToken cancellation)
    {
        var height = 0UL;
        var peer = new PeerSession((request, token) =>
            exchange(new SyncPacket(request) { Height = height, IsOfFriendships = relation.IsOfFriendships }, token));
        var first = await peer.AskAsync(SyncMessages.Head(new StateExchange()), cancellation);
        if (first.IsOfFriendships != relation.IsOfFriendships)
        {
            throw ErrorReason.SyncUnsupported.Because("the peer runs 0.1, and must upgrade to compare friendships");
        }

        var head = first.Head;
        height = head.Height;
        await Reach(height, cancellation);
        var own = await reader.Read(height, cancellation);
        var digest = own.Items.Digest;
        if (head.Digest.Span.SequenceEqual(digest.Bytes))
        {
            return new GraphOutcome(height, digest, 0, [], peer.SentBytes + peer.ReceivedBytes);
        }

        var found = await peer.FindDifferencesAsync(own.Items, MaxDifferences, cancellation);
        List<SocialFact> repaired = [];
        foreach (var ids in found.Need.Take(MaxDifferences).Chunk(GraphServer.MaxProvenEdges))
        {
            var answer = await peer.AskAsync(SyncMessages.Get(ids), cancellation);
            repaired.AddRange(await Repair(await ListProven(answer.Object, ids, cancellation), cancellation));
        }

        var surplus = found.Have.Take(MaxDifferences).Select(item => own.Find(item.Id)).OfType<GraphEdge>();
        foreach (var keys in surplus.Select(edge => edge.ToKey()).Chunk(GraphServer.MaxProvenEdges))
        {
            repaired.AddRange(await Repair(keys, cancellation));
        }

        return new GraphOutcome(height, digest, found.Count, repaired, peer.SentBytes + peer.ReceivedBytes);
    }

    /// <summary>Waits a little for a peer that is a few blocks ahead.</summary>
    private async Task Reach(ulong height, CancellationToken cancellation)
    {
        for (var poll = 0; reader.CertifiedHeight is not { } reached || reached < height; poll++)
        {
            if (poll == CatchUpPolls)
            {
                throw ErrorReason.FeedBehind.Because($"this node has not reached the peer's height {height}");
            }

            await Task.Delay(CatchUpPoll, clock, cancellation);
        }

        if (reader.CertifiedHeight > height + MaxPeerLag)
        {
            throw ErrorReason.SyncExpired.Because($"the peer is only at height {height}");
        }
    }

    /// <summary>Returns the state keys of those asked-for edges that the peer proves to exist.</summary>
    private async Task<List<byte[]>> ListProven(SyncObject answer, Hash256[] asked, CancellationToken cancellation)
    {
        if (answer.Proof.IsEmpty) return [];
        try
        {
            var facts = await PeerProofs.Verify(chain, answer.Proof.Memory, cancellation);
            return
            [
                .. facts.File.Entries.OfType<ProofEntry.State>()
                    .Where(entry => entry.Proof is StateProof.Existence)
                    .Select(entry => entry.Proof.Key.ToArray())
                    .Where(key => relation.ListEdges(key).Any(edge => asked.Contains(edge.Id))),
            ];
        }
        catch (ProofException e)
        {
            throw new MalformedException($"its proof of edges is invalid: {e.Message}");
        }
    }

    /// <summary>A proof may be older than the projection, so the value to write comes from the latest state.</summary>
    private async Task<IReadOnlyList<SocialFact>> Repair(IReadOnlyList<byte[]> keys, CancellationToken cancellation)
    {
        for (var attempt = 0; attempt < RepairAttempts && keys.Count > 0; attempt++)
        {
            var state = await chain.State.Get(EdgeReader.Caller, keys, cancellation);
            var facts = keys.Zip(state.Value, SocialFact.Of);
            if (await relation.TryRepair(facts, state.Height, cancellation) is { } wrong) return wrong;
        }

        return [];
    }
}
