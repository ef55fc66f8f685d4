using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Ledger.Execution.Actions;

/// <summary>
/// A rotation key replaces an identity's keys, or undoes what a weaker key did (docs/spec/keys.md).
/// The rules are those of the did:plc specification v0.1, "Key Rotation &amp; Account Recovery".
/// </summary>
internal sealed class KeyOperationRule : ActionRule<KeyOperationAction>
{
    /// <summary>Every new rotation key has a fresh quota. So this limit, not the quota, bounds an identity's log.</summary>
    private const int MaxPerWindow = 16;

    /// <summary>
    /// Any did:key may try, and <see cref="SenderState.CheckSigner"/> then asks the identity's key log.
    /// An identity can have dozens of valid rotation keys, so each key gets only one place in a block or a pool.
    /// </summary>
    public override Refusal? Check(Transaction transaction, SenderState sender, BlockTerms terms) =>
        transaction.Nonce > sender.Account.Nonce
            ? new(RefusalReason.NonceTooFar, $"a key operation must have the sender's next nonce, {sender.Account.Nonce}")
            {
                Metadata = new() { NextNonce = sender.Account.Nonce, NextFreeNonce = sender.Account.Nonce, Limit = 1, Unit = "nonces" },
            }
            : null;

    /// <summary>Why an identity's log refuses the operation at a block time, or null.</summary>
    public static Refusal? Check(KeyOperationAction operation, PublicKey signer, IStateReader state, long timeMs)
    {
        var (identity, number) = (operation.Identity, operation.Previous);
        if (KeyLogEntry.Read(state.Get, identity, number) is not { } previous || previous.Keys.Hash != operation.PreviousKeys)
            return new(RefusalReason.PreviousUnknown, $"{identity} has no key operation {number} with those keys");
        if (previous.UndoneBy > 0)
            return new(RefusalReason.PreviousUnknown, $"key operation {previous.UndoneBy} has undone key operation {number}");
        if (previous.Keys.RankOf(signer) is not { } rank)
            return new(RefusalReason.SignerNotAuthorized, $"the signer is not a rotation key of key operation {number} of {identity}");
        if (CheckRestore(state, identity, signer, timeMs) is { } refusal) return refusal;
        if (IsInUse(operation, state)) return new(RefusalReason.KeyInUse, "the new signing key signs for an identity already");
        if (previous.Next > 0) return CheckUndo(Entry(state, identity, previous.Next), rank, timeMs);
        return IsOverLimit(state, identity, previous, rank, timeMs)
            ? new(RefusalReason.TooManyKeyOperations, $"{identity} has had {MaxPerWindow} key operations within 72 hours")
            : null;
    }

    /// <summary>Removes an identity's devices and endpoints, and frees the devices' keys.</summary>
    public static void RemoveDevicesAndEndpoints(WriteSet state, in Did identity)
    {
        foreach (var device in Device.FromState(state.Get(StateKey.Devices(identity)))) state.Set(StateKey.SigningKey(device.Key), null);
        state.Set(StateKey.Devices(identity), null);
        state.Set(StateKey.Endpoints(identity), null);
    }

