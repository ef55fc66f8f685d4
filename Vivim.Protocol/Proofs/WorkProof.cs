using Vivim.Protocol.Blocks;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Mining;

namespace Vivim.Protocol.Proofs;

/// <summary>The headers that show a mined header to be final (docs/spec/work.md#proofs).</summary>
/// <param name="Base">The parent of the first header, as the file claims it.</param>
/// <param name="Ancestors">The headers between the base and the proof's own.</param>
/// <param name="Successors">The headers on top of the proof's own, as many as the finality depth.</param>
public sealed record WorkProof(Checkpoint Base, IReadOnlyList<BlockHeader> Ancestors, IReadOnlyList<BlockHeader> Successors)
{
    /// <summary>Checks the work from the base to the last successor.</summary>
    /// <param name="trusted">The base, an ancestor, or the header itself.</param>
    /// <returns>The header's checkpoint.</returns>
    /// <exception cref="ProofException">A header is invalid, or the headers do not pass the trusted checkpoint.</exception>
    internal Checkpoint Verify(BlockHeader header, WorkRules rules, Checkpoint trusted)
    {
        if (Successors.Count != rules.Depth)
        {
            throw new ProofException($"the header has {Successors.Count} blocks on top, and is final with {rules.Depth}");
        }

        if (trusted.Height < Base.Height || trusted.Height > header.Height)
        {
            throw new ProofException(
                $"it needs a checkpoint of a height from {Base.Height} to {header.Height}, not {trusted.Height}");
        }

        var reached = Base;
        var isLinked = reached == trusted;
        foreach (var next in Ancestors.Append(header))
        {
            reached = Extend(rules, reached, next);
            isLinked |= reached == trusted;
        }

        if (!isLinked) throw new ProofException($"its headers do not pass the checkpoint of height {trusted.Height}");
        _ = Successors.Aggregate(reached, (parent, next) => Extend(rules, parent, next));
        return reached;
    }

    internal void Encode(CanonicalWriter writer)
    {
        Base.Encode(writer);
        BlockHeader.EncodeList(Ancestors, writer);
        BlockHeader.EncodeList(Successors, writer);
    }

    internal static WorkProof Decode(ref CanonicalReader reader) => new(
        Checkpoint.Decode(ref reader),
        BlockHeader.DecodeList(ref reader, int.MaxValue),
        BlockHeader.DecodeList(ref reader, (int)WorkParameters.MaxFinalityDepth));

    private static Checkpoint Extend(WorkRules rules, Checkpoint parent, BlockHeader header) =>
        rules.TryExtend(parent, header, out var next, out var problem) ? next : throw new ProofException(problem);
}
