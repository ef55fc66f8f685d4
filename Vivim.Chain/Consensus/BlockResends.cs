using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Keys;

namespace Vivim.Chain.Consensus;

/// <summary>
/// Spaces out the copies of a large block. A validator reports the block as missing while it is still on its way,
/// and a copy at every tick would delay the votes that queue behind it.
/// </summary>
internal sealed class BlockResends
{
    private const int BytesPerTick = 64 << 10;
    private const int MaxPauseTicks = 6;

    private readonly Dictionary<PublicKey, Sent> latest = [];

    private sealed record Sent(Hash256 BlockId, int NextTick);

    /// <summary>Whether the validator has had the time to receive the last copy, if there was one.</summary>
    public bool IsDue(PublicKey to, Hash256 blockId, int tick) =>
        !latest.TryGetValue(to, out var sent) || sent.BlockId != blockId || tick >= sent.NextTick;

    /// <summary>Notes that a copy goes to each of these validators.</summary>
    public void Record(IEnumerable<PublicKey> recipients, Block block, int tick)
    {
        var bytes = block.Transactions.Sum(envelope => envelope.Size);
        var sent = new Sent(block.Id, tick + Math.Min(bytes / BytesPerTick, MaxPauseTicks));
        foreach (var recipient in recipients) latest[recipient] = sent;
    }

    /// <summary>Forgets all copies, for a new height.</summary>
    public void Clear() => latest.Clear();
}
