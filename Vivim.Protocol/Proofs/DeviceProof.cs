using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Protocol.Proofs;

/// <summary>Shows by a transaction and its receipt that a key was once a person's device for messages.</summary>
public static class DeviceProof
{
    /// <summary>The device for messages that a transaction adds for this person and key, or null.</summary>
    public static Device? FindAdded(Transaction transaction, Did person, PublicKey key) =>
        transaction.Action is AddDeviceAction { Device: { UsesMessages: true } device }
        && transaction.Sender == person
        && device.Key == key
            ? device
            : null;

    /// <summary>Returns the added device. The id is the hash of the body, so the receipt vouches for the body too.</summary>
    /// <exception cref="ProofException">The transaction adds no such device, or the facts do not show its success.</exception>
    public static Device Verify(V1.SignedTransaction addition, ProvenFacts facts, Did person, PublicKey key) =>
        TransactionEnvelope.FromMessage(addition) is { } envelope
        && Transaction.TryDecode(envelope, out var transaction, out _)
        && FindAdded(transaction, person, key) is { } device
        && facts.ReceiptOf(transaction.Id).Code == ReceiptCode.Ok
            ? device
            : throw new ProofException($"the transaction has not made {Did.OfKey(key)} a device for messages of {person}");

    /// <summary>Whether a transaction adds this key as the person's device, for any purpose.</summary>
    public static bool Adds(Transaction transaction, Did person, PublicKey key) =>
        transaction.Action is AddDeviceAction added && transaction.Sender == person && added.Device.Key == key;

    /// <summary>Whether such an addition has succeeded, and its proof is of a block time or later.</summary>
    /// <exception cref="ProofException">The facts lack the addition's receipt.</exception>
    public static bool IsAddedSince(V1.SignedTransaction addition, ProvenFacts facts, Did person, PublicKey key, long sinceMs) =>
        TransactionEnvelope.FromMessage(addition) is { } envelope
        && Transaction.TryDecode(envelope, out var transaction, out _)
        && Adds(transaction, person, key)
        && facts.ReceiptOf(transaction.Id).Code == ReceiptCode.Ok
        && (facts.Checkpoint?.TimeMs ?? facts.Header.TimeMs) >= sinceMs;
}
