using Google.Protobuf;
using Vivim.Actors.Dispatch;
using Vivim.Chain.Queries;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;
using Request = Vivim.Protocol.V1.GetDeviceProofRequest;
using Response = Vivim.Protocol.V1.GetDeviceProofResponse;

namespace Vivim.Social.Replicas.Graph;

/// <summary>
/// Finds the <see cref="DeviceProof"/> of a key in this node's blocks, or at its peers if it lacks the early ones.
/// The state forgets a removed device, but the rosters that it has signed must stay verifiable. Thread-safe.
/// </summary>
public sealed class DeviceProofs : IDeviceProofs
{
    /// <summary>The most peers of each kind that one lookup asks.</summary>
    private const int MaxKnownPeers = 64, MaxStrangers = 8;

    /// <summary>How long an outsider may search. A member gets twice that, since it asks its own outsiders.</summary>
    private static readonly TimeSpan SearchLimit = TimeSpan.FromSeconds(8);

    /// <summary>As many lookups at once as a peer's lane handles.</summary>
    private readonly CallerTurns lookups = new(atOnce: 4);
    private readonly IChain chain;
    private readonly GraphLane lane;
    private readonly GraphPeers peers;
    private readonly TimeProvider clock;

    internal DeviceProofs(IChain chain, GraphLane lane, GraphPeers peers, TimeProvider clock)
    {
        this.chain = chain;
        this.lane = lane;
        this.peers = peers;
        this.clock = clock;
    }

    /// <summary>Answers a caller. The answer is empty if no node within reach has a proof.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT, NOT_YET_CERTIFIED or NOT_ANSWERED.</exception>
    public async Task<Response> Find(string caller, Request request, CancellationToken cancellation)
    {
        if (await FindOwn(caller, request, cancellation) is { } own) return own;
        using var turn = await lookups.Next(caller, cancellation);
        return await AskAll(peers.List(), request, cancellation) ?? new Response();
    }

    /// <summary>Answers a peer. Only a member's request is passed on, and only to outsiders, so none can circle.</summary>
    /// <exception cref="CallRefusedException">As <see cref="Find"/>.</exception>
    internal async Task<Response> Answer(PeerId peer, Request request)
    {
        using var limit = new CancellationTokenSource(LimitOf(peer), clock);
        try
        {
            var others = peer.IsMember ? peers.List().FindAll(other => !other.Id.IsMember) : [];
            return await FindOwn("device peers", request, limit.Token)
                ?? await AskAll(others, request, limit.Token)
                ?? new Response();
        }
        catch (OperationCanceledException)
        {
            throw ErrorReason.NotAnswered.Because();
        }
    }

    private static TimeSpan LimitOf(PeerId peer) => peer.IsMember ? 2 * SearchLimit : SearchLimit;

    private static (Did Person, PublicKey Key) Parse(Request request) =>
        Did.TryParse(request.Did, out var person)
        && person.Method == DidMethod.Vivim
        && Did.TryParseKey(request.Key, out var key)
            ? (person, key)
            : throw ErrorReason.InvalidArgument.Because("name a person's did:vivim, and a device's did:key");

    /// <returns>Null if the addition may be in a block that this node lacks.</returns>
    private async Task<Response?> FindOwn(string caller, Request request, CancellationToken cancellation)
    {
        var (person, key) = Parse(request);
        var filter = new EventFilter([person], [LedgerEventType.DeviceAdded], [Did.OfKey(key)]);
        for (var from = default(EventCursor); ;)
        {
            try
            {
                await foreach (var item in chain.Events.Read(caller, filter, from, watch: false, cancellation))
                {
                    if (item.Event is not { } added) continue;
                    if (await Prove(caller, added, key, request.SinceMs, cancellation) is { } proof) return proof;
                }

                return from == default ? new Response() : null;
            }
            catch (EventsPrunedException e) when (e.Oldest > from.Height)
            {
                from = new EventCursor(e.Oldest, 0);
            }
        }
    }

    /// <returns>Null if the event is before <paramref name="sinceMs"/>, or without that, of no device for messages.</returns>
    private async Task<Response?> Prove(
        string caller, LedgerEvent added, PublicKey key, long sinceMs, CancellationToken cancellation)
    {
        var block = Block.FromBytes((await chain.Blocks.Scan(caller, added.Height, cancellation)).Block);
        var envelope = block.Transactions.First(one => one.IdOn(chain.Genesis.ChainId) == added.TransactionId);
        if (block.Header.TimeMs < sinceMs
            || !Transaction.TryDecode(envelope, out var transaction, out _)
            || (sinceMs == 0 && DeviceProof.FindAdded(transaction, added.Actor, key) is null)
            || await chain.Blocks.FindReceipt(caller, transaction.Id, cancellation) is not { } receipt)
        {
            return null;
        }

        var position = new TransactionPosition(receipt.Height, receipt.Index);
        var (_, proof) = await chain.Blocks.ReadReceipt(caller, position, prove: true, cancellation);
        return new Response { Transaction = envelope.ToMessage(), Proof = ByteString.CopyFrom(proof!.ToBytes()) };
    }

    /// <returns>The first valid proof, or null.</returns>
    private async Task<Response?> AskAll(List<GraphPeer> candidates, Request request, CancellationToken cancellation)
    {
        // The choice is random, so that a retry can reach the peers that this lookup leaves out.
        var byStrangeness = candidates.Select(peer => peer.Id).Distinct().Shuffle().ToLookup(lane.IsStranger);
        var asked = byStrangeness[false].Take(MaxKnownPeers).Concat(byStrangeness[true].Take(MaxStrangers))
            .Select(peer => Ask(peer, request, cancellation));
        var silent = 0;
        await foreach (var done in Task.WhenEach(asked))
        {
            var answer = await done;
            if (answer?.Transaction is not null) return answer;
            if (answer is null) silent++;
        }

        if (silent == 0) return null;
        throw ErrorReason.NotAnswered.Because(
            "this node lacks the block that proves a former device, and a peer that may have it is silent: try again");
    }

    /// <returns>A verified or an empty answer. Null if the peer cannot tell now.</returns>
    private async Task<Response?> Ask(PeerId peer, Request request, CancellationToken cancellation)
    {
        var (person, key) = Parse(request);
        try
        {
            // A new message, since the caller's may carry unknown fields of any size.
            var question = new Request { Did = request.Did, Key = request.Key, SinceMs = request.SinceMs };
            var answer = await lane.Ask(peer, question, LimitOf(peer), cancellation);
            if (answer.Transaction is null) return answer;
            var facts = await PeerProofs.Verify(chain, answer.Proof.Memory, cancellation);
            if (request.SinceMs != 0)
            {
                // A peer of 0.2.0 answers with the first addition, which is no fault.
                return DeviceProof.IsAddedSince(answer.Transaction, facts, person, key, request.SinceMs) ? answer : new Response();
            }

            DeviceProof.Verify(answer.Transaction, facts, person, key);
            return answer;
        }
        catch (Exception e) when (e is ProofException or MalformedException)
        {
            lane.Penalize(peer, "sent an invalid proof of a device");
            return new Response();
        }
        catch (CallRefusedException e)
        {
            // Many strangers never answer, so only one that says it is busy is worth another try.
            var isHopeless = lane.IsStranger(peer)
                ? e.Reason != ErrorReason.NotReady
                : e.Reason == ErrorReason.SyncUnsupported;
            return isHopeless ? new Response() : null;
        }
    }
}
