using Akka.Event;
using Vivim.Actors.Peers;
using Vivim.Chain.CompactBlocks;
using Vivim.Chain.Drops;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Consensus;

/// <summary>
/// The validators of other operators, as this node reaches and hears them. It is the shell of a <see cref="SpeakerCore"/>. Thread-safe.
/// Blocks travel in one lane and all other messages in another, so that no block delays a vote.
/// </summary>
/// <param name="own">The keys of this cluster's validators. Each delegates to this node.</param>
/// <param name="sequence">The number in this cluster's delegations. A higher one revokes them.</param>
/// <param name="recent">The envelopes for rebuilding compact blocks.</param>
internal sealed class ForeignValidators(
    PeerRouter router,
    IReadOnlyList<SigningKey> own,
    ulong sequence,
    Func<ChainTip> tip,
    RecentEnvelopes recent,
    TimeProvider clock,
    ILoggingAdapter log)
{
    /// <summary>How often <see cref="Tick"/> is to be called.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);

    /// <summary>The sender and the list of recipients.</summary>
    private const int AddressBytes = 4 + ((ValidatorSet.MaxValidators + 1) * PublicKey.Size);

    private const long DelegationMs = 3_600_000;
    private const long RenewalMs = 600_000;

    private readonly Lock gate = new();
    private readonly SpeakerCore core = new(tip().ChainId);
    private readonly HashSet<PublicKey> ownKeys = [.. own.Select(key => key.PublicKey)];
    private readonly PeerChannel<AddressedMessage> blocks =
        ChannelOf(router, new PeerLane("consensus", AddressBytes + ConsensusMessage.MaxSize) { MessagesPerSecond = 100 });

    private readonly CompactRelay compact = new(router, recent, AddressBytes + ConsensusMessage.MaxSize);

    private readonly PeerChannel<AddressedMessage> votes =
        ChannelOf(router, new PeerLane("votes", AddressBytes + 1_024) { MessagesPerSecond = 2_000 });

    private readonly PeerChannel<IReadOnlyList<Delegation>> speakers = new(
        router, new PeerLane("speakers", Delegation.MaxMessageBytes) { MessagesPerSecond = 20 }, Delegation.ToBytes, Delegation.FromBytes);

    private List<Delegation> delegations = [];

    /// <summary>Whether the chain needs votes from other operators.</summary>
    public bool AreNeeded => !tip().Validators.HasQuorumAmong(ownKeys);

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Begins to take messages. Call it before the first <see cref="Tick"/>, which makes peers send.</summary>
    /// <param name="deliver">Receives each message from a peer that speaks for its sender. The lane waits for its task.</param>
    public void Listen(Func<AddressedMessage, Task> deliver)
    {
        speakers.Listen(OnDelegations);
        blocks.ListenAndHold(OnMessage);
        votes.ListenAndHold(OnMessage);
        compact.Listen(IsSpeaker, OnMessage);

        Task OnMessage(PeerId peer, AddressedMessage addressed)
        {
            if (With(now => core.SpeaksFor(peer, addressed.From, now))) return deliver(addressed);

            log.LogDrop(peer, addressed.Message, DropReason.NotASpeaker);
            if (IsForeign(addressed.From) && With(_ => core.IsImpostor(peer)))
                votes.Penalize(peer, Penalty.Minor, $"spoke for the validator {Did.OfKey(addressed.From)} without a delegation");
            return Task.CompletedTask;
        }
    }

    /// <summary>Tells all peers that this node speaks for its cluster's validators. Calls must not overlap.</summary>
    public void Tick()
    {
        lock (gate) core.Tick(IsForeign);
        compact.Prune(IsSpeaker, tip().Height);
        if (router.Outsiders is not { } link) return;
        if (delegations is not [var first, ..] || Math.Abs(NowMs + DelegationMs - first.EndMs) > RenewalMs)
            delegations = [.. own.Select(key => Delegation.Sign(link.Self, sequence, NowMs + DelegationMs, tip().ChainId, key))];
        foreach (var some in delegations.Chunk(Delegation.MaxPerMessage)) speakers.Send(PeerId.Outsiders, some);
    }

    /// <summary>Sends one copy to each other operator that has recipients.</summary>
    public void Send(AddressedMessage addressed)
    {
        if (addressed.Message is not ConsensusMessage.Proposed { Block.Id: var block })
        {
            foreach (var recipients in Routes(addressed.To)) Send(votes, recipients.Key, addressed with { To = [.. recipients] });
            return;
        }

        // The one copy serves all validators of an operator. Encoding it takes a while, and the caller has votes to send.
        foreach (var recipients in Routes(Validators()).Where(all => all.Intersect(addressed.To).Any()))
        {
            if (With(now => core.MaySend(recipients.Key.Peer, block, now)))
                _ = Task.Run(() => SendBlock(recipients.Key, addressed with { To = [.. recipients] }));
        }
    }

    /// <summary>Sends one copy to each other operator that has a validator of the next height.</summary>
    public void SendToAll<T>(PeerChannel<T> channel, T message)
    {
        foreach (var route in Routes(Validators())) Send(channel, route.Key, message);
    }

    /// <summary>Whether this cluster's validators and those that <see cref="SendToAll"/> reaches make up a quorum.</summary>
    public bool ReachesQuorum() =>
        tip().Validators.HasQuorumAmong(Routes(Validators()).SelectMany(route => route).Concat(ownKeys));

    /// <summary>The peers that speak for a validator.</summary>
    public IReadOnlyList<PeerId> ListSpeakers(PublicKey validator) => With(now => core.SpeakersOf(validator, now));

    /// <summary>Whether a peer speaks for any validator.</summary>
    public bool IsSpeaker(PeerId peer) => With(now => core.SpeaksForAny(peer, now));

    /// <summary>A validator has sent what no honest validator sends. Its speakers answer for it.</summary>
    public void Penalize(PublicKey validator, string reason)
    {
        foreach (var peer in ListSpeakers(validator)) router.PenalizeOnAllMembers(peer, Penalty.Major, reason);
    }

    private static PeerChannel<AddressedMessage> ChannelOf(PeerRouter router, PeerLane lane) =>
        new(router, lane, static message => message.ToBytes(), AddressedMessage.FromBytes);

    private static void Send<T>(PeerChannel<T> channel, Route route, T message)
    {
        if (route.Via is { } member) channel.SendVia(member, route.Peer, message);
        else channel.Send(route.Peer, message);
    }

    /// <summary>A peer's request for missing envelopes would reach the member that holds the connection, which lacks the block.</summary>
    private void SendBlock(Route route, AddressedMessage addressed)
    {
        if (route.Via is not null || !compact.TrySend(route.Peer, addressed)) Send(blocks, route, addressed);
    }

    private IEnumerable<PublicKey> Validators() => tip().Validators.Keys;

    private List<IGrouping<Route, PublicKey>> Routes(IEnumerable<PublicKey> validators)
    {
        var connected = router.Outsiders?.Peers ?? [];
        return With(now =>
            (from validator in validators
             let route = core.RouteTo(validator, connected, now)
             where route is not null
             group validator by route.GetValueOrDefault()).ToList());
    }

    /// <summary>The members get a peer's delegations too. They learn from that whose connection they can use.</summary>
    private void OnDelegations(PeerId from, IReadOnlyList<Delegation> heard)
    {
        var accepted = new List<Delegation>();
        foreach (var delegation in heard.Where(one => IsForeign(one.Validator)))
        {
            var refusal = !from.IsMember && delegation.Peer != from
                ? DropReason.NotASpeaker
                : With(now => core.Hear(delegation, from.IsMember ? from : null, now));
            if (refusal is null) accepted.Add(delegation);
            else log.LogDrop(from, delegation, refusal.Value);
            if (from.IsMember || refusal is not (DropReason.NotASpeaker or DropReason.BadSignature)) continue;
            speakers.Penalize(from, Penalty.Fatal, $"sent a false delegation of the validator {Did.OfKey(delegation.Validator)}");
            return;
        }

        foreach (var peer in accepted.Select(delegation => delegation.Peer).Distinct()) router.Outsiders?.Protect(peer);
        if (accepted.Count > 0 && !from.IsMember) speakers.Send(PeerId.Members, accepted);
    }

    private bool IsForeign(PublicKey key) =>
        !ownKeys.Contains(key) && tip() is var now && (now.Validators.IndexOf(key) >= 0 || now.NextValidators.IndexOf(key) >= 0);

    private T With<T>(Func<long, T> use)
    {
        lock (gate) return use(NowMs);
    }
}
