using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person takes all permissions from one of their devices.</summary>
internal sealed class RemoveDeviceRule : ActionRule<RemoveDeviceAction>
{
    protected override ReceiptCode Execute(RemoveDeviceAction action, Transaction transaction, BlockEffects block)
    {
        var (state, person) = (block.State, transaction.Sender);
        var devices = Device.FromState(state.Get(StateKey.Devices(person))).ToList();
        if (devices.RemoveAll(device => device.Key == action.Key) == 0) return ReceiptCode.DeviceUnknown;
        state.Set(StateKey.Devices(person), Device.ToState(devices));
        state.Set(StateKey.SigningKey(action.Key), null);
        block.Emit(LedgerEventType.DeviceRemoved, person, Did.OfKey(action.Key), transaction.Id);
        return ReceiptCode.Ok;
    }
}
