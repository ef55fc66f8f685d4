using Google.Protobuf;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

/// <summary>An identity on a test chain of rules-version 2. Keys go by their names, and nonces come from the chain.</summary>
internal sealed class Identity
{
    private readonly TestChain chain;

    /// <summary>Registers the identity in a block of its own.</summary>
    public Identity(TestChain chain, string signing, params string[] rotation)
    {
        this.chain = chain;
        var registration = new V1.RegisterIdentity { SigningKey = TextOf(signing), RotationKeys = { rotation.Select(TextOf) } };
        Did = Did.OfRegistration(registration.ToByteArray());
        Assert.Equal("OK", Send(Sign(signing, new() { RegisterIdentity = registration }, Did.OfKey(KeyOf(signing)))));
    }

    public Did Did { get; }

    public static PublicKey KeyOf(string name) => Person.KeyOf(name).PublicKey;

    public static string TextOf(string name) => Did.OfKey(KeyOf(name)).ToString();

    public KeyLogEntry? Entry(uint number) => KeyLogEntry.Read(chain.Ledger.State.Get, Did, number);

    public TransactionEnvelope Operate(string signer, uint previous, string signing, params string[] rotation)
    {
        var operation = new V1.KeyOperation
        {
            Identity = Did.ToString(),
            Previous = previous,
            PreviousKeys = ByteString.CopyFrom((Entry(previous)?.Keys.Hash ?? default).Bytes),
            SigningKey = TextOf(signing),
            RotationKeys = { rotation.Select(TextOf) },
            Consent = ConsentOf(signing),
        };
        return Sign(signer, new() { KeyOperation = operation }, Did.OfKey(KeyOf(signer)));
    }

    public V1.TransactionBody Adding(string device, ulong lastHeight = 0) => new()
    {
        AddDevice = new()
        {
            Device = new Device(KeyOf(device), device, "device", [Permission.Follow], lastHeight).ToMessage(),
            Consent = ConsentOf(device),
        },
    };

    /// <param name="sender">Null for this identity.</param>
    /// <param name="ahead">How many of the sender's transactions come before this one in its block.</param>
    public TransactionEnvelope Sign(string signer, V1.TransactionBody body, Did? sender = null, ulong ahead = 0)
    {
        var nonce = AccountRecord.FromState(chain.Ledger.State.Get(StateKey.Account(sender ?? Did))).Nonce + ahead;
        (body.ChainId, body.Sender, body.Nonce) = (TestChain.ChainId, $"{sender ?? Did}", nonce);
        if (body.ExpiryHeight == 0) body.ExpiryHeight = chain.NextHeight + 100;
        return TransactionEnvelope.Sign(body, Person.KeyOf(signer));
    }

    /// <summary>Sends an action in a block of its own.</summary>
    /// <returns>The reason of its refusal, or else its receipt's code.</returns>
    public string Send(string signer, V1.TransactionBody body) => Send(Sign(signer, body));

    /// <inheritdoc cref="Send(string, V1.TransactionBody)"/>
    public string Send(TransactionEnvelope envelope)
    {
        if (!Transaction.TryDecode(envelope, out var transaction, out var refusal)) return refusal.Code;
        return new Vivim.Ledger.Execution.InclusionRules(chain.Ledger.State, chain.Ledger.Tip).TryInclude(transaction)?.Code
            ?? chain.Commit(envelope).Receipts[0].CodeName;
    }

    private ByteString ConsentOf(string key) => ByteString.CopyFrom(KeyConsent.Sign(Person.KeyOf(key), Did, TestChain.ChainId).Bytes);
}
