using Vivim.Protocol;

namespace Vivim.Ledger.State;

/// <summary>
/// A leaf of the state tree and the sibling hashes on its path to the root, bottom to top. The placeholder stands for a missing sibling.
/// </summary>
public sealed record TreePath(Hash256 KeyHash, IReadOnlyList<Hash256> Siblings);

/// <summary>The version is older than what the tree still keeps.</summary>
public sealed class ProofPrunedException(ulong version, ulong oldest)
    : Exception($"the state at {version} is pruned; the oldest kept is {oldest}")
{
    public ulong Version => version;

    public ulong Oldest => oldest;
}
