using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.State;

/// <summary>The keys of the state (docs/spec/encoding.md): a tag byte, then fixed-size parts, so that a prefix names a range.</summary>
public static class StateKey
{
    private const byte RulesVersionTag = (byte)'r';
    private const byte ParametersTag = (byte)'p';
    private const byte ValidatorsTag = (byte)'v';
    private const byte RegistrationsTag = (byte)'w';
    private const byte AccountTag = (byte)'a';
    private const byte IdentityTag = (byte)'i';
    private const byte SigningKeyTag = (byte)'k';
    internal const byte EdgeTag = (byte)'f';
    private const byte ProposalTag = (byte)'g';
    private const byte EvidenceTag = (byte)'e';
    private const byte JailTag = (byte)'j';
    private const byte ActivationTag = (byte)'R';
    private const byte WorkTag = (byte)'o';
    private const byte InvitationTag = (byte)'I';
    private const byte SpentTag = (byte)'N';
    private const byte KeyLogTag = (byte)'K';
    private const byte DevicesTag = (byte)'d';
    private const byte EndpointsTag = (byte)'s';
    private const byte SlotsTag = (byte)'F';

    /// <summary>The maximum size of a key, in bytes.</summary>
    public const int MaxSize = 256;

    /// <summary>The execution rules in force: u32.</summary>
    public static readonly byte[] RulesVersion = [RulesVersionTag];

    /// <summary>The chain's parameters.</summary>
    public static readonly byte[] Parameters = [ParametersTag];

    /// <summary>The heights from which validator sets are in force, ascending; each set is at <see cref="ValidatorsFrom"/>.</summary>
    public static readonly byte[] Validators = [ValidatorsTag];

    /// <summary>The common prefix of all open proposals of validator changes.</summary>
    public static readonly byte[] ProposalsPrefix = [ProposalTag];

    /// <summary>The common prefix of all follows.</summary>
    public static readonly byte[] EdgesPrefix = [EdgeTag];

    /// <summary>The common prefix of all jailed validators.</summary>
    public static readonly byte[] JailsPrefix = [JailTag];

    /// <summary>The registrations in the current window: u64 window, u32 count.</summary>
    public static readonly byte[] Registrations = [RegistrationsTag];

    /// <summary>The height from which the next rules-version is in force: u64. Absent unless the authorities have decided on one.</summary>
    public static readonly byte[] Activation = [ActivationTag];

    /// <summary>The data used to check a registration's proof of work. Absent if registrations are free.</summary>
    public static readonly byte[] Work = [WorkTag];

    /// <summary>What the slots of the next heights follow from: u64 height, u64 slot, i64 time. Absent while each height is a slot.</summary>
    public static readonly byte[] Pace = [SlotsTag, 1];

    /// <summary>The first heights of some recent slots: a list of u64 slot and u64 height, ascending.</summary>
    public static readonly byte[] SlotMarks = [SlotsTag, 2];

    /// <summary>The proposers' priorities at the last of the <see cref="SlotMarks"/>.</summary>
    public static readonly byte[] MarkedProposers = [SlotsTag, 3];

    /// <summary>The slot of a height from which a rule measures: u64. Absent if it equals the height.</summary>
    public static byte[] SlotOf(ulong height) => [SlotsTag, 4, .. new CanonicalWriter(8).U64(height).Written];

    /// <summary>The activation that an authority has last agreed to: u32 version, u64 height.</summary>
    public static byte[] ActivationBy(in PublicKey authority) => [ActivationTag, .. authority.Bytes];

    /// <summary>The DID that invited a key.</summary>
    public static byte[] Invitation(in PublicKey invited) => [InvitationTag, .. invited.Bytes];

    /// <summary>How many of a sender's invitations are spent or have lapsed: u64.</summary>
    public static byte[] SpentInvitations(in Did did) => [SpentTag, (byte)did.Method, .. did.Identifier.Bytes];

    /// <summary>The validator set in force from a height on, and the proposers' priorities at that height.</summary>
    public static byte[] ValidatorsFrom(ulong height) => [ValidatorsTag, .. new CanonicalWriter(8).U64(height).Written];

