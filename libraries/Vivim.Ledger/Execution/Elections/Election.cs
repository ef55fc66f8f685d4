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
    private const ulong MinSwitchNotice = 2;

    /// <summary>Runs a proposal's switch. A later one replaces it while it is pending.</summary>
    public static ReceiptCode Plan(GovernanceAction.SwitchVotingPower change, ulong proposalId, BlockEffects block)
    {
        if (block.Miner is not null) return ReceiptCode.ChangeImpossible;
        var record = PolicyRecord.Read(block.State);
        if (change.Policy == record.Current && record.Next is null) return ReceiptCode.ChangeImpossible;
        if (!HasEnough(change.Policy, block)) return ReceiptCode.TooFewCandidates;
        var height = Math.Max(change.Height, GetEarliestSwitch(block));
        var next = change.Policy == record.Current ? null : new PolicySwitch(proposalId, change.Policy, height);
        (record with { Next = next }).Write(block.State);
        return ReceiptCode.Ok;
    }

    /// <summary>Does what is due at the end of a block, on a chain with tokens.</summary>
    public static void Finish(BlockEffects block)
    {
        // The validators of a mined chain sign no blocks, so none counts as absent.
        if (block.Policy != VotingPower.Authority && block.Miner is null) Participation.Count(block);
        var signers = TrackSigners(block);
        if (!block.ClosesSlot || block.Slot != block.AllParameters.Governance.GetLastSlot(block.Epoch))
        {
            if (signers is not null && block.Policy != VotingPower.Authority) Seating.CapAfterChange(signers, block);
            return;
        }

        if (block.Policy == VotingPower.Stake)
        {
            Issuance.Pay(block);
            JailAbsent(block);
        }

        Participation.CloseSamples(block.State, keepsConduct: block.Policy == VotingPower.Reputation);
        Slashing.ForfeitDue(block);
        var policy = Switch(block);
        var staysWithAuthority = policy == VotingPower.Authority && block.Policy == VotingPower.Authority;
        if (signers is null || staysWithAuthority) Seating.Seat(Elect(policy, block), block);
        else Seating.Seat(Elect(policy, block, signers), signers, block);
    }

    /// <summary>
    /// Under authority, signers are recorded only once a switch is pending. An election right after that would go by too
    /// few certificates, and cap validators that run.
    /// </summary>
    /// <returns>0 if the next election may switch.</returns>
    private static ulong GetEarliestSwitch(BlockEffects block)
    {
        if (!block.Rules.CapsAbsentKeys || block.Policy != VotingPower.Authority) return 0;
        var isTooSoon = block.Slot + MinSwitchNotice > block.AllParameters.Governance.GetLastSlot(block.Epoch);
        return isTooSoon ? block.Height + MinSwitchNotice + 2 : 0;
    }

    /// <returns>The members that have signed lately, or null if no election depends on that.</returns>
    private static HashSet<PublicKey>? TrackSigners(BlockEffects block)
    {
        if (!block.Rules.CapsAbsentKeys || block.Miner is not null) return null;
        if (block.Policy != VotingPower.Authority) return RecentSigners.Record(block);

        // No election will lift a cap now: the authorities decide the powers.
        CappedValidators.Write(block.State, []);
        if (PolicyRecord.Read(block.State).Next is not null) return RecentSigners.Record(block);
        RecentSigners.Forget(block);
        return null;
    }

    private static IReadOnlyList<Validator> Elect(
        VotingPower kind, BlockEffects block, IReadOnlySet<PublicKey>? signers = null)
    {
        IVotingPowerPolicy policy = kind switch
        {
            VotingPower.Stake => new StakePolicy(signers),
            VotingPower.Reputation => new ReputationPolicy(),
            _ => new AuthorityPolicy(),
        };
        return policy.Elect(block.State, block.Scheduled, block.AllParameters.Governance);
    }

    private static bool HasEnough(VotingPower policy, BlockEffects block) =>
        Elect(policy, block).Count >= Seating.CountNeeded(block);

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
}
