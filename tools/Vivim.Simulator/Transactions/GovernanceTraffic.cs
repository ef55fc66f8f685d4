using Vivim.Ledger.Execution;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Simulator.Oracle;
using Vivim.Simulator.Time;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Simulator.Transactions;

/// <summary>
/// Draws what a validator does next with tokens and proposals. Most actions make sense, so that proposals reach every
/// stage. The others come too early or too late, or ask for what conflicts.
/// </summary>
/// <param name="model">The chain as it has been committed so far.</param>
internal sealed class GovernanceTraffic(GovernanceModel model, IReadOnlyList<PublicKey> validators, SeededRandom random)
{
    /// <summary>No drawn proposal sets minFee higher, so every drawn fee stays valid.</summary>
    private const int MaxMinFee = 100;

    private const ulong Viv = TokenAmount.UnitsPerViv;
    private const ulong TreasuryUnits = 1_000 * Viv;

    private static readonly (string Name, int[] Values)[] Changes =
    [
        ("quotaActions", [500, 5_000]),
        ("maxRegistrations", [100, 20_000]),
        ("blockIntervalMs", [250, 5_000]),
        ("minFee", [0, MaxMinFee]),
        ("votingMs", [300, 1_000, 2_000]),
        ("timelockMs", [200, 1_200]),
        ("graceMs", [100, 9_000]),
        ("quorumPpm", [100_000, 800_000]),
        ("thresholdPpm", [500_000, 700_000]),
        ("vetoPpm", [200_000, 500_000]),
        ("treasurySpendPpm", [0, 500_000]),
    ];

    private static readonly V1.VoteChoice[] Choices =
        [V1.VoteChoice.Yes, V1.VoteChoice.No, V1.VoteChoice.Abstain, V1.VoteChoice.Veto];

    /// <summary>Times of a few blocks, and more tokens than a validator can lose in a run.</summary>
    public static TokenAllocation Allocate(IEnumerable<PublicKey> validators) => new()
    {
        Treasury = TreasuryUnits,
        Accounts = [.. validators.Select(key => new AllocatedAccount($"{Did.OfKey(key)}", 1_000_000 * Viv))],
        Parameters = new GovernanceParameters
        {
            EpochHeights = 2,
            MinVotingMs = 100,
            MinTimelockMs = 100,
            MinDeposit = Viv,
            VotingMs = 1_500,
            ExpeditedVotingMs = 400,
            TimelockMs = 1_600,
            GraceMs = 3_000,
        },
    };

    /// <summary>Returns a body with only its action and its fee set.</summary>
    public V1.TransactionBody Draw(PublicKey sender, long nowMs)
    {
        var open = model.Proposals.Where(proposal => proposal.IsOpen).ToList();
        var unvoted = open.Find(proposal => proposal.TakesVotes(model.NextSlot, nowMs) && !proposal.HasVoted(sender));
        var due = open.FindAll(proposal => proposal.IsDue(model.NextSlot, nowMs) && !IsNeglected(proposal, nowMs));
        var body = random.Below(100) switch
        {
            < 80 when unvoted is not null => Vote(unvoted.Id),
            < 50 when due.Count > 0 => new() { ExecuteProposal = new() { ProposalId = random.Pick(due).Id } },
            < 70 when open.Count < 3 => new() { SubmitProposal = DrawProposal(open) },
            _ => DrawAnything(open),
        };
        var needsFee = body.Transfer is not null || body.SubmitProposal is not null;
        body.Fee = needsFee || random.Chance(200) ? (ulong)random.Between(MaxMinFee, 2 * MaxMinFee) : 0;
        return body;
    }

    /// <summary>Every seventh proposal is left to lapse.</summary>
    private static bool IsNeglected(ModelProposal proposal, long nowMs) =>
        proposal.Id % 7 == 3 && !proposal.HasLapsed(nowMs);

    private V1.TransactionBody DrawAnything(List<ModelProposal> open) => random.Below(6) switch
    {
        0 => Vote(DrawId()),
        1 => new() { ExecuteProposal = new() { ProposalId = DrawId() } },
        2 => new() { SubmitProposal = DrawProposal(open) },
        3 =>
            new() { SignalUpgrade = new() { Version = random.Chance(900) ? ExecutionRules.Trial : ExecutionRules.Newest } },
        4 => new() { Transfer = new() { Recipient = $"{new Did(DidMethod.Vivim, default)}", Amount = 1 } },
        _ => new() { Transfer = new() { Recipient = DrawRecipient(), Amount = (ulong)random.Between(1, 5_000_000) } },
    };

    /// <summary>Every fourth proposal is contested. The others mostly pass.</summary>
    private V1.TransactionBody Vote(ulong id)
    {
        var choice = id % 4 == 0 || random.Chance(50) ? random.Pick(Choices) : V1.VoteChoice.Yes;
        var validator = random.Chance(20) ? DrawRecipient() : "";
        return new() { VoteOnProposal = new() { ProposalId = id, Choice = choice, Validator = validator } };
    }

    private V1.SubmitProposal DrawProposal(List<ModelProposal> open)
    {
        V1.SubmitProposal proposal = random.Below(12) switch
        {
            < 4 => new() { ParameterChange = DrawChange() },
            < 6 => new() { AllocateBudget = DrawPayment(DrawRecipient()) },
            6 => new() { DistributeRewards = DrawRewards() },
            7 => new() { Upgrade = new() { Version = ExecutionRules.Trial } },
            8 => new() { StopAgents = new(), Expedited = random.Chance(500) },
            9 => new() { AddWorker = new() { WorkerId = "assistant-1" } },
            _ => new() { Cancel = DrawCancel(open), Expedited = true },
        };
        proposal.Title = "drawn";
        proposal.Deposit = random.Chance(50) ? model.NextDeposit - 1 : model.NextDeposit;
        return proposal;
    }

    private V1.DistributeRewards DrawRewards() =>
        new() { Recipients = { validators.Take(2).Select(key => DrawPayment($"{Did.OfKey(key)}")) } };

    private V1.CancelProposal DrawCancel(List<ModelProposal> open) =>
        new() { ProposalId = open.Count > 0 ? random.Pick(open).Id : DrawId() };

    private V1.ChangeParameter DrawChange()
    {
        var (name, values) = random.Pick(Changes);
        var height = random.Chance(300) ? model.Height + (ulong)random.Between(1, 30) : 0;
        return new V1.ChangeParameter { Name = name, Value = (ulong)random.Pick(values), Height = height };
    }

    /// <summary>
    /// Up to a ninth of the treasury, so that one payment is mostly within the cap, and two are often not.
    /// </summary>
    private V1.PaymentEntry DrawPayment(string recipient) =>
        new() { Recipient = recipient, Amount = (ulong)random.Between(1, (int)(TreasuryUnits / 9)) };

    private string DrawRecipient() => Did.OfKey(random.Pick(validators)).ToString();

    private ulong DrawId() => (ulong)random.Below(model.Proposals.Count + 2);
}
