using Vivim.Ledger.State;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution;

/// <summary>
/// Decides which evidence the next block may carry, using only the parent's state. Evidence expires by slots, so that all nodes reach the
/// same result.
/// </summary>
public static class EvidenceRules
{
    /// <summary>Null when a block on this tip may carry the evidence, else a sentence saying why not.</summary>
    public static string? Problem(Evidence evidence, ChainTip tip, IStateReader parent, ISignatureScheme scheme) =>
        parent.Get(KeyOf(evidence)) is null ? FormProblem(evidence, tip, scheme) : "it has been committed before";

    /// <summary>Checks evidence like <c>Problem</c>, but not whether it was already committed, so the caller needs no state.</summary>
    public static string? FormProblem(Evidence evidence, ChainTip tip, ISignatureScheme scheme)
    {
        var (first, second) = (evidence.First, evidence.Second);
        if (first.Type != second.Type || first.Height != second.Height || first.Round != second.Round
            || first.Validator != second.Validator)
            return "its votes are not of one validator for one step";
        if (first.BlockId == second.BlockId) return "its votes are for the same block";
        var next = tip.Height + 1;
        if (first.Height > next) return $"its votes are for height {first.Height}, the next is {next}";
        if (tip.System.GetOldestEvidence(next) is var oldest && first.Height < oldest)
            return $"its votes are for height {first.Height}, more than {next - oldest} heights ago";
        if (tip.System.Schedule.At(first.Height) is not { } validators)
            return $"the validators of height {first.Height} are no longer known";
        if (validators.IndexOf(first.Validator) < 0)
            return $"{Did.OfKey(first.Validator)} was not a validator of height {first.Height}";
        return first.SignatureVerifies(tip.ChainId, scheme) && second.SignatureVerifies(tip.ChainId, scheme)
            ? null
            : "a vote's signature does not verify";
    }

    /// <summary>
    /// Selects the evidence that a block may carry, in the required order and up to the block's limit. It keeps one piece per validator and
    /// step.
    /// </summary>
    public static IReadOnlyList<Evidence> Select(
        IEnumerable<Evidence> offered, ChainTip tip, IStateReader parent, ISignatureScheme scheme) =>
        [.. offered.Where(evidence => Problem(evidence, tip, parent, scheme) is null).DistinctBy(KeyOf, KeyComparer.Instance)
            .OrderBy(KeyOf, KeyComparer.Instance).Take(Block.MaxEvidence)];

    /// <summary>Checks all evidence of a block: ascending by state key, so that none is there twice and there is one order.</summary>
    /// <exception cref="InvalidBlockException">The block may not carry it.</exception>
    internal static void Check(IReadOnlyList<Evidence> evidence, ChainTip tip, IStateReader parent, ISignatureScheme scheme)
    {
        if (evidence.Count > Block.MaxEvidence)
            throw new InvalidBlockException($"it has {evidence.Count} pieces of evidence, at most {Block.MaxEvidence} are allowed");
        for (var i = 0; i < evidence.Count; i++)
        {
            if (i > 0 && KeyComparer.Instance.Compare(KeyOf(evidence[i - 1]), KeyOf(evidence[i])) >= 0)
                throw new InvalidBlockException($"evidence {i} is not in order, or there twice");
            if (Problem(evidence[i], tip, parent, scheme) is { } problem)
                throw new InvalidBlockException($"evidence {i} may not be included: {problem}");
        }
    }

    private static byte[] KeyOf(Evidence evidence) => StateKey.Evidence(evidence.First);
}