    /// <summary>A <see cref="ValidatorProposal"/>: the one open proposal of an authority.</summary>
    public static byte[] Proposal(in PublicKey authority) => [ProposalTag, .. authority.Bytes];

    /// <summary>The height at which a validator was punished for its votes in one step: u64.</summary>
    public static byte[] Evidence(Vote vote) =>
        [EvidenceTag, .. vote.Validator.Bytes, .. new CanonicalWriter(13).U64(vote.Height).U32(vote.Round).U8((byte)vote.Type).Written];

    /// <summary>The height at which a validator was jailed: u64. Deleted when the authorities readmit the validator.</summary>
    public static byte[] Jail(in PublicKey validator) => [JailTag, .. validator.Bytes];

    /// <summary>An <see cref="AccountRecord"/>.</summary>
    public static byte[] Account(in Did did) => [AccountTag, (byte)did.Method, .. did.Identifier.Bytes];

    /// <summary>An <see cref="IdentityRecord"/> of a did:vivim.</summary>
    public static byte[] Identity(in Did did) => [IdentityTag, .. Registered(did).Bytes];

    /// <summary>The common prefix of all identities whose identifier starts with these bytes.</summary>
    public static byte[] IdentitiesPrefix(ReadOnlySpan<byte> start) => [IdentityTag, .. start];

    /// <summary>A <see cref="KeyLogEntry"/>.</summary>
    public static byte[] KeyLog(in Did did, uint number) =>
        [KeyLogTag, .. Registered(did).Bytes, .. new CanonicalWriter(4).U32(number).Written];

    /// <summary>An identity's devices. Absent if it has none.</summary>
    public static byte[] Devices(in Did did) => [DevicesTag, .. Registered(did).Bytes];

    /// <summary>The prefix of all <see cref="Devices"/> keys.</summary>
    public static byte[] DevicesPrefix() => [DevicesTag];

    /// <summary>An identity's service endpoints. Absent if it has none.</summary>
    public static byte[] Endpoints(in Did did) => [EndpointsTag, .. Registered(did).Bytes];

    /// <summary>Which did:vivim a signing key or a device's key belongs to: its 32-byte identifier.</summary>
    public static byte[] SigningKey(in PublicKey key) => [SigningKeyTag, .. key.Bytes];

    /// <summary>
    /// An <see cref="EdgeRecord"/>, present while the follow is active.
    /// The followee comes first in the key, so that a person's followers form a range.
    /// </summary>
    public static byte[] Edge(in Did follower, in Did followee) => [EdgeTag, .. Registered(followee).Bytes, .. Registered(follower).Bytes];

    /// <summary>The common prefix of all edges to a followee.</summary>
    public static byte[] FollowersPrefix(in Did followee) => [EdgeTag, .. Registered(followee).Bytes];

    /// <summary>True for the key of an edge.</summary>
    public static bool IsEdge(ReadOnlySpan<byte> key) => key is [EdgeTag, .. { Length: 2 * Hash256.Size }];

    /// <summary>Extracts the did:vivim from an identity's key.</summary>
    /// <exception cref="MalformedException">The input is not the key of an identity.</exception>
    public static Did ParseIdentity(ReadOnlySpan<byte> key) =>
        key is [IdentityTag, .. { Length: Hash256.Size } id]
            ? new Did(DidMethod.Vivim, new Hash256(id))
            : throw new MalformedException("not the key of an identity");

    /// <summary>Extracts the validator from a proposal key or a jail key.</summary>
    /// <exception cref="MalformedException">The input is not the key of a proposal or jail.</exception>
    public static PublicKey ParseValidator(ReadOnlySpan<byte> key) =>
        key is [ProposalTag or JailTag, .. { Length: PublicKey.Size } validator]
            ? new PublicKey(validator)
            : throw new MalformedException("not the key of a proposal or jail");

    /// <summary>
    /// Whether a key has the tag of an account, an identity, its key log, devices or endpoints, or an edge.
    /// </summary>
    public static bool IsOfPerson(ReadOnlySpan<byte> key) =>
        key is [AccountTag or IdentityTag or KeyLogTag or DevicesTag or EndpointsTag or EdgeTag, ..]
        && key.Length <= MaxSize;

