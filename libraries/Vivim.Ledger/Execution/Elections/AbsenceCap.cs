using Vivim.Ledger.Execution.Staking;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>Keeps blocking power from keys that are not signing (docs/spec/stake.md).</summary>
/// <param name="signers">The present members that have signed lately. Each list of members must include one.</param>
internal sealed class AbsenceCap(IReadOnlySet<PublicKey> signers)
{
    /// <summary>
    /// Lets no absent key gain on the signers. A newcomer so gets the power 1, which lets it sign, and leaves the set its
    /// tolerance of faults. A member keeps its share, so that proposers gain nothing by leaving its signature out.
    /// </summary>
    public List<Validator> LimitGains(IReadOnlyList<Validator> members, ValidatorSet present)
    {
        var presentPowers = present.List().ToDictionary(validator => validator.Key, validator => validator.Power);
        var signingBefore = present.SumPower(signers.Contains);
        var signing = Sum(members.Where(IsSigning));
        return [.. members.Select(member => IsSigning(member) ? member : member with { Power = Limit(member) })];

        ulong Limit(Validator member)
        {
            var sameShare = (UInt128)presentPowers.GetValueOrDefault(member.Key) * signing / signingBefore;
            return (ulong)UInt128.Clamp(sameShare, 1, member.Power);
        }
    }

    /// <summary>Leaves the absent keys together less than a third of the power, and each at least 1.</summary>
    public List<Validator> KeepBelowThird(IReadOnlyList<Validator> members)
    {
        var signing = Sum(members.Where(IsSigning));
        var absent = Sum(members) - signing;
        var allowed = (signing - 1) / 2;
        if (absent <= allowed) return [.. members];

        var seats = (ulong)members.Count(member => !IsSigning(member));
        if (seats > allowed)
        {
            // No power is below 1, so the signers' powers must grow instead.
            var factor = (2 * seats / signing) + 1;
            return [.. members.Select(member => member with { Power = IsSigning(member) ? member.Power * factor : 1 })];
        }

        return [.. members.Select(member => IsSigning(member) ? member : member with { Power = Shrink(member.Power) })];

        ulong Shrink(ulong power) => 1 + Ratio.Take(power - 1, allowed - seats, absent - seats);
    }

    private static ulong Sum(IEnumerable<Validator> members) => members.Aggregate(0UL, (sum, member) => sum + member.Power);

    private bool IsSigning(Validator member) => signers.Contains(member.Key);
}
