using System.Buffers.Binary;
using System.Globalization;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions;

/// <summary>The types of events on the chain.</summary>
public enum LedgerEventType : ushort
{
    /// <summary>The actor has registered. The subject is the did:key of its signing key.</summary>
    IdentityRegistered = 1,

    /// <summary>The actor follows the subject.</summary>
    Followed = 2,

    /// <summary>The actor no longer follows the subject.</summary>
    Unfollowed = 3,

    /// <summary>
    /// A validator has signed two different votes for one step. Its did:key is both the actor and the subject. The event carries the
    /// evidence's id.
    /// </summary>
    EquivocationProven = 4,

    /// <summary>The subject is jailed: for equivocation, by a proposal, or for missing blocks.</summary>
    ValidatorJailed = 5,

    /// <summary>The actor, an authority, proposes a new voting power for the subject.</summary>
    ValidatorChangeProposed = 6,

    /// <summary>The actor, an authority, approves a proposed validator change.</summary>
    ValidatorChangeApproved = 7,

    /// <summary>The subject's voting power changes two heights later.</summary>
    ValidatorSetChanged = 8,

    /// <summary>An authority approves the next rules-version. It is both the actor and the subject.</summary>
    RulesApproved = 9,

    /// <summary>The actor's approval completes the quorum, so the next rules-version now has an activation height.</summary>
    RulesScheduled = 10,

    /// <summary>The actor has invited the subject, a did:key.</summary>
    Invited = 11,

    /// <summary>The actor has new keys, and no devices or endpoints. The subject is the did:key of its new signing key.</summary>
    KeysRotated = 12,

    /// <summary>
    /// A stronger key has undone a key operation of the actor. The subject is the signing key that the operation had set.
    /// </summary>
    KeysUndone = 13,

    /// <summary>The subject, a did:key, is now a device of the actor.</summary>
    DeviceAdded = 14,

    /// <summary>The actor has removed its device, the subject.</summary>
    DeviceRemoved = 15,

    /// <summary>The actor has replaced its service endpoints. It is the subject too.</summary>
    EndpointsSet = 16,

    /// <summary>The actor has published the target, a post.</summary>
    Posted = 17,

    /// <summary>The actor's new post replies to the target, a post of the subject.</summary>
    Replied = 18,

    /// <summary>The actor's new post quotes the target, a post of the subject.</summary>
    Quoted = 19,

    /// <summary>The target, a new or edited post of the actor, newly mentions the subject.</summary>
    Mentioned = 20,

    /// <summary>The actor has edited the target. The amount is the number of the new revision.</summary>
    PostEdited = 21,

    /// <summary>The actor has deleted the target.</summary>
    PostDeleted = 22,

    /// <summary>The actor has deleted a reply to the target, a post of the subject.</summary>
    ReplyDeleted = 23,

    /// <summary>The actor has deleted a quote of the target, a post of the subject.</summary>
    QuoteDeleted = 24,

    /// <summary>The actor has reacted to the target, a post of the subject.</summary>
    Reacted = 25,

    /// <summary>The actor has taken back its reaction to the target, a post of the subject.</summary>
    Unreacted = 26,

    /// <summary>The actor asks the subject to be friends.</summary>
    FriendRequested = 27,

    /// <summary>The actor has accepted the subject's request.</summary>
    FriendAccepted = 28,

    /// <summary>The actor has declined the subject's request.</summary>
    FriendDeclined = 29,

    /// <summary>The actor has ended its friendship with the subject, or withdrawn its request.</summary>
    Unfriended = 30,

    /// <summary>The actor has a new profile.</summary>
    ProfileSet = 31,

    /// <summary>The actor has anchored a batch. The target is its root, and the amount its count.</summary>
    Anchored = 32,

    /// <summary>The actor has labeled the target: the subject, or its post. The amount is the label's slot.</summary>
    Labeled = 33,

