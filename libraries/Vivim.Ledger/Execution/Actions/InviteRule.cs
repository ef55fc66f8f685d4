using Vivim.Ledger.Execution.Slots;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>
/// A person or a validator lets a new key register without work (docs/decisions/chain.md). The state keeps who has invited whom.
/// </summary>
internal sealed class InviteRule : ActionRule<InviteAction>
{
    /// <summary>A person earns one invitation in so many slots after its registration.</summary>
    private const ulong SlotsPerInvitation = 100_000;

    /// <summary>Invitations that a person can hold, and that a validator gets for each window.</summary>
    private const ulong OfPerson = 3, OfValidator = 100;

    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms) =>
        sender.IsAuthority ? null : base.Check(transaction, sender, terms);

    protected override ReceiptCode Execute(InviteAction action, Transaction transaction, BlockEffects block)
    {
        var (state, sender, invited) = (block.State, transaction.Sender, Did.OfKey(action.Key));
        if ((state.Get(StateKey.Invitation(action.Key)) ?? state.Get(StateKey.Account(invited))) is not null) return ReceiptCode.KeyNotNew;
        var (earned, most) = Earned(sender, block);
        var recorded = state.Get(StateKey.SpentInvitations(sender)) is { } bytes ? new CanonicalReader(bytes).U64() : 0;
        // Invitations lapse when a sender earns more than it can hold.
        var spent = Math.Max(recorded, earned - Math.Min(earned, most));
        if (spent >= earned) return ReceiptCode.NoInvitationLeft;

        var inviter = new CanonicalWriter(Did.Size);
        sender.Encode(inviter);
        state.Set(StateKey.Invitation(action.Key), inviter.ToArray());
        state.Set(StateKey.SpentInvitations(sender), new CanonicalWriter(8).U64(spent + 1).ToArray());
        block.Emit(LedgerEventType.Invited, sender, invited, transaction.Id, new EventDetail(default, earned - spent - 1, 0));
        return ReceiptCode.Ok;
    }

    /// <returns>The invitations that a sender has earned in all, and how many it can hold at a time.</returns>
    private static (ulong Earned, ulong Most) Earned(in Did sender, BlockEffects block)
    {
        if (sender.Method == DidMethod.Key) return ((block.Window + 1) * OfValidator, OfValidator);
        var identity = Invariant.Present(block.State.Get(StateKey.Identity(sender)), "a block includes only registered senders");
        var registered = Pace.RecallSlot(block.State, IdentityRecord.FromBytes(identity).RegistrationHeight);
        return ((block.Slot - registered) / SlotsPerInvitation, OfPerson);
    }
}
