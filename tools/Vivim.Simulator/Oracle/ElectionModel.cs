using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using VotingPower = Vivim.Protocol.V1.VotingPower;

namespace Vivim.Simulator.Oracle;

/// <summary>
/// Derives each validator set a second time, by docs/spec/stake.md: from evidence, proposals and elections. The oracle
/// then holds every header and certificate to it.
/// </summary>
internal sealed class ElectionModel
{
    private const int MinMembers = 4;

    private readonly TokenAccounts accounts;
    private readonly List<string> outcomes;
    private readonly AbsenceModel absence;
    private readonly HashSet<PublicKey> credited = [];
    private readonly Dictionary<PublicKey, List<bool>> samples = [];
    private readonly Dictionary<PublicKey, ulong> conducts = [];
    private List<Member> scheduled;
    private VotingPower policy;
    private bool hasEjected;
    private ulong countedSlot;
    private bool hasHadElections;
    private List<PublicKey> certified = [];
    private GovernanceAction.SwitchVotingPower? pending;

    public ElectionModel(GenesisFile genesis, TokenAccounts accounts, List<string> outcomes)
    {
        this.accounts = accounts;
        this.outcomes = outcomes;
        Stake = new StakeModel(accounts, outcomes);
        scheduled =
            [.. genesis.Validators.Select(validator => new Member(Did.Parse(validator.Key).Key, validator.Power))];
        absence = new AbsenceModel(scheduled.Select(member => member.Key).ToHashSet(), outcomes);
        policy = genesis.VotingPower switch
        {
            GenesisFile.ProofOfStake => VotingPower.Stake,
            GenesisFile.Reputation => VotingPower.Reputation,
            _ => VotingPower.Authority,
        };
        if (policy != VotingPower.Stake || genesis.Tokens is not { } tokens) return;
        var step = tokens.Parameters.MinSelfStake;
        var most = Math.Min(accounts.Supply / 10, tokens.Treasury / 2);
        var stake = step;
        while ((stake + step) * Power.Of(scheduled) <= most) stake += step;
        foreach (var (key, power) in scheduled)
        {
            Stake.Register(key, key, TokenAccounts.Treasury, power * stake, commissionPpm: 0);
        }
    }

    public StakeModel Stake { get; }

    /// <summary>Whether a validator with a node has been jailed for missing blocks.</summary>
    public bool HasJailedAbsent { get; private set; }

    /// <summary>The members of two heights after the last block.</summary>
    public IReadOnlyList<Member> Scheduled => scheduled;

    public void Punish(Block source, ModelBlock block)
    {
        foreach (var key in source.Evidence.Select(evidence => evidence.First.Validator))
        {
            Stake.Punish(key, block);
            samples.Remove(key);
            conducts.Remove(key);
            if (IsMember(key) ? TryEject(key) : !Stake.IsJailed(key)) Stake.Jail(key, block);
        }
    }

    /// <summary>Returns how an action would end when it is proposed, or null if it is none of stake.</summary>
    public ReceiptCode? Rehearse(GovernanceAction action, ModelBlock block) => action switch
    {
        GovernanceAction.AppealSlash appeal =>
            block.TimeMs < FindEscrow(appeal)?.EndMs ? ReceiptCode.Ok : ReceiptCode.SlashUnknown,
        GovernanceAction.Slash slash => Validate(slash, block.Slot, block),
        GovernanceAction.SwitchVotingPower change => Validate(change, block),
        _ => null,
    };

    /// <returns>False if the proposal's action fails.</returns>
    public bool Run(ModelProposal proposal, ModelBlock block)
    {
        switch (proposal.Content.Action)
        {
            case GovernanceAction.SwitchVotingPower change when Validate(change, block) == ReceiptCode.Ok:
                var isTooSoon = policy == VotingPower.Authority && block.Slot + 2 > (block.Epoch + 1) * block.EpochHeights;
                var earliest = isTooSoon ? block.Height + 4 : 0;
                pending = change.Policy == policy ? null : change with { Height = Math.Max(change.Height, earliest) };
                return true;
            case GovernanceAction.Slash(var key, var ppm) slash
                when Validate(slash, proposal.Slot, block) == ReceiptCode.Ok:
                var losses = Stake.ListLosses(key, ppm, proposal.Slot, block);
                Stake.Hold(new ModelEscrow(key, proposal.Id, block.TimeMs + proposal.GraceMs, losses));
                Stake.Jail(key, block);
                TryEject(key);
                return true;
            case GovernanceAction.AppealSlash appeal when FindEscrow(appeal) is { } escrow:
                Stake.Settle(escrow, isRefunded: true);
                return true;
            default:
                return false;
        }
    }

