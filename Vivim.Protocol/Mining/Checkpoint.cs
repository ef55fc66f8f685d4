using System.Numerics;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Mining;

/// <summary>A block of a mined chain, with all that it takes to verify the headers after it.</summary>
/// <param name="Height">0 for the genesis.</param>
/// <param name="BlockId">The genesis hash at height 0.</param>
/// <param name="EffectiveTimeMs">The time since the genesis, with each long pause cut short.</param>
/// <param name="TotalWork">The expected number of hashes for all blocks up to this one.</param>
public sealed record Checkpoint(ulong Height, Hash256 BlockId, long TimeMs, long EffectiveTimeMs, BigInteger TotalWork)
{
    /// <summary>The size of the encoding, in bytes.</summary>
    public const int Size = 8 + Hash256.Size + 8 + 8 + Hash256.Size;

    /// <summary>Writes the canonical encoding.</summary>
    public void Encode(CanonicalWriter writer) =>
        writer.U64(Height).Hash(BlockId).I64(TimeMs).I64(EffectiveTimeMs).Hash(WorkTarget.ToBytes(TotalWork));

    /// <summary>Reads a checkpoint without checking it against a chain.</summary>
    /// <exception cref="MalformedException">The input is truncated, or has values that no chain can reach.</exception>
    public static Checkpoint Decode(ref CanonicalReader reader)
    {
        var checkpoint = new Checkpoint(
            reader.U64(), reader.Hash(), reader.I64(), reader.I64(), WorkTarget.ToNumber(reader.Hash()));
        var isPossible = checkpoint.Height <= long.MaxValue
            && checkpoint.EffectiveTimeMs >= 0
            && checkpoint.EffectiveTimeMs <= checkpoint.TimeMs
            && checkpoint.TotalWork <= WorkTarget.Max;
        return isPossible ? checkpoint : throw new MalformedException("a checkpoint has impossible values");
    }
}
