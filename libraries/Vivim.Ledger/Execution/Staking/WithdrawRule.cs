using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>The sender collects all claims that no evidence can reach any more. No block walks a queue for it.</summary>
internal sealed class WithdrawRule : TokenRule<WithdrawAction>
{
    protected override ReceiptCode Execute(WithdrawAction action, Transaction transaction, BlockEffects block)
    {
        var state = block.State;
        var sender = transaction.Sender;
        var holdings = Holdings.Read(state, sender);
        if (holdings.Claims.Count == 0) return ReceiptCode.NothingToWithdraw;
        var released = holdings.Claims
            .Where(
                claim => Unbonding.IsReleased(claim, block.OldestEvidenceSlot, block.TimeMs, block.AllParameters.Governance))
            .ToList();
        if (released.Count == 0) return ReceiptCode.StillUnbonding;

        foreach (var claim in released)
        {
            var pool = Unbonding.Read(state, claim.Validator, claim.Epoch);
            var amount = pool.GetValue(claim.Shares);
            Unbonding.Write(state, claim.Validator, claim.Epoch, pool.Remove(amount, claim.Shares));
            state.Credit(sender, amount);
            block.Emit(
                LedgerEventType.Withdrawn, sender, Did.OfKey(claim.Validator), transaction.Id, new(default, amount, 0));
        }

        (holdings with { Claims = [.. holdings.Claims.Where(claim => !released.Contains(claim))] }).Write(state, sender);
        return ReceiptCode.Ok;
    }
}
