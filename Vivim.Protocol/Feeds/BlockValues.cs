namespace Vivim.Protocol.Feeds;

/// <summary>The values of a preference of the kind BLOCK (docs/spec/social.md#blocks).</summary>
public static class BlockValues
{
    /// <summary>The block changes only what its own person sees and receives, so nobody can tell.</summary>
    public const string Quiet = "on";

    /// <summary>It also changes followers and threads for all readers at the operator. Others can infer it.</summary>
    public const string Confirmed = "confirmed";
}
