using System.Text.Json.Serialization;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Mining;

/// <summary>
/// The parameters of a mined chain (docs/spec/work.md). The genesis fixes them, and no proposal changes them.
/// </summary>
public sealed record WorkParameters
{
    /// <summary>The greatest finality depth. A node keeps the states of that many heights, to prove the oldest.</summary>
    public const uint MaxFinalityDepth = 200;

    /// <summary>The greatest subsidy, in units.</summary>
    public const ulong MaxSubsidy = 1_000_000_000;

    /// <summary>The usual half-life, in intervals.</summary>
    public const uint HalfLifeIntervals = 288;

    /// <summary>The target of the first block, as 64 hexadecimal digits.</summary>
    public required string Target { get; init; }

    /// <summary>The mean time between blocks that retargeting aims at.</summary>
    public uint IntervalMs { get; init; } = 1_000;

    /// <summary>The delay against the schedule that doubles the target.</summary>
    public uint HalfLifeMs { get; init; } = HalfLifeIntervals * 1_000;

    /// <summary>The number of blocks on top of a block that make it final.</summary>
    public uint FinalityDepth { get; init; } = 12;

    /// <summary>The new units that the miner of a block gets, besides its fees.</summary>
    public ulong Subsidy { get; init; } = 1_000_000;

    /// <summary>
    /// How far a block's time may be ahead of the receiver's clock. A false time then eases the target by 9 %.
    /// </summary>
    [JsonIgnore]
    public long MaxDriftMs => HalfLifeMs / 8;

    /// <summary>
    /// How long to wait for a new transaction to become final. Blocks come at random, so it is thrice the mean.
    /// </summary>
    [JsonIgnore]
    public TimeSpan FinalityTimeout => TimeSpan.FromMilliseconds(3L * (FinalityDepth + 2) * IntervalMs);

    /// <summary>Returns null if every value is valid, otherwise a message that names the invalid value.</summary>
    public string? Validate()
    {
        if (Target.Length != 2 * Hash256.Size || !Target.All(char.IsAsciiHexDigit))
        {
            return "work.target must have 64 hexadecimal digits";
        }

        var target = WorkTarget.ToNumber(Hash256.FromHex(Target));
        if (target.IsZero || target > WorkTarget.Max) return "work.target must be 1 to 2^248";
        if (IntervalMs is < 250 or > 600_000) return "work.intervalMs must be 250 to 600000";
        if (HalfLifeMs < 16 * IntervalMs) return "work.halfLifeMs must be at least 16 times work.intervalMs";
        if (FinalityDepth is 0 or > MaxFinalityDepth) return $"work.finalityDepth must be 1 to {MaxFinalityDepth}";
        return Subsidy > MaxSubsidy ? $"work.subsidy must be 0 to {MaxSubsidy}" : null;
    }

    /// <summary>Writes the form that the genesis hash covers.</summary>
    public void Encode(CanonicalWriter writer) =>
        writer.Hash(Hash256.FromHex(Target)).U32(IntervalMs).U32(HalfLifeMs).U32(FinalityDepth).U64(Subsidy);
}
