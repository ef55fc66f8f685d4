using System.Text;
using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Tests.Ledger;
using V1Follow = Vivim.Protocol.V1.Follow;
using V1Register = Vivim.Protocol.V1.RegisterIdentity;
using V1Unfollow = Vivim.Protocol.V1.Unfollow;

namespace Vivim.Tests;

/// <summary>A key and the transactions that it can sign, valid or not.</summary>
internal sealed class Person
{
    private const ulong DistantExpiryHeight = 5_000;

    private readonly string homeChainId;
    private readonly V1Register registration;

    /// <summary>Derives the key from a name, so that every run signs the same bytes.</summary>
    public Person(string name)
        : this(KeyOf(name), TestChain.ChainId, RotationKeyOf(0))
    {
    }

    private Person(SigningKey key, string chainId, Did? rotationKey)
    {
        Key = key;
        KeyDid = Did.OfKey(key.PublicKey);
        homeChainId = chainId;
        registration = rotationKey is { } rotation ? RegistrationWith(rotation) : Vivim.Client.Person.Registration(key.PublicKey);
        Did = Did.OfRegistration(registration.ToByteArray());
    }

    public SigningKey Key { get; }

    /// <summary>Sends the registration.</summary>
    public Did KeyDid { get; }

    /// <summary>What the registration creates.</summary>
    public Did Did { get; }

    /// <summary>Makes a person with a random key, who registers as the client library does.</summary>
    public static Person Generate(string chainId) => new(SigningKey.Generate(), chainId, rotationKey: null);

    /// <summary>
    /// A key that is derived from a name. Each takes several of the process's 65,530 memory mappings until it is
    /// disposed or collected, so a long loop must dispose or reuse its keys.
    /// </summary>
    public static SigningKey KeyOf(string name) => new(Hash256.Of(Encoding.UTF8.GetBytes(name)).Bytes);

    /// <summary>A rotation key; another one makes another DID for the same signing key.</summary>
    public static Did RotationKeyOf(int variant)
    {
        using var key = KeyOf($"rotation {variant}");
        return Did.OfKey(key.PublicKey);
    }

    public Did DidWith(Did rotationKey) => Did.OfRegistration(RegistrationWith(rotationKey).ToByteArray());

    public TransactionEnvelope Register(ulong nonce = 0, int variant = 0, string? chainId = null, ulong expiry = 100) =>
        Sign(new TransactionBody { RegisterIdentity = RegistrationOf(variant) }, KeyDid, nonce, chainId, expiry);

    public TransactionEnvelope Follow(Did followee, ulong nonce, string? chainId = null, ulong expiry = 100) =>
        Sign(new TransactionBody { Follow = new V1Follow { Followee = followee.ToString() } }, Did, nonce, chainId, expiry);

    public TransactionEnvelope Unfollow(Did followee, ulong nonce, string? chainId = null, ulong expiry = 100) =>
        Sign(new TransactionBody { Unfollow = new V1Unfollow { Followee = followee.ToString() } }, Did, nonce, chainId, expiry);

    /// <summary>Proposes, as an authority, another power for a validator.</summary>
    public TransactionEnvelope Propose(Person validator, ulong power, ulong nonce, ulong expiry = 100) =>
        Sign(
            new TransactionBody { ProposeValidatorChange = new() { Validator = validator.KeyDid.ToString(), Power = power } },
            KeyDid,
            nonce,
            expiry: expiry);

    /// <summary>Approves, as an authority, what another has proposed in a transaction.</summary>
    public TransactionEnvelope Approve(Person proposer, TransactionEnvelope proposal, ulong nonce, ulong expiry = 100) =>
        Sign(
            new TransactionBody
            {
                ApproveValidatorChange =
                new() { Proposer = proposer.KeyDid.ToString(), ProposalId = ByteString.CopyFrom(proposal.IdOn(TestChain.ChainId).Bytes) }
            },
            KeyDid,
            nonce,
            expiry: expiry);

    /// <summary>Signs two different prevotes, or votes of another type, for one step.</summary>
    public Evidence Equivocate(ulong height, uint round = 0, VoteType type = VoteType.Prevote) => new(
        Vote.Sign(type, height, round, Hash256.Of("one"u8), TestChain.ChainId, Key),
        Vote.Sign(type, height, round, blockId: null, TestChain.ChainId, Key));

    public TransactionEnvelope Sign(TransactionBody body, Did sender, ulong nonce, string? chainId = null, ulong expiry = 100)
    {
        (body.ChainId, body.Sender, body.Nonce, body.ExpiryHeight) = (chainId ?? homeChainId, sender.ToString(), nonce, expiry);
        return TransactionEnvelope.Sign(body, Key);
    }

    public TransactionEnvelope Activate(uint version, ulong height, ulong nonce = 0) =>
        Sign(new() { ActivateRules = new() { Version = version, Height = height } }, KeyDid, nonce, expiry: 1_000);

    /// <param name="sender">Its did:key as a validator, else its did:vivim.</param>
    public TransactionEnvelope Invite(Did sender, Person invited, ulong nonce) =>
        Sign(new() { Invite = new() { Key = invited.KeyDid.ToString() } }, sender, nonce, expiry: 1_000);

    /// <param name="work">Null for a key that claims an invitation.</param>
    public TransactionEnvelope Pay(RegistrationWork? work, ulong nonce = 0)
    {
        var body = new TransactionBody { PaidRegistration = new() { Registration = RegistrationOf(0) } };
        if (work is not null)
            (body.PaidRegistration.Anchor, body.PaidRegistration.Counter) = (ByteString.CopyFrom(work.Anchor.Bytes), work.Counter);
        return Sign(body, KeyDid, nonce, expiry: 1_000);
    }

    /// <summary>Work for its first transaction that is worth exactly so many bits.</summary>
    public RegistrationWork Work(Hash256 anchor, int bits) =>
        Enumerable.Range(0, int.MaxValue).Select(i => new RegistrationWork(anchor, (ulong)i)).First(work => work.Bits(Did, 0) == bits);

    public V1Register RegistrationWith(Did rotationKey) =>
        new() { SigningKey = KeyDid.ToString(), RotationKeys = { rotationKey.ToString() } };

    /// <summary>An unsigned registration, which a test may change before it signs.</summary>
    public TransactionBody Registration(ulong nonce = 0) => Addressed(new() { RegisterIdentity = RegistrationOf(0) }, KeyDid, nonce);

    public TransactionBody Following(Did followee, ulong nonce) =>
        Addressed(new() { Follow = new() { Followee = followee.ToString() } }, Did, nonce);

    public TransactionBody Unfollowing(Did followee, ulong nonce) =>
        Addressed(new() { Unfollow = new() { Followee = followee.ToString() } }, Did, nonce);

    public TransactionEnvelope Sign(TransactionBody body) => TransactionEnvelope.Sign(body, Key);

    private V1Register RegistrationOf(int variant) => variant == 0 ? registration.Clone() : RegistrationWith(RotationKeyOf(variant));

    private TransactionBody Addressed(TransactionBody body, Did sender, ulong nonce)
    {
        (body.ChainId, body.Sender, body.Nonce, body.ExpiryHeight) = (homeChainId, sender.ToString(), nonce, DistantExpiryHeight);
        return body;
    }
}
