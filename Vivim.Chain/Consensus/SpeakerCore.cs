using Vivim.Chain.Drops;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Consensus;

/// <summary>The way to a validator of another operator.</summary>
/// <param name="Via">The member that holds the connection to the peer, or null if this node does.</param>
internal readonly record struct Route(PeerId Peer, PeerId? Via);

/// <summary>
/// Knows which peers speak for which validators, and picks one route for each. A deterministic core.
/// Every node of an operator repeats its delegations each tick. So all validators of one operator get one route, and one copy of a message.
/// </summary>
internal sealed class SpeakerCore(string chainId)
{
    /// <summary>Each speaker gets a reserved place, so a validator must not name peers without end.</summary>
    public const int MaxSpeakers = 32;

    /// <summary>A route that has been silent for longer is taken only if there is no other.</summary>
    private const int FreshTicks = 3;

    private const int ForgetTicks = 60;

    private readonly Dictionary<PublicKey, Speakers> validators = [];
    private int ticks;

    /// <summary>Takes a delegation of a present validator.</summary>
    /// <param name="via">The member that has passed it on, or null if its peer has sent it to this node.</param>
    /// <returns>Why it does not count, or null.</returns>
    public DropReason? Hear(Delegation delegation, PeerId? via, long nowMs)
    {
        var known = validators.GetValueOrDefault(delegation.Validator) ?? new Speakers();
        var before = known.Peers.GetValueOrDefault(delegation.Peer);
        if (delegation.EndMs <= nowMs || delegation.Sequence < known.Sequence) return DropReason.Expired;
        if (before is null && known.Peers.Count >= MaxSpeakers) return DropReason.NoRoom;
        if (delegation != before && !delegation.SignatureVerifies(chainId)) return DropReason.BadSignature;
        (known.Sequence, known.Peers[delegation.Peer]) = (delegation.Sequence, delegation);
        known.HeardAtTick[new Route(delegation.Peer, via)] = ticks;
        validators[delegation.Validator] = known;
        return null;
    }

    public bool SpeaksFor(PeerId peer, PublicKey validator, long nowMs) =>
        validators.GetValueOrDefault(validator) is { } known && known.Peers.GetValueOrDefault(peer) is { } delegation
        && delegation.Sequence == known.Sequence && delegation.EndMs > nowMs;

    public bool SpeaksForAny(PeerId peer, long nowMs) => validators.Keys.Any(validator => SpeaksFor(peer, validator, nowMs));

    public IReadOnlyList<PeerId> SpeakersOf(PublicKey validator, long nowMs) =>
        [.. validators.GetValueOrDefault(validator)?.Peers.Keys.Where(peer => SpeaksFor(peer, validator, nowMs)) ?? []];

    /// <summary>Prefers a fresh route, then this node's own connection, then the lowest peer id. Null if there is none.</summary>
    /// <param name="connected">The peers that this node is connected to.</param>
    public Route? RouteTo(PublicKey validator, IReadOnlyList<PeerId> connected, long nowMs) =>
        validators.GetValueOrDefault(validator)?.HeardAtTick
            .Where(heard => SpeaksFor(heard.Key.Peer, validator, nowMs))
            .Where(heard => heard.Key.Via is not null || connected.Contains(heard.Key.Peer))
            .OrderBy(heard => (Math.Max(FreshTicks, ticks - heard.Value), heard.Key.Via is not null))
            .ThenBy(heard => heard.Key.Peer.Value, StringComparer.Ordinal).ThenBy(heard => heard.Key.Via?.Value, StringComparer.Ordinal)
            .Select(heard => (Route?)heard.Key).FirstOrDefault();

    /// <summary>To be called every second. A validator's sequence number outlasts its speakers.</summary>
    public void Tick(Func<PublicKey, bool> isValidator)
    {
        ticks++;
        foreach (var (validator, known) in validators)
        {
            if (!isValidator(validator)) validators.Remove(validator);
            foreach (var (route, _) in known.HeardAtTick.Where(heard => ticks - heard.Value > ForgetTicks)) known.HeardAtTick.Remove(route);
            foreach (var peer in known.Peers.Keys.Except(known.HeardAtTick.Keys.Select(route => route.Peer))) known.Peers.Remove(peer);
        }
    }

    private sealed class Speakers
    {
        public ulong Sequence { get; set; }

        public Dictionary<PeerId, Delegation> Peers { get; } = [];

        public Dictionary<Route, int> HeardAtTick { get; } = [];
    }
}