    protected override ReceiptCode Execute(KeyOperationAction action, Transaction transaction, BlockEffects block)
    {
        var (state, identity, signer) = (block.State, action.Identity, transaction.Sender.Key);
        // Inclusion has judged by the parent's state and time. Both may have moved on.
        if (Check(action, signer, state, block.TimeMs) is { } refusal)
            return refusal.Reason == RefusalReason.UndoTooLate ? ReceiptCode.UndoTooLate : ReceiptCode.KeysChanged;
        if (!KeyConsent.Verifies(action.Consent, action.Keys.SigningKey, identity, transaction.ChainId)) return ReceiptCode.NoConsent;

        var previous = Entry(state, identity, action.Previous);
        List<KeyLogEntry> inForce = [previous];
        while (inForce[^1].Next > 0) inForce.Add(Entry(state, identity, inForce[^1].Next));
        var number = checked(inForce[^1].Number + 1);
        foreach (var undone in inForce.Skip(1))
        {
            Write(undone with { Next = 0, UndoneBy = number });
            Emit(LedgerEventType.KeysUndone, undone, undone.Height);
        }

        var entry = new KeyLogEntry(
            number, previous.Number, (byte)previous.Keys.RankOf(signer).GetValueOrDefault(), action.Keys, block.Height, block.TimeMs);
        Write(previous with { Next = number });
        Write(entry);
        ReplaceKeys(state, identity, action.Keys);
        Emit(LedgerEventType.KeysRotated, entry, previous.Number);
        if (state.IsDeleted(identity))
        {
            state.Set(SocialKey.Deletion(identity), null);
            block.Emit(LedgerEventType.AccountRestored, identity, identity, transaction.Id);
        }

        return ReceiptCode.Ok;

        void Write(KeyLogEntry one) => state.Set(StateKey.KeyLog(identity, one.Number), one.ToBytes());

        void Emit(LedgerEventType type, KeyLogEntry one, ulong extra) =>
            block.Emit(type, identity, Did.OfKey(one.Keys.SigningKey), transaction.Id, new EventDetail(default, one.Number, extra));
    }

    /// <summary>Any operation restores a deleted account. A key that was left on some device must not be enough for that.</summary>
    private static Refusal? CheckRestore(IStateReader state, Did identity, PublicKey signer, long timeMs)
    {
        if (state.DeletionOf(identity) is not { } deletion) return null;
        if (timeMs > deletion.OpenUntilMs)
        {
            return new(RefusalReason.UndoTooLate, $"{identity} was deleted more than 72 hours ago, so nobody can undo that");
        }

        var isSigningKey = SenderState.OfPerson(state, identity).SigningKey == signer;
        return isSigningKey ? new(RefusalReason.AccountDeleted, deletion.Describe(identity)) : null;
    }

    private static Refusal? CheckUndo(KeyLogEntry first, int rank, long timeMs)
    {
        if (rank >= first.SignerRank)
            return new(RefusalReason.KeyTooWeak, $"only a key that is stronger than its signer can undo key operation {first.Number}");
        return timeMs > first.OpenUntilMs
            ? new(RefusalReason.UndoTooLate, $"key operation {first.Number} is more than 72 hours old, so nobody can undo it")
            : null;
    }

    /// <summary>
    /// A thief must not use the limit up for the owner. So an undo has no limit, and the strongest key does not count undone operations.
    /// The log stays bounded, because each undo needs a stronger key than the operation that it undoes.
    /// </summary>
    private static bool IsOverLimit(IStateReader state, Did identity, KeyLogEntry latest, int rank, long timeMs)
    {
        var oldest = latest;
        for (var count = 1; count < MaxPerWindow && oldest.Number > 0; count++)
            oldest = Entry(state, identity, rank == 0 ? oldest.Previous : oldest.Number - 1);
        return oldest.Number > 0 && timeMs <= oldest.OpenUntilMs;
    }

    /// <summary>An identity may keep its signing key, or promote one of its devices.</summary>
    private static bool IsInUse(KeyOperationAction operation, IStateReader state) =>
        state.Get(StateKey.SigningKey(operation.Keys.SigningKey)) is { } owner && new Hash256(owner) != operation.Identity.Identifier;

    /// <summary>A thief may have added any device or endpoint, so none outlasts a key operation.</summary>
    private static void ReplaceKeys(WriteSet state, in Did identity, IdentityKeys keys)
    {
        var record = IdentityRecord.FromBytes(Invariant.Present(state.Get(StateKey.Identity(identity)), "a key log has an identity"));
        RemoveDevicesAndEndpoints(state, identity);
        state.Set(StateKey.SigningKey(record.SigningKey), null);
        state.Set(StateKey.SigningKey(keys.SigningKey), identity.Identifier.ToArray());
        state.Set(StateKey.Identity(identity), (record with { SigningKey = keys.SigningKey, RotationKeys = keys.RotationKeys }).ToBytes());
    }

    private static KeyLogEntry Entry(IStateReader state, Did identity, uint number) =>
        Invariant.Present(KeyLogEntry.Read(state.Get, identity, number), "a key log has no gap");
}
