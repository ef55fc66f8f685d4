using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Simulator.Transactions;

/// <summary>One transaction of a story, and what the rules must make of it.</summary>
/// <param name="Code">The receipt's code, or null if no pool may admit the transaction.</param>
internal sealed record Step(string What, Transaction Transaction, ReceiptCode? Code);

/// <summary>
/// Transactions with known outcomes, each to be sent after the one before it. This class signs them and counts the nonces.
/// </summary>
internal sealed class Story
{
    /// <summary>The height at which a story's transactions expire, unless a step says otherwise.</summary>
    public const ulong Expiry = 5_000;

    private readonly List<Step> steps = [];
    private readonly Dictionary<TransactionEnvelope, Transaction> known = [];
    private readonly Dictionary<Did, ulong> nonces = [];

    public IReadOnlyList<Step> Steps => steps;

    /// <summary>The same key in every run.</summary>
    public static SigningKey KeyOf(string name) => new(Hash256.Of(System.Text.Encoding.ASCII.GetBytes($"story of {name}")).Bytes);

    public static string TextOf(SigningKey key) => Did.OfKey(key.PublicKey).ToString();

    /// <summary>Adds a step that registers a signing key with some rotation keys.</summary>
    public Did Register(SigningKey key, params SigningKey[] rotation)
    {
        var registration = new V1.RegisterIdentity { SigningKey = TextOf(key), RotationKeys = { rotation.Select(TextOf) } };
        Add("a person registers", ReceiptCode.Ok, Did.OfKey(key.PublicKey), key, new() { RegisterIdentity = registration });
        return Did.OfRegistration(registration.ToByteArray());
    }

    /// <summary>Adds a step.</summary>
    /// <returns>The transaction's id.</returns>
    public Hash256 Add(string what, ReceiptCode? code, Did sender, SigningKey signer, V1.TransactionBody body)
    {
        (body.ChainId, body.Sender, body.Nonce) = (Traffic.ChainId, sender.ToString(), nonces.GetValueOrDefault(sender));
        if (body.ExpiryHeight == 0) body.ExpiryHeight = Expiry;
        if (code is not null) nonces[sender] = body.Nonce + 1;
        var envelope = TransactionEnvelope.Sign(body, signer);
        if (!Transaction.TryDecode(envelope, out var transaction, out var refusal)) throw new InvalidOperationException(refusal.Message);
        known.TryAdd(envelope, transaction);
        steps.Add(new Step(what, transaction, code));
        return transaction.Id;
    }

    /// <summary>The transaction with exactly these bytes, or null.</summary>
    public Transaction? Find(TransactionEnvelope envelope) => known.GetValueOrDefault(envelope);
}
