using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.State;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>The validators whose share of the power is held back, because they had not signed. Only lists read it.</summary>
public static class CappedValidators
{
    /// <summary>Reads their keys, in ascending order.</summary>
    public static IReadOnlyList<PublicKey> Read(IStateReader state) => state.ReadKeys(StakeKey.Capped);

    /// <summary>Compares the same members, in the same order, before and after the cap.</summary>
    internal static IEnumerable<PublicKey> Find(IReadOnlyList<Validator> full, IReadOnlyList<Validator> capped)
    {
        var pairs = full.Zip(capped).ToList();
        var haveSignersGrown = pairs.Exists(pair => pair.Second.Power > pair.First.Power);
        return pairs
            .Where(pair => haveSignersGrown ? pair.Second.Power == 1 : pair.Second.Power < pair.First.Power)
            .Select(pair => pair.First.Key);
    }

    internal static void Write(WriteSet state, IEnumerable<PublicKey> keys)
    {
        List<PublicKey> sorted = [.. keys.Order()];
        if (!sorted.SequenceEqual(Read(state))) state.WriteKeys(StakeKey.Capped, sorted);
    }
}