    /// <summary>Does what is due at the end of a block.</summary>
    /// <param name="membersAt">The members of the heights up to the block's.</param>
    /// <param name="appealed">The proposals that an open appeal names.</param>
    public void Finish(
        Block source, ModelBlock block, Func<ulong, IReadOnlyList<Member>> membersAt, IReadOnlySet<ulong> appealed)
    {
        if (policy != VotingPower.Authority && source is { Transactions.Count: > 0, ParentCertificate: { } certificate })
        {
            var signers = certificate.Signatures.Select(signature => (int)signature.ValidatorIndex);
            Count([.. signers], membersAt(block.Height - 1), block.Slot);
        }

        if (policy == VotingPower.Authority && pending is null) absence.Forget();
        else absence.Record(certified, scheduled, block);
        if (block.ClosesSlot && block.Slot % block.EpochHeights == 0)
        {
            EndEpoch(block, membersAt(block.Height), appealed);
        }
        else if (policy != VotingPower.Authority && hasEjected)
        {
            scheduled = absence.KeepBelowThird(scheduled);
        }

        hasEjected = false;
        absence.RequireQuorumOfNodes(scheduled, block.Height);
    }

    /// <summary>Notes who has signed a block's parent. Call it before anything else of that block.</summary>
    public void Begin(Block source, IReadOnlyList<Member> parentMembers)
    {
        hasHadElections |= policy != VotingPower.Authority;
        var keys = parentMembers.Select(member => member.Key).Order().ToList();
        certified = [.. source.ParentCertificate?.Signatures.Select(signature => keys[signature.ValidatorIndex]) ?? []];
    }

    private void EndEpoch(ModelBlock block, IReadOnlyList<Member> members, IReadOnlySet<ulong> appealed)
    {
        if (policy == VotingPower.Stake)
        {
            Issue(members, block);
            JailAbsent(block);
        }

        CloseSamples();
        var due = Stake.Escrows.Where(escrow => block.TimeMs >= escrow.EndMs && !appealed.Contains(escrow.ProposalId));
        foreach (var escrow in due.ToList()) Stake.Settle(escrow, isRefunded: false);
        var wasAuthority = policy == VotingPower.Authority;
        Switch(block);
        if ((wasAuthority && policy == VotingPower.Authority) || !absence.HasSigners) return;
        Seat(Elect(policy, block), block.Parameters["powerUnit"]);
    }

    private bool IsMember(PublicKey key) => scheduled.Exists(member => member.Key == key);

    private bool IsPunished(PublicKey key) => Stake.IsJailed(key) || Stake.IsTombstoned(key);

    private bool TryEject(PublicKey key)
    {
        var signers = scheduled.Where(member => absence.IsSigning(member) || certified.Contains(member.Key));
        if (policy != VotingPower.Authority && certified.Count > 0 && signers.All(member => member.Key == key)) return false;

        var others = scheduled.FindAll(member => member.Key != key);
        var proven = Power.Of(others.Where(member => certified.Contains(member.Key)));
        if (policy == VotingPower.Authority && hasHadElections && !Power.IsMoreThanTwoThirds(proven, Power.Of(others))) return false;
        if (scheduled.Count <= MinMembers || scheduled.RemoveAll(member => member.Key == key) == 0) return false;
        hasEjected = true;
        return true;
    }

    private ModelEscrow? FindEscrow(GovernanceAction.AppealSlash appeal) =>
        Stake.Escrows.FirstOrDefault(escrow => escrow.ProposalId == appeal.ProposalId);

    private ReceiptCode Validate(GovernanceAction.Slash slash, ulong sinceSlot, ModelBlock block)
    {
        var key = slash.Validator;
        if (Stake.FindEscrow(key) is { Parts.Count: > 0 }) return ReceiptCode.SlashPending;
        var isKnown = IsMember(key) || Stake.FindPool(key) is not null
            || Stake.ListLosses(key, slash.Ppm, sinceSlot, block).Count > 0;
        return isKnown ? ReceiptCode.Ok : ReceiptCode.CandidateUnknown;
    }

    private ReceiptCode Validate(GovernanceAction.SwitchVotingPower change, ModelBlock block)
    {
        if (change.Policy == policy && pending is null) return ReceiptCode.ChangeImpossible;
        return HasEnough(change.Policy, block) ? ReceiptCode.Ok : ReceiptCode.TooFewCandidates;
    }

    private bool HasEnough(VotingPower kind, ModelBlock block) =>
        Elect(kind, block).Count >= Math.Min(MinMembers, scheduled.Count);

    private void Count(HashSet<int> signers, IReadOnlyList<Member> members, ulong slot)
    {
        var isNewSlot = slot != countedSlot;
        if (isNewSlot) credited.Clear();
        countedSlot = slot;
        var keys = members.Select(member => member.Key).Order().ToList();
        var newSigners = signers.Select(index => keys[index]).Where(credited.Add).ToHashSet();
        if (!isNewSlot && newSigners.Count == 0) return;

        foreach (var gone in samples.Keys.Union(conducts.Keys).Where(key => !IsMember(key)).ToList())
        {
            samples.Remove(gone);
            conducts.Remove(gone);
        }

        foreach (var key in keys.Where(IsMember))
        {
            samples.TryAdd(key, []);
            var sample = samples[key];
            if (isNewSlot) sample.Add(false);
            if (newSigners.Contains(key) && sample.LastIndexOf(false) is >= 0 and var missed) sample[missed] = true;
        }
    }

