namespace Vivim.Protocol.Proofs.Ics23;

/// <summary>The path from one key and value to the root, bottom to top (cosmos/ics23, ExistenceProof).</summary>
/// <param name="Leaf">Null when the proof came without one; such a proof is refused.</param>
public sealed record ExistenceProof(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, LeafOp? Leaf, IReadOnlyList<InnerOp> Path)
{
    /// <summary>
    /// Calculates the root that the path leads to. The result is meaningless until <see cref="CheckAgainst"/> has passed.
    /// </summary>
    /// <exception cref="ProofException">A step cannot be calculated.</exception>
    public byte[] CalculateRoot() => Path.Aggregate(RequiredLeaf().Apply(Key.Span, Value.Span), (child, step) => step.Apply(child));

    /// <summary>Checks that every step has the form the spec allows.</summary>
    /// <exception cref="ProofException">A step does not match the spec.</exception>
    public void CheckAgainst(ProofSpec spec)
    {
        RequiredLeaf().CheckAgainst(spec.LeafSpec);
        if (Path.Count < spec.MinDepth) throw new ProofException($"the path has {Path.Count} steps, fewer than {spec.MinDepth}");
        var maxDepth = spec.MaxDepth == 0 ? ProofSpec.DefaultMaxDepth : spec.MaxDepth;
        if (Path.Count > maxDepth) throw new ProofException($"the path has {Path.Count} steps, more than {maxDepth}");
        foreach (var step in Path) step.CheckAgainst(spec);
    }

    private LeafOp RequiredLeaf() => Leaf ?? throw new ProofException("the proof has no leaf operation");
}

/// <summary>
/// Proves a key absent by the two adjacent leaves around its position, or by the first or last leaf (cosmos/ics23, NonExistenceProof).
/// </summary>
public sealed record NonExistenceProof(ExistenceProof? Left, ExistenceProof? Right);
