namespace Vivim.Mls;

/// <summary>Bounds the memory and the work that input can ask for.</summary>
internal static class Limits
{
    public const int MaxMembers = 1_000;

    /// <summary>A tree grows only when it is full, so this is the power of two above <see cref="MaxMembers"/>.</summary>
    public const int MaxLeaves = 1_024;

    public const int MaxNodes = (2 * MaxLeaves) - 1;

    /// <summary>The length of a direct path in a tree of <see cref="MaxLeaves"/> leaves.</summary>
    public const int MaxPathLength = 10;

    /// <summary>Proposals in one commit or one epoch: enough to replace every member.</summary>
    public const int MaxProposals = 2 * MaxMembers;

    /// <summary>Items in a list of extensions or of capabilities.</summary>
    public const int MaxCodePoints = 256;

    /// <summary>The generations that one message may skip.</summary>
    public const uint MaxGenerationGap = 10_000;
}