    /// <summary>
    /// Scales a number by the share of the blocks that a validator has signed, or returns null without a sample.
    /// </summary>
    private ulong? Scale(ulong full, PublicKey key) => samples.GetValueOrDefault(key) is { Count: >= 20 } sample
        ? ModelPool.Multiply(full, (ulong)sample.Count(hasSigned => hasSigned), (ulong)sample.Count)
        : null;

    private void Issue(IReadOnlyList<Member> members, ModelBlock block)
    {
        var issued = ModelPool.Multiply(accounts.Supply, block.Parameters["issuancePpb"], 1_000_000_000);
        accounts.Issue(issued);
        var rewards = issued - ModelPool.Multiply(issued, block.Parameters["treasurySharePpm"], 1_000_000);
        foreach (var (key, power) in members.IntersectBy(Stake.ListEligible(block), member => member.Key))
        {
            var full = ModelPool.Multiply(rewards, power, Power.Of(members));
            Stake.Reward(key, Scale(full, key) ?? full);
        }
    }

    private void JailAbsent(ModelBlock block)
    {
        foreach (var key in Stake.ListEligible(block).ToList())
        {
            if (Stake.ListEligible(block).Count() <= MinMembers) return;
            if (Scale(1_000_000, key) is not { } signedPpm || signedPpm >= block.Parameters["minParticipationPpm"])
            {
                continue;
            }

            Stake.Jail(key, block);
            HasJailedAbsent |= absence.HasNode(key);
            outcomes.Add("jailed-for-absence");
        }
    }

    private void CloseSamples()
    {
        foreach (var key in samples.Keys.ToList())
        {
            if (Scale(50_000, key) is not { } gain) continue;
            samples.Remove(key);
            if (policy != VotingPower.Reputation) continue;
            var conduct = conducts.GetValueOrDefault(key);
            conducts[key] = Math.Min(1_000_000, conduct - (ulong)Math.Ceiling(conduct * 3_277m / 65_536) + gain);
            outcomes.Add("conduct-scored");
        }
    }

    private void Switch(ModelBlock block)
    {
        if (pending is not { } due || due.Height > block.Height + 2) return;
        pending = null;
        if (!HasEnough(due.Policy, block)) return;
        policy = due.Policy;
        samples.Clear();
        conducts.Clear();
        outcomes.Add($"switched-to-{KebabCase.Of($"{policy}")}");
    }

    private List<Member> Elect(VotingPower kind, ModelBlock block) => kind switch
    {
        VotingPower.Stake => ElectByStake(block),
        VotingPower.Reputation => ElectByConduct(),
        _ => [.. scheduled],
    };

    private List<Member> ElectByStake(ModelBlock block)
    {
        var ranked = Stake.ListEligible(block)
            .Select(key => new Member(key, Stake.FindPool(key)?.Tokens ?? 0))
            .OrderByDescending(member => member.Power)
            .Select(member => member with { Power = member.Power / block.Parameters["powerUnit"] })
            .Where(member => member.Power > 0)
            .ToList();
        return [.. ranked.Where((member, rank) => CountRivals(member, rank) < (int)block.Parameters["maxValidators"])];

        int CountRivals(Member member, int rank) =>
            absence.IsSigning(member) ? ranked.Take(rank).Count(absence.IsSigning) : rank;
    }

    /// <summary>Lowers the cap one by one, which the rules do in leaps.</summary>
    private List<Member> ElectByConduct()
    {
        var members = scheduled.ConvertAll(member => member with
        {
            Power = IsPunished(member.Key) ? 1 : 1 + (conducts.GetValueOrDefault(member.Key) * 99 / 1_000_000),
        });
        while (members.Count >= MinMembers && members.Max(member => member.Power) is var most && 3 * most >= Power.Of(members))
        {
            members = members.ConvertAll(member => member with { Power = Math.Min(member.Power, most - 1) });
        }

        return members;
    }

    private void Seat(List<Member> elected, ulong powerUnit)
    {
        var substitutes = scheduled.Select(member => member.Key)
            .Except(elected.Select(member => member.Key))
            .Select(
                key => new Member(key, IsPunished(key) ? 1 : Math.Max(1, (Stake.FindPool(key)?.Tokens ?? 0) / powerUnit)))
            .OrderBy(member => (Stake.IsTombstoned(member.Key), IsPunished(member.Key), -(long)member.Power, member.Key))
            .ToList();
        var next = elected.ToList();
        foreach (var member in substitutes.Where(absence.IsSigning))
        {
            if (next.Count(absence.IsSigning) < MinMembers) next.Add(member);
        }

        foreach (var member in substitutes.Where(member => !absence.IsSigning(member)))
        {
            var hasWeight = 100 * scheduled.Find(one => one.Key == member.Key).Power > Power.Of(scheduled);
            if (hasWeight && next.Count < Math.Min(MinMembers, scheduled.Count)) next.Add(member);
        }

        next = absence.KeepBelowThird(absence.LimitGains(next, scheduled));
        if (!next.ToHashSet().SetEquals(scheduled)) outcomes.Add("elected");
        scheduled = next;
    }
}
