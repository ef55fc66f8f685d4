using Vivim.Ledger.Execution.Elections;
using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>Runs the action of one proposal in one block.</summary>
/// <param name="cause">The transaction that asks for it.</param>
internal sealed class Enactment(ProposalRecord proposal, Transaction cause, BlockEffects block)
{
    /// <summary>A mistyped height must not hold a slot of the schedule for ever.</summary>
    private const ulong MaxEpochsAhead = 1_000;

    /// <summary>So many whole epochs lie between an upgrade's execution and its height.</summary>
    private const ulong NoticeEpochs = 2;

    /// <summary>The proposal, with what its action has found out.</summary>
    public ProposalRecord Proposal { get; private set; } = proposal;

    private GovernanceParameters Parameters => block.AllParameters.Governance;

    /// <summary>Tells a proposer now if the action is bound to fail. It changes no state.</summary>
    public ReceiptCode Rehearse(GovernanceAction action) => action switch
    {
        // By the time of the execution a new window may have opened.
        GovernanceAction.Pay pay => CheckPayments(pay, block.State.GetTreasury().GetCap(Parameters)),
        GovernanceAction.Cancel cancel => ProposalRecord.Read(block.State, cancel.ProposalId) switch
        {
            null => ReceiptCode.ProposalUnknown,
            { IsOpen: false } => ReceiptCode.ProposalEnded,
            _ => ReceiptCode.Ok,
        },
        // An appeal that is proposed in time keeps the escrow until it has ended.
        GovernanceAction.AppealSlash appeal => block.TimeMs < Slashing.FindEscrow(appeal.ProposalId, block)?.AppealEndMs
            ? ReceiptCode.Ok
            : ReceiptCode.SlashUnknown,
        _ => block.Rehearse(() => Run(action)),
    };

    /// <summary>Runs the action. One that fails leaves no trace.</summary>
    public ReceiptCode Run(GovernanceAction action) => block.Attempt(() => action switch
    {
        GovernanceAction.ChangeParameter change => Schedule(change),
        GovernanceAction.Upgrade upgrade => Plan(upgrade),
        GovernanceAction.Pay pay => Pay(pay),
        GovernanceAction.Cancel cancel => Cancel(cancel),
        GovernanceAction.SwitchVotingPower change =>
            IsTooFar(change.Height) ? ReceiptCode.ScheduleImpossible : Election.Plan(change, Proposal.Id, block),
        GovernanceAction.Slash slash => Slashing.Slash(slash, Proposal, block),
        GovernanceAction.AppealSlash appeal => Slashing.Refund(appeal, Proposal, block),
        _ => PublishOrder(),
    });

    private ReceiptCode Schedule(GovernanceAction.ChangeParameter change)
    {
        if (IsTooFar(change.Height)) return ReceiptCode.ScheduleImpossible;
        var height = Math.Max(change.Height, block.Height + 2);
        var scheduled = new ScheduledChange(Proposal.Id, change.Name, change.Value, height);
        var oldValue = ParameterSchedule.GetOldValue(scheduled, block);
        var code = ParameterSchedule.Add(scheduled, block);
        if (code == ReceiptCode.Ok) Proposal = Proposal with { OldValue = oldValue, EffectiveHeight = height };
        return code;
    }

    /// <summary>A later plan replaces an earlier one, so the validators can move the height.</summary>
    private ReceiptCode Plan(GovernanceAction.Upgrade upgrade)
    {
        if (upgrade.Version != block.Rules.Version + 1) return ReceiptCode.UpgradeImpossible;
        if (IsTooFar(upgrade.Height)) return ReceiptCode.ScheduleImpossible;
        var earliest = block.GetEarliestHeight(Parameters.GetFirstSlot(block.Epoch + 1 + NoticeEpochs));
        var height = Math.Max(upgrade.Height, earliest);
        new UpgradePlan(Proposal.Id, upgrade.Version, block.Slot + (height - block.Height)).Write(block.State);
        Proposal = Proposal with { EffectiveHeight = height };
        return ReceiptCode.Ok;
    }

    private ReceiptCode Pay(GovernanceAction.Pay pay)
    {
        var treasury = block.State.GetTreasury();
        var code = CheckPayments(pay, treasury.GetSpendable(block.TimeMs, Parameters));
        if (code != ReceiptCode.Ok) return code;

        treasury.Spend((ulong)Payment.Sum(pay.Payments), block.TimeMs).Write(block.State);
        foreach (var (recipient, amount) in pay.Payments)
        {
            var owner = block.State.Credit(recipient, amount);
            var detail = new EventDetail(Proposal.TransactionId, amount, Proposal.Id);
            block.Emit(LedgerEventType.TreasuryPaid, Proposal.Proposer, owner, cause.Id, detail);
        }

        return ReceiptCode.Ok;
    }

    private ReceiptCode CheckPayments(GovernanceAction.Pay pay, ulong limit)
    {
        if (!pay.Payments.All(payment => block.State.CanReceive(payment.Recipient))) return ReceiptCode.PersonUnknown;
        return Payment.Sum(pay.Payments) > limit ? ReceiptCode.TreasuryLimit : ReceiptCode.Ok;
    }

    private ReceiptCode Cancel(GovernanceAction.Cancel cancel)
    {
        var target = ProposalRecord.Require(block.State, cancel.ProposalId);
        if (!target.IsOpen) return ReceiptCode.CancelTooLate;
        ProposalStages.Cancel(target, cause, block);
        return ReceiptCode.Ok;
    }

    private ReceiptCode PublishOrder()
    {
        OperatorOrders.Add(block.State, Proposal.Id);
        return ReceiptCode.Ok;
    }

    private bool IsTooFar(ulong height) => height > block.Height + (MaxEpochsAhead * Parameters.EpochHeights);
}
