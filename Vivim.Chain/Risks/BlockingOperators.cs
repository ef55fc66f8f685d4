using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Risks;

/// <summary>
/// Finds the operators without whom no quorum remains. The chain knows only validators, so those for which the same
/// peer speaks count as one operator's.
/// </summary>
/// <param name="own">This operator's validators.</param>
/// <param name="speakersOf">The peers that speak for another operator's validator.</param>
internal sealed class BlockingOperators(IReadOnlyList<PublicKey> own, Func<PublicKey, IReadOnlyList<PeerId>> speakersOf)
{
    /// <summary>Names each such operator in a sentence.</summary>
    /// <param name="names">The operators' names, by their peers.</param>
    public IEnumerable<string> Describe(ValidatorSet set, IReadOnlyDictionary<PeerId, string> names)
    {
        var byOwnership = Enumerable.Range(0, set.Count).Select(index => set[index]).ToLookup(one => own.Contains(one.Key));
        if (IsBlocking(byOwnership[true])) yield return Warn("this node's operator", byOwnership[true]);

        var unheard = new List<Validator>();
        foreach (var other in Group(byOwnership[false]))
        {
            if (IsBlocking(other.Validators)) yield return Warn(Name(other, names), other.Validators);
            else if (other.Peers.Count == 0) unheard.AddRange(other.Validators);
        }

        if (IsBlocking(unheard))
        {
            yield return $"this node cannot tell who runs {unheard.Count} validators with {FormatShare(unheard)}, "
                + "so the chain may depend on one of their operators";
        }

        bool IsBlocking(IEnumerable<Validator> validators) => !set.IsQuorum(set.TotalPower - SumPower(validators));

        string FormatShare(IEnumerable<Validator> validators) =>
            $"{(UInt128)SumPower(validators) * 100 / set.TotalPower}% of the power";

        string Warn(string name, IEnumerable<Validator> validators) =>
            $"the chain stops without {name}, who holds {FormatShare(validators)}";
    }

    private static ulong SumPower(IEnumerable<Validator> validators) => validators.Aggregate(0UL, (sum, one) => sum + one.Power);

    private static string Name(Operator other, IReadOnlyDictionary<PeerId, string> names)
    {
        var more = other.Validators.Count > 1 ? $" and {other.Validators.Count - 1} more" : "";
        var keys = $"{Did.OfKey(other.Validators.Min(one => one.Key))}{more}";
        return other.Peers.Select(peer => names.GetValueOrDefault(peer)).FirstOrDefault(name => name is not null) is { } known
            ? $"the operator {known} ({keys})"
            : $"the operator of {keys}";
    }

    private List<Operator> Group(IEnumerable<Validator> validators)
    {
        var operators = new List<Operator>();
        foreach (var validator in validators)
        {
            var merged = new Operator([validator], [.. speakersOf(validator.Key)]);
            foreach (var same in operators.FindAll(known => known.Peers.Overlaps(merged.Peers)))
            {
                merged.Validators.AddRange(same.Validators);
                merged.Peers.UnionWith(same.Peers);
                operators.Remove(same);
            }

            operators.Add(merged);
        }

        return operators;
    }

    private sealed record Operator(List<Validator> Validators, HashSet<PeerId> Peers);
}
