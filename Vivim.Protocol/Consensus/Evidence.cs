using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Consensus;

/// <summary>
/// Proof of equivocation: two different votes by one validator for the same height, round and step. The votes are ordered by block id, nil
/// first, so that a pair has only one encoding. The chain, not this type, judges whether the votes prove anything.
/// </summary>
public sealed record Evidence
{
    /// <summary>The minimum size of the encoding in bytes.</summary>
    public const int MinSize = 2 * (1 + 8 + 4 + 1 + 32 + 64);

    /// <summary>Takes the two votes in any order.</summary>
    public Evidence(Vote one, Vote other) => (First, Second) = InOrder(one, other) ? (one, other) : (other, one);

    /// <summary>The vote for nil, or else for the lower block id.</summary>
    public Vote First { get; }

    /// <summary>The vote for the higher block id.</summary>
    public Vote Second { get; }

    /// <summary>SHA-256 of the encoding. Events caused by this evidence carry it in place of a transaction id.</summary>
    public Hash256 Id
    {
        get
        {
            var writer = new CanonicalWriter(2 * MinSize);
            Encode(writer);
            return Hash256.Of(writer.Written);
        }
    }

    /// <summary>Writes both votes, <see cref="First"/> first.</summary>
    public void Encode(CanonicalWriter writer)
    {
        First.Encode(writer);
        Second.Encode(writer);
    }

    /// <summary>Reads two votes without checking their signatures.</summary>
    /// <exception cref="MalformedException">The input is truncated, does not hold two votes, or has them in the wrong order.</exception>
    public static Evidence Decode(ref CanonicalReader reader)
    {
        var (first, second) = (Vote.Decode(ref reader), Vote.Decode(ref reader));
        return InOrder(first, second)
            ? new Evidence(first, second)
            : throw new MalformedException("the votes of evidence are not in the order of their block ids");
    }

    private static bool InOrder(Vote first, Vote second) => first.BlockId is not { } id || (second.BlockId is { } other && id <= other);
}