    /// <summary>The actor has negated a label. The target and the amount are as for <see cref="Labeled"/>.</summary>
    Unlabeled = 34,

    /// <summary>The actor has reported the target: the subject, or its post. The amount is the reason.</summary>
    Reported = 35,

    /// <summary>The actor appeals the subject's label on the target. The amount is the label's slot.</summary>
    Appealed = 36,

    /// <summary>An authority approves a first allocation. The target is its hash, and the amount its supply.</summary>
    AllocationApproved = 37,

    /// <summary>The actor's approval completes the quorum, so the chain has tokens. The details are the approval's.</summary>
    TokensAllocated = 38,

    /// <summary>The actor has sent the amount to the subject. A registration moves its key's balance in this way.</summary>
    Transferred = 39,

    /// <summary>The subject may vote for the actor, a validator. The subject is the actor if nobody else may.</summary>
    VoterAppointed = 40,

    /// <summary>The actor has made a proposal. The amount is its id, and the extra its deposit.</summary>
    ProposalSubmitted = 41,

    /// <summary>The actor has cast the subject's vote. The amount is the proposal's id, and the extra the choice.</summary>
    Voted = 42,

    /// <summary>The actor has moved the subject's proposal on. The amount is its id, and the extra its new stage.</summary>
    ProposalAdvanced = 43,

    /// <summary>The treasury has paid the amount to the subject, by the actor's proposal. The extra is its id.</summary>
    TreasuryPaid = 44,

    /// <summary>The actor's parameter change applies from the next height. The amount is its id, and the extra the value.</summary>
    ParameterChanged = 45,

    /// <summary>The actor, a validator, has the rules-version that the amount names.</summary>
    UpgradeSignalled = 46,

    /// <summary>The actor's upgrade lacks signals. The amount is its version, and the extra its new height, or 0 if dropped.</summary>
    UpgradePostponed = 47,

    /// <summary>The actor's upgrade applies from the next height. The amount is its version, and the extra that height.</summary>
    Upgraded = 48,

    /// <summary>The actor operates the subject, a new candidate. The amount is its commission.</summary>
    CandidateRegistered = 49,

    /// <summary>The actor has changed the subject's commission to the amount.</summary>
    CommissionSet = 50,

    /// <summary>The actor has bonded the amount with the subject. The extra is the shares that it now holds.</summary>
    Delegated = 51,

    /// <summary>The actor unbonds the amount from the subject. The extra is the shares that it still holds.</summary>
    Undelegated = 52,

    /// <summary>The actor has collected the amount that has unbonded from the subject.</summary>
    Withdrawn = 53,

    /// <summary>The actor has ended the subject's jailing.</summary>
    Unjailed = 54,

    /// <summary>The subject has lost the amount. The extra is the id of the proposal, or 0 for a double signature.</summary>
    Slashed = 55,

    /// <summary>An appeal has returned the amount to the subject's pools. The extra is the slash's proposal.</summary>
    SlashRefunded = 56,

    /// <summary>The amount in the subject's escrow goes to the treasury. The extra is the slash's proposal.</summary>
    SlashForfeited = 57,

    /// <summary>The subject has earned the amount in this epoch. The extra is the actor's commission from it.</summary>
    RewardsIssued = 58,

    /// <summary>The actor's switch applies. The amount is the policy, and the extra its first height.</summary>
    VotingPowerSwitched = 59,

    /// <summary>The actor's switch is dropped, because too few candidates are left. The amount is the policy.</summary>
    SwitchDropped = 60,

    /// <summary>
    /// An election has changed the set from the height in the extra. The target is its hash, the amount its size, and the
    /// actor its strongest member.
    /// </summary>
    ValidatorsElected = 61,

    /// <summary>
    /// The actor claims the domain whose hash is the target, or none if that is zero. The amount is the time until which it
    /// is verified already.
    /// </summary>
    DomainClaimed = 62,

    /// <summary>The subject's domain is verified until the time in the amount. The target is the hash of its last two labels.</summary>
    DomainAttested = 63,

