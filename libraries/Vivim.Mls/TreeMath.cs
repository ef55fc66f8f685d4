namespace Vivim.Mls;

/// <summary>
/// Navigates a perfect binary tree that is stored in order in an array (RFC 9420 appendix C). Leaves have the even
/// node indices, and a node's level is the number of ones in which its index ends.
/// </summary>
internal static class TreeMath
{
    public static int NodeCount(int leafCount) => (2 * leafCount) - 1;

    public static int Root(int leafCount) => leafCount - 1;

    public static int NodeOf(int leaf) => 2 * leaf;

    public static int LeafOf(int node) => node / 2;

    public static bool IsLeaf(int node) => int.IsEvenInteger(node);

    public static int Left(int parent) => parent - (Width(parent) / 2);

    public static int Right(int parent) => parent + (Width(parent) / 2);

    public static int Parent(int node) => IsLeftChild(node) ? node + Width(node) : node - Width(node);

    public static int Sibling(int node) => node ^ (2 * Width(node));

    /// <summary>Whether a leaf is in the subtree of a node.</summary>
    public static bool Covers(int node, int leaf) => Math.Abs((2L * leaf) - node) < Width(node);

    /// <summary>The ancestors of a leaf, from its parent to the root.</summary>
    public static IEnumerable<int> DirectPath(int leaf, int leafCount)
    {
        var node = NodeOf(leaf);
        while (node != Root(leafCount))
        {
            node = Parent(node);
            yield return node;
        }
    }

    /// <summary>The number of leaves in a node's subtree.</summary>
    private static int Width(int node) => 1 << int.TrailingZeroCount(~node);

    private static bool IsLeftChild(int node) => (node & (2 * Width(node))) == 0;
}