    /// <summary>Extracts the follower and the followee from an edge's key.</summary>
    /// <exception cref="MalformedException">The input is not the key of an edge.</exception>
    public static (Did Follower, Did Followee) ParseEdge(ReadOnlySpan<byte> key)
    {
        var reader = new CanonicalReader(key);
        if (reader.U8() != EdgeTag) throw new MalformedException("not the key of an edge");
        var followee = new Did(DidMethod.Vivim, reader.Hash());
        var follower = new Did(DidMethod.Vivim, reader.Hash());
        reader.End();
        return (follower, followee);
    }

    /// <summary>Describes a key in readable form.</summary>
    public static string Describe(ReadOnlySpan<byte> key)
    {
        switch (key)
        {
            case [EdgeTag, .. { Length: 64 }]:
                var (follower, followee) = ParseEdge(key);
                return $"{follower} follows {followee}";
            case [AccountTag, (byte)DidMethod.Key or (byte)DidMethod.Vivim, .. { Length: 32 } id]:
                return $"account of {new Did((DidMethod)key[1], new Hash256(id))}";
            case [IdentityTag, .. { Length: 32 } id]:
                return $"identity {new Did(DidMethod.Vivim, new Hash256(id))}";
            case [KeyLogTag, .. { Length: 36 } rest]:
                return $"key operation {new CanonicalReader(rest[32..]).U32()} of {new Did(DidMethod.Vivim, new Hash256(rest[..32]))}";
            case [DevicesTag, .. { Length: 32 } id]:
                return $"device list of {new Did(DidMethod.Vivim, new Hash256(id))}";
            case [EndpointsTag, .. { Length: 32 } id]:
                return $"endpoint list of {new Did(DidMethod.Vivim, new Hash256(id))}";
            case [SocialKey.PostTag, .. { Length: 32 } id]:
                return $"post {new Hash256(id)}";
            case [SocialKey.RevisionTag, .. { Length: 36 } rest]:
                return $"revision {new CanonicalReader(rest[32..]).U32()} of post {new Hash256(rest[..32])}";
            case [SocialKey.AnchorTag, .. { Length: 32 } id]:
                return $"anchor {new Hash256(id)}";
            case [SocialKey.ReplyLimitTag, .. { Length: 32 } id]:
                return $"limit of replies to post {new Hash256(id)}";
            case [SocialKey.HiddenReplyTag, .. { Length: 32 } id]:
                return $"hiding of reply {new Hash256(id)}";
            case [SocialKey.RepostTag, .. { Length: 64 } pair]:
                return $"repost of {new Hash256(pair[..32])} by {new Did(DidMethod.Vivim, new Hash256(pair[32..]))}";
            case [SocialKey.BlockTag, .. { Length: 64 } pair]:
                return $"{new Did(DidMethod.Vivim, new Hash256(pair[..32]))} blocks {new Did(DidMethod.Vivim, new Hash256(pair[32..]))}";
            case [SocialKey.DeletionTag, .. { Length: 32 } id]:
                return $"deletion of {new Did(DidMethod.Vivim, new Hash256(id))}";
            case [SocialKey.FriendshipEndTag, .. { Length: 64 } pair]:
                return $"end of the friendship of {new Did(DidMethod.Vivim, new Hash256(pair[..32]))} "
                    + $"and {new Did(DidMethod.Vivim, new Hash256(pair[32..]))}";
            case [GovernanceKey.BalanceTag, (byte)DidMethod.Key or (byte)DidMethod.Vivim, .. { Length: 32 } id]:
                return $"balance of {new Did((DidMethod)key[1], new Hash256(id))}";
            case [SigningKeyTag, .. { Length: 32 } id]:
                return $"identity of {Did.OfKey(new PublicKey(id))}";
            case [ProposalTag, .. { Length: 32 } id]:
                return $"proposal by {Did.OfKey(new PublicKey(id))}";
            case [JailTag, .. { Length: 32 } id]:
                return $"jail of {Did.OfKey(new PublicKey(id))}";
            default:
                return $"state key {Convert.ToHexStringLower(key)}";
        }
    }

    private static Hash256 Registered(in Did did) =>
        did.Method == DidMethod.Vivim ? did.Identifier : throw new ArgumentException($"{did} is not a did:vivim", nameof(did));
}
