using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>Anybody who pays the deposit opens a vote. The electorate and the thresholds are fixed here.</summary>
internal sealed class SubmitProposalRule : TokenRule<SubmitProposalAction>
{
    /// <summary>Closing and executing take blocks. With less time than so many, even a correction would lapse.</summary>
    private const long MinGraceBlocks = 30;

    /// <summary>Bounds and floors never change, so what a pool has admitted stays valid.</summary>
    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms)
    {
        if (base.Check(transaction, sender, terms) is { } refusal) return refusal;
        if (transaction.Action is SubmitProposalAction { Action: GovernanceAction.OrderWorker { Settings.Count: > 0 } }
            && !terms.Rules.HasWorkerSettings)
        {
            return new Refusal(
                RefusalReason.Malformed,
                "a worker's settings need rules-version 4; to activate it: vivim gov propose upgrade 4");
        }

        return transaction.Action is SubmitProposalAction { Action: GovernanceAction.ChangeParameter change }
            && terms.Governance is { } governance
            && ParameterRegistry.ValidateChange(change.Name, change.Value, governance) is { } problem
            ? new Refusal(RefusalReason.ParameterInvalid, problem)
            : null;
    }

    protected override ReceiptCode Execute(SubmitProposalAction action, Transaction transaction, BlockEffects block)
    {
        var state = block.State;
        var sender = transaction.Sender;
        var index = ProposalIndex.Read(state);
        var isAuthority = sender.Method == DidMethod.Key && block.Authorities.IndexOf(sender.Key) >= 0;
        if (!index.HasSlot(sender, mayUseReserve: action.IsExpedited && isAuthority)) return ReceiptCode.TooManyProposals;
        if (action.Deposit < index.GetDeposit(block.AllParameters.Governance)) return ReceiptCode.DepositTooLow;

        var rehearsal = new Enactment(CreateRecord(index.Count + 1, action, transaction, block), transaction, block);
        var code = rehearsal.Rehearse(action.Action);
        if (code != ReceiptCode.Ok) return code;

        var proposal = rehearsal.Proposal with { EffectiveHeight = 0 };
        block.RememberSlot();
        state.Debit(sender, action.Deposit);
        state.Set(GovernanceKey.Content(proposal.Id), action.Content.ToByteArray());
        proposal.Write(state);
        index.Add(sender).Write(state);
        Electorate.Freeze(state, proposal.Id, block.Authorities);
        block.Emit(LedgerEventType.ProposalSubmitted, proposal, proposal.Id, action.Deposit);
        return ReceiptCode.Ok;
    }

    private static ProposalRecord CreateRecord(
        ulong id, SubmitProposalAction action, Transaction transaction, BlockEffects block)
    {
        var parameters = block.AllParameters.Governance;
        var tally = new Tally(
            block.Authorities.TotalPower,
            parameters.QuorumPpm,
            parameters.ThresholdPpm,
            parameters.VetoPpm,
            NeedsSupermajority(action.Action));
        return new ProposalRecord(id, transaction.Id, transaction.Sender, action.Deposit, tally)
        {
            ProposedHeight = block.Height,
            ProposedMs = block.TimeMs,
            ExpeditedEndMs = action.IsExpedited ? block.TimeMs + (long)parameters.ExpeditedVotingMs : 0,
            VotingEndMs = block.TimeMs + (long)parameters.VotingMs,
            TimelockMs = (long)parameters.TimelockMs,
            GraceMs = Math.Max((long)parameters.GraceMs, MinGraceBlocks * block.Parameters.BlockIntervalMs),
        };
    }

    /// <summary>A bare majority must not change the rules by which it is bound, or remove its rivals.</summary>
    private static bool NeedsSupermajority(GovernanceAction action) => action switch
    {
        GovernanceAction.Upgrade or GovernanceAction.SwitchVotingPower or GovernanceAction.Slash => true,
        GovernanceAction.ChangeParameter change => ParameterRegistry.Find(change.Name) is { IsOfGovernance: true },
        _ => false,
    };
}
