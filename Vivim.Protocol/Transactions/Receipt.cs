using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Transactions;

/// <summary>The outcome of an included transaction. Unless the code is <see cref="Ok"/>, only nonce, quota and fee are spent.</summary>
public enum ReceiptCode : ushort
{
    /// <summary>The action took effect.</summary>
    Ok = 0,

    /// <summary>The identity already exists.</summary>
    IdentityExists = 1,

    /// <summary>The key signs for an identity already.</summary>
    KeyInUse = 2,

    /// <summary>The person to follow is not registered.</summary>
    FolloweeUnknown = 3,

    /// <summary>The sender tried to follow itself.</summary>
    SelfFollow = 4,

    /// <summary>The sender follows this person already.</summary>
    AlreadyFollowing = 5,

    /// <summary>The sender does not follow this person.</summary>
    NotFollowing = 6,

    /// <summary>The change would leave the validator set empty, too large, or unchanged.</summary>
    ChangeImpossible = 7,

    /// <summary>There is no such proposal, or the authority named has no such open one.</summary>
    ProposalUnknown = 8,

    /// <summary>The sender has approved the proposal before.</summary>
    AlreadyApproved = 9,

    /// <summary>The version is not the next one, or the height is less than two ahead.</summary>
    ActivationImpossible = 10,

    /// <summary>The sender has no invitation to spend.</summary>
    NoInvitationLeft = 11,

    /// <summary>The key is invited already, or has sent a transaction.</summary>
    KeyNotNew = 12,

    /// <summary>An earlier transaction of the block changed the keys that this transaction relied on.</summary>
    KeysChanged = 13,

    /// <summary>The undo window closed between the parent block and this block.</summary>
    UndoTooLate = 14,

    /// <summary>The sender has as many devices as an identity may have.</summary>
    TooManyDevices = 15,

    /// <summary>The key is not a device of the sender.</summary>
    DeviceUnknown = 16,

    /// <summary>The new key has not agreed to sign for this identity on this chain.</summary>
    NoConsent = 17,

    /// <summary>The chain has no such post.</summary>
    PostUnknown = 18,

    /// <summary>The post is deleted.</summary>
    PostDeleted = 19,

    /// <summary>The post or the labeled target is somebody else's.</summary>
    NotTheAuthor = 20,

    /// <summary>The post has 100 revisions.</summary>
    TooManyEdits = 21,

    /// <summary>The person is not registered, or is the sender itself.</summary>
    PersonUnknown = 22,

    /// <summary>The sender has reacted to the post.</summary>
    AlreadyReacted = 23,

    /// <summary>The sender has no reaction to the post.</summary>
    NotReacted = 24,

    /// <summary>One of the two persons has requested the friendship already.</summary>
    AlreadyRequested = 25,

    /// <summary>The person has no open request to the sender.</summary>
    NoRequest = 26,

    /// <summary>The sender has no friendship with the person, and has requested none.</summary>
    NotFriends = 27,

    /// <summary>The target is neither a post nor a person.</summary>
    TargetUnknown = 28,

    /// <summary>The sender has this label on the target.</summary>
    AlreadyLabeled = 29,

    /// <summary>The labeler has no such label on the target.</summary>
    LabelUnknown = 30,

    /// <summary>The label has an appeal.</summary>
    AlreadyAppealed = 31,

    /// <summary>The chain has tokens already.</summary>
    AlreadyAllocated = 32,

    /// <summary>The deposit is below what the open proposals make it cost.</summary>
    DepositTooLow = 33,

    /// <summary>The chain or the proposer has as many open proposals as it may have.</summary>
    TooManyProposals = 34,

    /// <summary>The voting has ended.</summary>
    VotingOver = 35,

    /// <summary>The vote is not of the proposal's electorate, or its validator has not appointed the sender.</summary>
    NotAnElector = 36,

    /// <summary>The proposal's voting or its timelock has not ended.</summary>
    TooEarly = 37,

    /// <summary>The proposal is in a final stage.</summary>
    ProposalEnded = 38,

    /// <summary>The new value does not fit another parameter or a scheduled change.</summary>
    ParametersConflict = 39,

    /// <summary>The payment exceeds what the treasury may spend in this window.</summary>
    TreasuryLimit = 40,

    /// <summary>The version is not the next one.</summary>
    UpgradeImpossible = 41,

    /// <summary>The height is more than 1,000 epochs ahead, or 64 changes are scheduled already.</summary>
    ScheduleImpossible = 42,

    /// <summary>The proposal has ended before its cancellation was executed.</summary>
    CancelTooLate = 43,

    /// <summary>The key is no candidate.</summary>
    CandidateUnknown = 44,

