using Vivim.Chain.Ledger;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Sync;

/// <summary>
/// How long this node's chain is and those of the others, which tell it twice a second: who keeps up, and whether a height that a caller
/// names can come here soon. Thread-safe.
/// </summary>
public sealed class KnownHeights(HeightSignal own, TimeProvider clock)
{
    /// <summary>Whoever is more slots than this behind the highest keeps up no more.</summary>
    public const ulong FarBehind = 30;

    /// <summary>Whoever has come back to within so many slots of the highest keeps up again.</summary>
    public const ulong Near = 2;

    /// <summary>The slots by which a node may be behind while it executes blocks as they come.</summary>
    public const ulong LagSlots = 10;

    /// <summary>After this long, whatever another node has it has told.</summary>
    private static readonly TimeSpan Telling = 2 * SyncCore.TickInterval;

    /// <summary>The longest wait for a height that another node has.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(3);

    private readonly Lock gate = new();
    private readonly HashSet<PeerId> laggards = [];
    private Dictionary<PeerId, ulong> others = [];
    private bool isLaggard;

    /// <summary>Takes what the other nodes have told last.</summary>
    public void Tell(IEnumerable<KeyValuePair<PeerId, ulong>> heights)
    {
        lock (gate)
        {
            others = new Dictionary<PeerId, ulong>(heights);
            laggards.IntersectWith(others.Keys);
            // Entities need a home also while the whole cluster is behind other operators.
            var highest = others.Where(other => other.Key.IsMember).Select(other => other.Value).Append(own.Current).Max();
            isLaggard = IsLaggard(isLaggard, own.Current, highest);
            foreach (var (peer, height) in others)
            {
                if (IsLaggard(laggards.Contains(peer), height, highest)) laggards.Add(peer);
                else laggards.Remove(peer);
            }
        }
    }

    /// <summary>Whether a node's chain is about as long as its cluster's longest. One that has told nothing keeps up.</summary>
    /// <param name="node">Null for this node.</param>
    public bool KeepsUp(PeerId? node)
    {
        lock (gate) return node is { } peer ? !laggards.Contains(peer) : !isLaggard;
    }

    /// <summary>Whether any other node is more than <see cref="LagSlots"/> ahead of this one.</summary>
    public bool IsCatchingUp()
    {
        lock (gate) return Highest > own.Current + own.CountHeights(LagSlots);
    }

    /// <summary>The height that another node has told last; null where it has told none.</summary>
    public ulong? HeightOf(PeerId node)
    {
        lock (gate) return others.TryGetValue(node, out var height) ? height : null;
    }

    /// <summary>
    /// Waits for a height that a caller may have from another node, which can be a block ahead. Where no other node has it, that is known
    /// within a second; a node without others does not wait.
    /// </summary>
    /// <returns>Whether the height is committed here.</returns>
    public async Task<bool> Reach(ulong height, CancellationToken cancellation)
    {
        var begun = clock.GetTimestamp();
        while (own.Current is var current && current < height)
        {
            var left = Patience(height) - clock.GetElapsedTime(begun);
            if (left <= TimeSpan.Zero) return false;
            // Another node may tell more meanwhile.
            await own.Passes(current, left < SyncCore.TickInterval ? left : SyncCore.TickInterval, clock, cancellation);
        }

        return true;
    }

    private bool IsLaggard(bool before, ulong height, ulong highest) =>
        highest - Math.Min(height, highest) > own.CountHeights(before ? Near : FarBehind);

    private ulong Highest => others.Values.Append(own.Current).Max();

    private TimeSpan Patience(ulong height)
    {
        lock (gate) return others.Count == 0 ? TimeSpan.Zero : Highest >= height ? Longest : Telling;
    }
}
