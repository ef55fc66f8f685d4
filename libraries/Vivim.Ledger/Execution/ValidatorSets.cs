using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;

namespace Vivim.Ledger.Execution;

/// <summary>Walks a set of validators.</summary>
public static class ValidatorSets
{
    /// <summary>Lists the validators in the order of their keys.</summary>
    public static IEnumerable<Validator> List(this ValidatorSet set) => Enumerable.Range(0, set.Count).Select(i => set[i]);

    /// <summary>Adds up the power of the validators that meet a condition.</summary>
    public static ulong SumPower(this ValidatorSet set, Func<PublicKey, bool> counts) =>
        set.List().Where(validator => counts(validator.Key)).Aggregate(0UL, (sum, validator) => sum + validator.Power);
}