    /// <summary>The key is a candidate already.</summary>
    CandidateExists = 45,

    /// <summary>The chain lists 1,024 candidates.</summary>
    TooManyCandidates = 46,

    /// <summary>The amount is below minSelfStake, or worth less than one share.</summary>
    StakeTooLow = 47,

    /// <summary>The sender has less than that with the candidate.</summary>
    NotEnoughStake = 48,

    /// <summary>The candidate takes no delegations, because its operator's own stake is too low.</summary>
    PoolClosed = 49,

    /// <summary>The pool was slashed to nothing.</summary>
    PoolEmpty = 50,

    /// <summary>The validator has signed twice. That cannot be undone.</summary>
    Tombstoned = 51,

    /// <summary>The sender has stake with 16 candidates, or 64 amounts that are unbonding.</summary>
    TooManyDelegations = 52,

    /// <summary>Nothing has finished unbonding yet.</summary>
    StillUnbonding = 53,

    /// <summary>Nothing of the sender is unbonding.</summary>
    NothingToWithdraw = 54,

    /// <summary>The sender is not the candidate's operator.</summary>
    NotTheOperator = 55,

    /// <summary>The validator is not in jail.</summary>
    NotJailed = 56,

    /// <summary>A jailing lasts at least until the next epoch.</summary>
    StillJailed = 57,

    /// <summary>A commission is at most 20 %, and rises by at most 1 % in an epoch.</summary>
    CommissionTooHigh = 58,

    /// <summary>Too few candidates are eligible for an election by stake.</summary>
    TooFewCandidates = 59,

    /// <summary>A slash of the validator is in escrow, or 64 slashes are.</summary>
    SlashPending = 60,

    /// <summary>The proposal has no slash in escrow, or the time for an appeal is over.</summary>
    SlashUnknown = 61,

    /// <summary>The authorities cannot change validators that stake elects.</summary>
    ElectedByStake = 62,

    /// <summary>The sender claims no domain.</summary>
    DomainUnknown = 63,

    /// <summary>The sender has linked the key.</summary>
    AlreadyLinked = 64,

    /// <summary>The sender has linked 8 keys.</summary>
    TooManyLinks = 65,

    /// <summary>The sender has not linked the key.</summary>
    LinkUnknown = 66,

    /// <summary>The thread's author does not let the sender reply.</summary>
    RepliesLimited = 67,

    /// <summary>The post is a reply, so it has no limit of its own.</summary>
    NotFirstPost = 68,

    /// <summary>The post is not another person's reply in a thread that the sender has begun.</summary>
    NotInOwnThread = 69,

    /// <summary>The reply is hidden already.</summary>
    AlreadyHidden = 70,

    /// <summary>The reply is not hidden.</summary>
    NotHidden = 71,

    /// <summary>The other person has deleted their account.</summary>
    PersonDeleted = 72,

    /// <summary>The sender has a repost of the post.</summary>
    AlreadyReposted = 73,

    /// <summary>A repost has nothing to edit, and no replies to limit.</summary>
    PostIsRepost = 74,

    /// <summary>The other person blocks the sender publicly.</summary>
    Blocked = 75,

    /// <summary>The sender blocks the person publicly.</summary>
    AlreadyBlocked = 76,

    /// <summary>The sender has no public block of the person.</summary>
    NotBlocked = 77,
}

/// <summary>
/// The outcome of the transaction at <paramref name="Index"/> in the block at <paramref name="Height"/>; a leaf of the receipt root.
/// </summary>
/// <param name="EventCount">How many events the transaction produced.</param>
public sealed record Receipt(Hash256 TransactionId, ulong Height, uint Index, ReceiptCode Code, ushort EventCount)
{
    /// <summary>Size of the encoding in bytes.</summary>
    public const int Size = Hash256.Size + 8 + 4 + 2 + 2;

    /// <summary>The code as clients see it, e.g. ALREADY_FOLLOWING.</summary>
    public string CodeName => UpperSnakeCase.Of(Code.ToString());

    /// <summary>Writes the leaf of the receipt root, <see cref="Size"/> bytes.</summary>
    public void Encode(CanonicalWriter writer) => writer.Hash(TransactionId).U64(Height).U32(Index).U16((ushort)Code).U16(EventCount);

    /// <summary>Reads what <see cref="Encode"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is truncated or has an unknown code.</exception>
    public static Receipt Decode(ref CanonicalReader reader)
    {
        var receipt = new Receipt(reader.Hash(), reader.U64(), reader.U32(), (ReceiptCode)reader.U16(), reader.U16());
        return Enum.IsDefined(receipt.Code) ? receipt : throw new MalformedException($"{(ushort)receipt.Code} is not a receipt code");
    }
}