    /// <summary>The actor has linked the subject, a did:key.</summary>
    KeyLinked = 64,

    /// <summary>The actor has unlinked the subject.</summary>
    KeyUnlinked = 65,

    /// <summary>The actor has changed who may reply in the thread that the target begins. The amount is the limit.</summary>
    RepliesLimited = 66,

    /// <summary>The actor has hidden the target, a reply of the subject.</summary>
    ReplyHidden = 67,

    /// <summary>The actor shows the target again, a reply of the subject.</summary>
    ReplyUnhidden = 68,

    /// <summary>The actor has deleted its account. The amount is the last block time at which that can be undone.</summary>
    AccountDeleted = 69,

    /// <summary>A key operation has undone the deletion of the actor's account.</summary>
    AccountRestored = 70,

    /// <summary>The actor's new post is a repost of the target, a post of the subject.</summary>
    Reposted = 71,

    /// <summary>The actor has taken back its repost of the target, a post of the subject.</summary>
    RepostDeleted = 72,

    /// <summary>The actor blocks the subject publicly.</summary>
    PersonBlocked = 73,

    /// <summary>The actor has lifted its public block of the subject.</summary>
    PersonUnblocked = 74,
}

/// <summary>
/// The extra fields of an event from rules-version 2 on. The event's type defines their meaning. An unused field is zero.
/// </summary>
public readonly record struct EventDetail(Hash256 Target, ulong Amount, ulong Extra);

/// <summary>
/// A typed, ordered fact of the chain, numbered (height, index); a leaf of the event root.
/// Feeds, notifications and subscriptions are built from it.
/// </summary>
public sealed record LedgerEvent(ulong Height, uint Index, LedgerEventType Type, Did Actor, Did Subject, Hash256 TransactionId)
{
    /// <summary>Size of the encoding in bytes, without a detail.</summary>
    public const int Size = 8 + 4 + 2 + Did.Size + Did.Size + Hash256.Size;

    /// <summary>Size of the encoding in bytes, with a detail.</summary>
    public const int DetailedSize = Size + Hash256.Size + 8 + 8;

    /// <summary>Marks the encoded type of an event that has a detail, so that a reader knows the format without the block header.</summary>
    private const ushort DetailFlag = 0x8000;

    private const int TypeOffset = 8 + 4;

    /// <summary>Null under rules-version 1.</summary>
    public EventDetail? Detail { get; init; }

    /// <summary>The event's position. A subscription that starts there receives this event first.</summary>
    public EventCursor Cursor => new(Height, Index);

    /// <summary>Whether some key may no longer sign for the actor after this event.</summary>
    public bool RevokesKey =>
        Type is LedgerEventType.KeysRotated or LedgerEventType.DeviceRemoved or LedgerEventType.AccountDeleted;

    /// <summary>The type as clients see it, e.g. IDENTITY_REGISTERED.</summary>
    public string TypeName => UpperSnakeCase.Of(Type.ToString());

    /// <summary>Writes the leaf of the event root: <see cref="Size"/> bytes, or <see cref="DetailedSize"/> with a detail.</summary>
    public void Encode(CanonicalWriter writer)
    {
        writer.U64(Height).U32(Index).U16((ushort)((ushort)Type | (Detail is null ? 0 : DetailFlag)));
        Actor.Encode(writer);
        Subject.Encode(writer);
        writer.Hash(TransactionId);
        if (Detail is { } detail) writer.Hash(detail.Target).U64(detail.Amount).U64(detail.Extra);
    }

