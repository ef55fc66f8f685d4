using Vivim.Ledger.Execution.Staking;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>Makes the set of two heights later from those whom a policy has elected.</summary>
internal static class Seating
{
    /// <summary>An absent member with less than one in so many of the power is of no use as a substitute.</summary>
    private const ulong NegligibleShare = 100;

    public static int CountNeeded(BlockEffects block) => Math.Min(Punishment.MinActive, block.Scheduled.Count);

    /// <summary>Seats the elected whether they sign or not. Present members fill the missing seats.</summary>
    public static void Seat(IReadOnlyList<Validator> elected, BlockEffects block) =>
        Schedule([.. elected, .. ListSubstitutes(elected, block).Take(CountNeeded(block) - elected.Count)], block);

    /// <summary>Seats the elected so that those who sign can decide blocks without the others.</summary>
    /// <param name="signers">The present members that have signed lately.</param>
    public static void Seat(IReadOnlyList<Validator> elected, IReadOnlySet<PublicKey> signers, BlockEffects block)
    {
        if (signers.Count == 0) return;
        var present = block.Scheduled;
        var substitutes = ListSubstitutes(elected, block).ToLookup(IsSigning);
        var missingSigners = Math.Min(Punishment.MinActive, signers.Count) - elected.Count(IsSigning);
        List<Validator> members = [.. substitutes[true].Take(missingSigners), .. elected];
        members.AddRange(substitutes[false].Where(HasWeight).Take(CountNeeded(block) - members.Count));
        members = [.. members.OrderByDescending(IsSigning).Take(ValidatorSet.MaxValidators)];

        var cap = new AbsenceCap(signers);
        var capped = cap.KeepBelowThird(cap.LimitGains(members, present));
        CappedValidators.Write(block.State, CappedValidators.Find(members, capped));
        Schedule(capped, block);

        bool IsSigning(Validator member) => signers.Contains(member.Key);

        bool HasWeight(Validator member) =>
            present[present.IndexOf(member.Key)].Power > present.TotalPower / NegligibleShare;
    }

    /// <summary>Caps the absent again if the block has changed the set between elections, as a jailing does.</summary>
    public static void CapAfterChange(IReadOnlySet<PublicKey> signers, BlockEffects block)
    {
        if (signers.Count == 0 || block.Scheduled.Hash == block.NextAuthorities.Hash) return;
        List<Validator> members = [.. block.Scheduled.List()];
        var capped = new AbsenceCap(signers).KeepBelowThird(members);
        var stillCapped = CappedValidators.Read(block.State).Intersect(members.Select(member => member.Key));
        CappedValidators.Write(block.State, stillCapped.Union(CappedValidators.Find(members, capped)));
        Schedule(capped, block);
    }

    /// <summary>
    /// Lists the other present members, best first, with the power of what is still bonded. If they kept their power, they
    /// could withdraw the stake behind it, and vote with nothing to lose.
    /// </summary>
    private static IEnumerable<Validator> ListSubstitutes(IReadOnlyList<Validator> elected, BlockEffects block) =>
        block.Scheduled.List()
            .ExceptBy(elected.Select(validator => validator.Key), validator => validator.Key)
            .Select(validator => validator with { Power = GetSubstitutePower(validator.Key, block) })
            .OrderBy(validator => block.State.IsTombstoned(validator.Key))
            .ThenBy(validator => block.State.IsPunished(validator.Key))
            .ThenByDescending(validator => validator.Power);

    private static void Schedule(IReadOnlyList<Validator> members, BlockEffects block)
    {
        var set = new ValidatorSet(members);
        if (set.Hash == block.Scheduled.Hash) return;

        block.Schedule(set);
        var strongest = Did.OfKey(set.List().OrderByDescending(validator => validator.Power).First().Key);
        var detail = new EventDetail(set.Hash, (ulong)set.Count, block.Height + 2);
        block.Emit(LedgerEventType.ValidatorsElected, strongest, strongest, default, detail);
    }

    private static ulong GetSubstitutePower(PublicKey key, BlockEffects block)
    {
        var bonded = block.State.IsPunished(key) ? 0 : Candidate.Read(block.State, key)?.Pool.Tokens ?? 0;
        return Math.Max(1, bonded / block.AllParameters.Governance.PowerUnit);
    }
}
