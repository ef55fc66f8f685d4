using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.Execution.Staking;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using VotingPower = Vivim.Protocol.V1.VotingPower;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>
/// Ends epochs: pays, scores and elects. The cost grows with the candidates, and not with their delegations.
/// Where nothing changes, nothing is written.
/// </summary>
internal static class Election
{
    /// <summary>Runs a proposal's switch. A later one replaces it while it is pending.</summary>
    public static ReceiptCode Plan(GovernanceAction.SwitchVotingPower change, ulong proposalId, BlockEffects block)
    {
        if (block.Miner is not null) return ReceiptCode.ChangeImpossible;
        var record = PolicyRecord.Read(block.State);
        if (change.Policy == record.Current && record.Next is null) return ReceiptCode.ChangeImpossible;
        if (!HasEnough(change.Policy, block)) return ReceiptCode.TooFewCandidates;
        var next = change.Policy == record.Current ? null : new PolicySwitch(proposalId, change.Policy, change.Height);
        (record with { Next = next }).Write(block.State);
        return ReceiptCode.Ok;
    }

    /// <summary>Does what is due at the end of a block, on a chain with tokens.</summary>
    public static void Finish(BlockEffects block)
    {
        // The validators of a mined chain sign no blocks, so none counts as absent.
        if (block.Policy != VotingPower.Authority && block.Miner is null) Participation.Count(block);
        if (block.Height != block.AllParameters.Governance.GetLastHeight(block.Epoch)) return;

        if (block.Policy == VotingPower.Stake)
        {
            Issuance.Pay(block);
            JailAbsent(block);
        }

        Participation.CloseSamples(block.State, keepsConduct: block.Policy == VotingPower.Reputation);
        Slashing.ForfeitDue(block);
        Seat(Elect(Switch(block), block), block);
    }

    private static IReadOnlyList<Validator> Elect(VotingPower kind, BlockEffects block)
    {
        IVotingPowerPolicy policy = kind switch
        {
            VotingPower.Stake => new StakePolicy(),
            VotingPower.Reputation => new ReputationPolicy(),
            _ => new AuthorityPolicy(),
        };
        return policy.Elect(block.State, block.Scheduled, block.AllParameters.Governance);
    }

    private static int CountNeeded(BlockEffects block) => Math.Min(Punishment.MinActive, block.Scheduled.Count);

    private static bool HasEnough(VotingPower policy, BlockEffects block) =>
        Elect(policy, block).Count >= CountNeeded(block);

    /// <summary>Jails no more than leaves four eligible candidates.</summary>
    private static void JailAbsent(BlockEffects block)
    {
        var parameters = block.AllParameters.Governance;
        var records = Participation.Read(block.State);
        var eligible = CandidateIndex.ListEligible(block.State, parameters).ToList();
        var absent = eligible.Where(candidate => IsAbsent(records.GetValueOrDefault(candidate.Key)));
        foreach (var candidate in absent.Take(eligible.Count - Punishment.MinActive))
        {
            Jail.Enter(candidate.Key, default, block);
        }

        bool IsAbsent(Participation record) =>
            record.HasSample
                && record.Signed * GovernanceParameters.Million < record.Counted * parameters.MinParticipationPpm;
    }

    /// <returns>The policy of this election.</returns>
    private static VotingPower Switch(BlockEffects block)
    {
        var record = PolicyRecord.Read(block.State);
        var firstHeight = block.Height + 2;
        if (record.Next is not { } next || next.Height > firstHeight) return record.Current;

        var proposal = ProposalRecord.Require(block.State, next.ProposalId);
        if (!HasEnough(next.Policy, block))
        {
            (record with { Next = null }).Write(block.State);
            block.Emit(LedgerEventType.SwitchDropped, proposal, (ulong)next.Policy, 0);
            return record.Current;
        }

        new PolicyRecord(next.Policy, firstHeight).Write(block.State);
        block.State.Set(StakeKey.Participation, null);
        block.Emit(LedgerEventType.VotingPowerSwitched, proposal, (ulong)next.Policy, firstHeight);
        return next.Policy;
    }

    /// <summary>
    /// Present members fill the missing seats, with the power of what is still bonded. If they kept their power, they
    /// could withdraw the stake behind it, and vote with nothing to lose.
    /// </summary>
    private static void Seat(IReadOnlyList<Validator> elected, BlockEffects block)
    {
        var substitutes = block.Scheduled.List()
            .ExceptBy(elected.Select(validator => validator.Key), validator => validator.Key)
            .Select(validator => validator with { Power = GetSubstitutePower(validator.Key, block) })
            .OrderBy(validator => block.State.IsTombstoned(validator.Key))
            .ThenBy(validator => block.State.IsPunished(validator.Key))
            .ThenByDescending(validator => validator.Power)
            .Take(CountNeeded(block) - elected.Count);
        var set = new ValidatorSet(elected.Concat(substitutes));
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