    /// <summary>The size of the event that these bytes begin with. All events of a block have one size.</summary>
    public static int SizeAt(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= Size && (BinaryPrimitives.ReadUInt16BigEndian(bytes[TypeOffset..]) & DetailFlag) != 0 ? DetailedSize : Size;

    /// <summary>Reads an event with or without a detail.</summary>
    /// <exception cref="MalformedException">The input is truncated or has an unknown type.</exception>
    public static LedgerEvent Decode(ref CanonicalReader reader)
    {
        var (height, index, type) = (reader.U64(), reader.U32(), reader.U16());
        return new LedgerEvent(height, index, TypeOf(type), Did.Decode(ref reader), Did.Decode(ref reader), reader.Hash())
        {
            Detail = (type & DetailFlag) == 0 ? null : new EventDetail(reader.Hash(), reader.U64(), reader.U64()),
        };
    }

    /// <summary>Reads only the fields that filters use. The reader stops after the subject.</summary>
    /// <exception cref="MalformedException">The input is truncated or has an unknown type.</exception>
    public static (LedgerEventType Type, Did Actor, Did Subject) DecodeKind(ref CanonicalReader reader)
    {
        reader.Raw(TypeOffset);
        return (TypeOf(reader.U16()), Did.Decode(ref reader), Did.Decode(ref reader));
    }

    private static LedgerEventType TypeOf(ushort encoded)
    {
        var type = (LedgerEventType)(encoded & ~DetailFlag);
        return Enum.IsDefined(type) ? type : throw new MalformedException($"{(ushort)type} is not an event type");
    }
}

/// <summary>The position of an event: <c>height:index</c>. A subscription starts at its cursor, inclusive.</summary>
public readonly record struct EventCursor(ulong Height, uint Index) : IComparable<EventCursor>
{
    /// <summary>The maximum length of a cursor's text, in characters.</summary>
    private const int MaxLength = 31;

    /// <summary>The cursor at which to resume after the event at this one. It is legal also if that event was its block's last.</summary>
    public EventCursor Next() => this with { Index = Index + 1 };

    /// <summary>Orders cursors by height, then by index.</summary>
    public int CompareTo(EventCursor other) => Height != other.Height ? Height.CompareTo(other.Height) : Index.CompareTo(other.Index);

    /// <summary>
    /// Parses <c>height:index</c>, or just <c>height</c> for that block's first event. The numbers may contain only decimal digits.
    /// </summary>
    /// <exception cref="FormatException">The text matches neither format.</exception>
    public static EventCursor Parse(string text) => TryParse(text, out var cursor) ? cursor : throw new FormatException(
        $"'{(text.Length > MaxLength ? text[..MaxLength] + "…" : text)}' is not a cursor: write height:index, e.g. 12:0");

    /// <summary>As <see cref="Parse"/>, but returns false instead of throwing.</summary>
    public static bool TryParse(string text, out EventCursor cursor)
    {
        cursor = default;
        var colon = text.IndexOf(':', StringComparison.Ordinal);
        ReadOnlySpan<char> height = colon < 0 ? text : text.AsSpan(0, colon);
        ReadOnlySpan<char> index = colon < 0 ? "0" : text.AsSpan(colon + 1);
        if (!ulong.TryParse(height, NumberStyles.None, provider: null, out var h)) return false;
        if (!uint.TryParse(index, NumberStyles.None, provider: null, out var i)) return false;
        cursor = new EventCursor(h, i);
        return true;
    }

    /// <summary><c>height:index</c>, which <see cref="Parse"/> reads.</summary>
    public override string ToString() => $"{Height}:{Index}";

    /// <summary>Compares in the order of <see cref="CompareTo"/>.</summary>
    public static bool operator <(EventCursor left, EventCursor right) => left.CompareTo(right) < 0;

    /// <summary>Compares in the order of <see cref="CompareTo"/>.</summary>
    public static bool operator >(EventCursor left, EventCursor right) => left.CompareTo(right) > 0;

    /// <summary>Compares in the order of <see cref="CompareTo"/>.</summary>
    public static bool operator <=(EventCursor left, EventCursor right) => left.CompareTo(right) <= 0;

    /// <summary>Compares in the order of <see cref="CompareTo"/>.</summary>
    public static bool operator >=(EventCursor left, EventCursor right) => left.CompareTo(right) >= 0;
}
