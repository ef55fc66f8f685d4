using Vivim.Chain.Drops;
using Vivim.Protocol;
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
    public const int MaxSpeakers = 16;

    /// <summary>A route that has been silent for longer is taken only if there is no other.</summary>
    private const int FreshTicks = 3;

    /// <summary>
    /// An honest peer's votes may come this long before its delegation, after either side has restarted. Only ticks in which
    /// it speaks count, since a peer that is cut off cannot show its delegation.
    /// </summary>
    private const int GraceTicks = 5;

    private const int ForgetTicks = 60;
    private const long FirstBlockGapMs = 400, LongestBlockGapMs = 6_400;

    private readonly Dictionary<PublicKey, Speakers> validators = [];
    private readonly Dictionary<PeerId, Suspect> suspects = [];
    private readonly Dictionary<(PeerId Peer, Hash256 Block), (long NextMs, long GapMs, int Tick)> blocksSent = [];
    private int ticks;

    /// <summary>Takes a delegation of a present validator.</summary>
    /// <param name="via">The member that has passed it on, or null if its peer has sent it to this node.</param>
    /// <returns>Why it does not count, or null.</returns>
    public DropReason? Hear(Delegation delegation, PeerId? via, long nowMs)
    {
        suspects.Remove(delegation.Peer);
        var known = validators.GetValueOrDefault(delegation.Validator) ?? new Speakers();
        var before = known.Peers.GetValueOrDefault(delegation.Peer);
        if (delegation.EndMs <= nowMs || delegation.Sequence < known.Sequence) return DropReason.Expired;
        // A validator could otherwise have any number of new signatures verified, here and by every member.
        if (known.HeardAtTick.TryGetValue(new Route(delegation.Peer, via), out var last) && last == ticks) return DropReason.Duplicate;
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

    /// <summary>Notes that a peer has spoken for a validator that it does not speak for.</summary>
    /// <returns>Whether it has done so for a while, and has shown no delegation meanwhile, not even a revoked one.</returns>
    public bool IsImpostor(PeerId peer)
    {
        if (!suspects.TryGetValue(peer, out var suspect) || suspect.LastTick != ticks)
            suspects[peer] = new Suspect(ticks, suspect.SpokenTicks + 1);
        return suspects[peer].SpokenTicks > GraceTicks;
    }

    /// <summary>
    /// Whether to send a block to a peer now. Validators resend a block at every tick until its receiver has it.
    /// On a slow link those copies would queue behind the first, so the gaps between them double.
    /// </summary>
    public bool MaySend(PeerId peer, Hash256 block, long nowMs)
    {
        var (nextMs, gapMs, _) = blocksSent.GetValueOrDefault((peer, block));
        if (nowMs < nextMs && nextMs - nowMs <= gapMs) return false;
        gapMs = Math.Clamp(2 * gapMs, FirstBlockGapMs, LongestBlockGapMs);
        blocksSent[(peer, block)] = (nowMs + gapMs, gapMs, ticks);
        return true;
    }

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
        foreach (var (peer, _) in suspects.Where(one => ticks - one.Value.LastTick > ForgetTicks)) suspects.Remove(peer);
        foreach (var (sent, _) in blocksSent.Where(one => ticks - one.Value.Tick > ForgetTicks)) blocksSent.Remove(sent);
        foreach (var (validator, known) in validators)
        {
            if (!isValidator(validator)) validators.Remove(validator);
            foreach (var (route, _) in known.HeardAtTick.Where(heard => ticks - heard.Value > ForgetTicks)) known.HeardAtTick.Remove(route);
            foreach (var peer in known.Peers.Keys.Except(known.HeardAtTick.Keys.Select(route => route.Peer))) known.Peers.Remove(peer);
        }
    }

    private readonly record struct Suspect(int LastTick, int SpokenTicks);

    private sealed class Speakers
    {
        public ulong Sequence { get; set; }

        public Dictionary<PeerId, Delegation> Peers { get; } = [];

        public Dictionary<Route, int> HeardAtTick { get; } = [];
    }
}
