using System.Numerics;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Branches;

/// <summary>What a node knows of one peer's branch, and what it has asked that peer.</summary>
internal sealed class BranchPeer(PeerId id)
{
    public PeerId Id => id;

    public bool IsStranger { get; set; }

    /// <summary>The total work that it has announced last.</summary>
    public BigInteger ClaimedWork { get; set; }

    public ulong ClaimedHeight { get; set; }

    /// <summary>Its last header that is in the tree, or null.</summary>
    public BranchNode? Best
    {
        get => field is { IsRemoved: false } ? field : null;
        set;
    }

    /// <summary>How far its headers below the tree's root are verified, or null.</summary>
    public HeaderScan? Scan { get; set; }

    /// <summary>The total work that its headers have shown.</summary>
    public BigInteger ShownWork => (Scan?.Reached ?? Best?.Checkpoint)?.TotalWork ?? 0;

    /// <summary>Its one open request, or null.</summary>
    public BranchRequest? Request { get; set; }

    /// <summary>The requests in a row that have brought nothing.</summary>
    public int Misses { get; set; }

    public int HeardAtTick { get; set; }

    /// <summary>Since this tick, it has been known and not ignored.</summary>
    public int TrustedSinceTick { get; set; }

    /// <summary>It is asked nothing before this tick.</summary>
    public int RestsUntilTick { get; set; }

    /// <summary>Its heads and answers are dropped before this tick.</summary>
    public int IgnoredUntilTick { get; set; }

    /// <summary>Its requests that were answered in this tick.</summary>
    public int Served { get; set; }

    /// <summary>Forgets its branch, and ignores it until a tick.</summary>
    public void Ignore(int untilTick)
    {
        IgnoredUntilTick = untilTick;
        RestsUntilTick = untilTick;
        TrustedSinceTick = untilTick;
        Best = null;
        Scan = null;
        Request = null;
        Misses = 0;
    }
}

/// <summary>A request that awaits its answer.</summary>
/// <param name="ClaimedWork">What the peer had announced when it was asked.</param>
internal sealed record BranchRequest(WorkMessage Message, int DueTick, BigInteger ClaimedWork);

/// <summary>A bounded set of peers, in a fixed order.</summary>
internal sealed class BranchPeers
{
    /// <summary>A further peer displaces the stranger that has been silent for longest.</summary>
    public const int MaxPeers = 256;

    /// <summary>Ticks after which a peer that announces nothing counts no more.</summary>
    private const int SilentTicks = 20;

    private readonly SortedDictionary<string, BranchPeer> peers = new(StringComparer.Ordinal);

    public IReadOnlyCollection<BranchPeer> All => peers.Values;

    public static bool IsSilent(BranchPeer peer, int tick) => tick - peer.HeardAtTick >= SilentTicks;

    /// <summary>The order in which peers are asked, so that a crowd of new strangers cannot take every request.</summary>
    public List<BranchPeer> ListByTrust() =>
        [.. All.OrderBy(peer => peer.IsStranger).ThenBy(peer => peer.Misses).ThenBy(peer => peer.TrustedSinceTick)];

    public BranchPeer GetOrAdd(PeerId id, bool isStranger, int tick)
    {
        if (!peers.TryGetValue(id.Value, out var peer))
        {
            if (peers.Count >= MaxPeers && All.Where(one => one.IsStranger).MinBy(one => one.HeardAtTick) is { } oldest)
            {
                peers.Remove(oldest.Id.Value);
            }

            peer = new BranchPeer(id) { HeardAtTick = tick, TrustedSinceTick = tick };
            peers[id.Value] = peer;
        }

        peer.IsStranger = isStranger;
        return peer;
    }

    /// <summary>A peer with an open request stays, because its announcements may wait behind a long answer.</summary>
    public void ForgetSilent(int tick)
    {
        var silent = All.Where(peer => IsSilent(peer, tick) && peer.Request is null && peer.IgnoredUntilTick <= tick);
        foreach (var peer in silent.ToList()) peers.Remove(peer.Id.Value);
    }
}
