using Vivim.Ledger.Execution.Actions;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>A validator lets a person cast its votes, so that its key can stay on its node.</summary>
internal sealed class AppointVoterRule : TokenRule<AppointVoterAction>
{
    protected override ReceiptCode Execute(AppointVoterAction action, Transaction transaction, BlockEffects block)
    {
        var validator = transaction.Sender;
        if (action.Voter is { } person && !block.State.IsRegistered(person)) return ReceiptCode.PersonUnknown;

        var writer = new CanonicalWriter(Did.Size);
        action.Voter?.Encode(writer);
        block.State.Set(GovernanceKey.Voter(validator.Key), action.Voter is null ? null : writer.ToArray());
        block.Emit(LedgerEventType.VoterAppointed, validator, action.Voter ?? validator, transaction.Id);
        return ReceiptCode.Ok;
    }
}
