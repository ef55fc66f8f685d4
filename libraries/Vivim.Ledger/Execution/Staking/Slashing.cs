using Vivim.Ledger.Execution.Elections;
using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.Execution.Slots;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>Takes stake: for good on evidence, and into escrow on a proposal.</summary>
internal static class Slashing
{
    /// <summary>
    /// Slashes for a double signature. The tombstone makes any further evidence take nothing, so this reaches all stake
    /// that any evidence could. Otherwise an offender could unbond, and shield that stake with a later offence of its
    /// own.
    /// </summary>
    public static void Punish(Evidence evidence, BlockEffects block)
    {
        var state = block.State;
        var validator = evidence.First.Validator;
        Participation.Forget(state, validator);
        if (state.IsTombstoned(validator)) return;
        state.Set(StakeKey.Tombstone(validator), new CanonicalWriter(8).U64(block.Height).ToArray());
        CandidateIndex.Remove(state, validator);
        if (Escrow.Read(state, validator) is { } escrow) Forfeit(escrow, block);

        var ppm = block.AllParameters.Governance.EquivocationSlashPpm;
        var amount = Seizure.Take(validator, ppm, block.OldestEvidenceSlot, block).Total;
        if (amount == 0) return;
        state.CreditTreasury(amount);
        Emit(LedgerEventType.Slashed, validator, evidence.Id, amount, proposalId: 0, block);
    }

    /// <summary>Runs a proposal's slash. It also reaches the stake that has left since the proposal was made.</summary>
    public static ReceiptCode Slash(GovernanceAction.Slash slash, ProposalRecord proposal, BlockEffects block)
    {
        var state = block.State;
        var validator = slash.Validator;
        var others = Escrow.List(state).ToLookup(escrow => escrow.Validator == validator);
        if (others[true].Any(own => own.Amount > 0) || others[false].Count() == Escrow.MaxCount)
        {
            return ReceiptCode.SlashPending;
        }

        var seizure = Seizure.Take(validator, slash.Ppm, Pace.RecallSlot(block.State, proposal.ProposedHeight), block);
        var isKnown = seizure.Total > 0 || block.Scheduled.IndexOf(validator) >= 0
            || Candidate.Read(state, validator) is not null;
        if (!isKnown) return ReceiptCode.CandidateUnknown;

        new Escrow(validator, proposal.Id, block.TimeMs + proposal.GraceMs) { Seizure = seizure }.Write(state);
        Emit(LedgerEventType.Slashed, validator, proposal.TransactionId, seizure.Total, proposal.Id, block);
        Jail.Enter(validator, proposal.TransactionId, block);
        if (block.HasRoomForSet && Punishment.FindRemaining(validator, block) is { } remaining)
        {
            Punishment.Eject(validator, remaining, proposal.TransactionId, block);
        }

        return ReceiptCode.Ok;
    }

    /// <summary>Returns the escrow of a proposal's slash, or null.</summary>
    public static Escrow? FindEscrow(ulong proposalId, BlockEffects block) =>
        Escrow.List(block.State).Find(escrow => escrow.ProposalId == proposalId);

    /// <summary>Runs an appeal. What belonged to a pool that everybody has left goes to the treasury.</summary>
    public static ReceiptCode Refund(GovernanceAction.AppealSlash appeal, ProposalRecord proposal, BlockEffects block)
    {
        if (FindEscrow(appeal.ProposalId, block) is not { } escrow) return ReceiptCode.SlashUnknown;
        var state = block.State;
        var validator = escrow.Validator;
        var refunded = escrow.Seizure.Refund(state, validator);
        state.CreditTreasury(escrow.Amount - refunded);
        escrow.Delete(state);
        Emit(LedgerEventType.SlashRefunded, validator, proposal.TransactionId, refunded, escrow.ProposalId, block);
        if (state.GetJailHeight(validator) is not null && !state.IsTombstoned(validator))
        {
            Jail.Leave(validator, proposal.Proposer, proposal.TransactionId, block);
        }

        return ReceiptCode.Ok;
    }

    /// <summary>Ends the escrows whose time is over, unless an appeal is still open.</summary>
    public static void ForfeitDue(BlockEffects block)
    {
        var due = Escrow.List(block.State).FindAll(escrow => block.TimeMs >= escrow.AppealEndMs);
        if (due.Count == 0) return;
        var appealed = ProposalIndex.Read(block.State).Open
            .Select(open => ProposalRecord.Require(block.State, open.Id).ReadAction(block.State))
            .OfType<GovernanceAction.AppealSlash>()
            .Select(appeal => appeal.ProposalId)
            .ToHashSet();
        foreach (var escrow in due.Where(escrow => !appealed.Contains(escrow.ProposalId))) Forfeit(escrow, block);
    }

    private static void Forfeit(Escrow escrow, BlockEffects block)
    {
        block.State.CreditTreasury(escrow.Amount);
        escrow.Delete(block.State);
        var cause = ProposalRecord.Require(block.State, escrow.ProposalId).TransactionId;
        Emit(LedgerEventType.SlashForfeited, escrow.Validator, cause, escrow.Amount, escrow.ProposalId, block);
    }

    private static void Emit(
        LedgerEventType type, PublicKey validator, in Hash256 cause, ulong amount, ulong proposalId, BlockEffects block)
    {
        var did = Did.OfKey(validator);
        block.Emit(type, did, did, cause, new EventDetail(cause, amount, proposalId));
    }
}
