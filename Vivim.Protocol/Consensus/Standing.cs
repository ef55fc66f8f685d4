namespace Vivim.Protocol.Consensus;

/// <summary>The step of a round (arXiv 1807.04938, Algorithm 1).</summary>
public enum Step : byte
{
    /// <summary>The validator waits for the round's proposal.</summary>
    Propose = 1,

    /// <summary>The validator has prevoted, and waits for the prevotes of the others.</summary>
    Prevote = 2,

    /// <summary>The validator has precommitted, and waits for a decision or the next round.</summary>
    Precommit = 3,
}

/// <summary>A block id and the round it was locked or valid in.</summary>
public readonly record struct RoundValue(int Round, Hash256? Value)
{
    /// <summary>The paper's -1 and nil.</summary>
    public static readonly RoundValue None = new(-1, null);
}

/// <summary>
/// A validator's locked value, its valid value, and the votes that justify its state.
/// These votes are the valid value's polka and the votes that opened the current round.
/// </summary>
public sealed record Standing(RoundValue Locked, RoundValue Valid, IReadOnlyList<Vote> Grounds)
{
    /// <summary>The standing at the start of a height.</summary>
    public static readonly Standing Initial = new(RoundValue.None, RoundValue.None, []);
}
