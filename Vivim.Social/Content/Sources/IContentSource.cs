using Vivim.Protocol.Content;
using Vivim.Storage.Content;

namespace Vivim.Social.Content.Sources;

/// <summary>What one node says it holds.</summary>
/// <param name="SpareBytes">The room that it has for more content.</param>
/// <param name="Holdings">One entry for each file that it was asked about, in order.</param>
internal sealed record Inventory(long SpareBytes, IReadOnlyList<Holding> Holdings);

/// <summary>A file's tree as a node claims it. <see cref="FileTree.Verify"/> checks the claim.</summary>
internal sealed record ClaimedTree(long Size, IReadOnlyList<byte[]> Nodes);

/// <summary>Sends the leaves of files. Nobody trusts its bytes. Null means that it lacks them, or is silent.</summary>
internal interface ILeafSource
{
    /// <summary>The node's name, for blame.</summary>
    string Name { get; }

    /// <returns>The number of bytes that the node sent. Those beyond the buffer are dropped.</returns>
    Task<int?> Leaf(Cid file, int leaf, Memory<byte> into, CancellationToken cancellation);

    /// <summary>Tells the node that a leaf was wrong, so that it checks its copy.</summary>
    Task Blame(Cid file, int leaf, CancellationToken cancellation);
}

/// <summary>A member of the cluster that may hold files: this node or another. Only members count as replicas.</summary>
internal interface IContentSource : ILeafSource
{
    /// <param name="keep">Whether to restart the grace period of these files.</param>
    Task<Inventory?> Inventory(IReadOnlyList<Cid> files, bool keep, CancellationToken cancellation);

    /// <exception cref="Protocol.Encoding.MalformedException">The answer cannot be read.</exception>
    Task<ClaimedTree?> Tree(Cid file, CancellationToken cancellation);
}
