using Vivim.Protocol.Identities;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person says where their services are.</summary>
internal sealed class SetEndpointsRule : ActionRule<SetEndpointsAction>
{
    protected override ReceiptCode Execute(SetEndpointsAction action, Transaction transaction, BlockEffects block)
    {
        var (person, count) = (transaction.Sender, (ulong)action.Endpoints.Count);
        block.State.Set(StateKey.Endpoints(person), ServiceEndpoint.ToState(action.Endpoints));
        block.Emit(LedgerEventType.EndpointsSet, person, person, transaction.Id, new EventDetail(default, count, 0));
        return ReceiptCode.Ok;
    }
}
