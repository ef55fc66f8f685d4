using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>A person lets another key act for them, within limits.</summary>
internal sealed class AddDeviceRule : ActionRule<AddDeviceAction>
{
    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms) =>
        FindProblem(((AddDeviceAction)transaction.Action).Device, terms.Rules) is { } problem
            ? new Refusal(RefusalReason.Malformed, problem)
            : base.Check(transaction, sender, terms);

    protected override ReceiptCode Execute(AddDeviceAction action, Transaction transaction, BlockEffects block)
    {
        var (state, person, device) = (block.State, transaction.Sender, action.Device);
        if (state.Get(StateKey.SigningKey(device.Key)) is not null) return ReceiptCode.KeyInUse;
        var devices = Device.FromState(state.Get(StateKey.Devices(person)));
        if (devices.Count == Device.MaxCount) return ReceiptCode.TooManyDevices;
        if (!KeyConsent.Verifies(action.Consent, device.Key, person, transaction.ChainId)) return ReceiptCode.NoConsent;
        state.Set(StateKey.Devices(person), Device.ToState([.. devices, device]));
        state.Set(StateKey.SigningKey(device.Key), person.Identifier.ToArray());
        block.Emit(
            LedgerEventType.DeviceAdded,
            person,
            Did.OfKey(device.Key),
            transaction.Id,
            new EventDetail(default, device.LastHeight, (ulong)device.EndMs));
        return ReceiptCode.Ok;
    }

    private static string? FindProblem(Device device, ExecutionRules rules)
    {
        if (rules.HasPrivateDeviceNames && device.Name != device.PublicName)
        {
            return $"since rules-version 5, a device's own name stays off the chain, and this one must be '{device.PublicName}': "
                + "upgrade this program to 0.3.0 or later";
        }

        if (rules.HasDeviceEnds) return device.HasTimeAsHeight ? "no chain reaches that last height: leave it 0" : null;
        return device.EndMs > 0 ? $"a device that ends at a time needs rules-version 5; {rules.ActivationHint}" : null;
    }
}
