using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.State;

/// <summary>
/// The state keys of posts, threads, reposts, reactions, friendships, profiles, anchors, labels, blocks and deleted accounts
/// (docs/spec/social.md).
/// </summary>
public static class SocialKey
{
    /// <summary>The first byte of each kind of key.</summary>
    public const byte PostTag = (byte)'P', RevisionTag = (byte)'H', ReactionTag = (byte)'x', FriendshipTag = (byte)'y';

    /// <inheritdoc cref="PostTag"/>
    public const byte ProfileTag = (byte)'u', AnchorTag = (byte)'A', LabelTag = (byte)'l';

    /// <inheritdoc cref="PostTag"/>
    public const byte ReplyLimitTag = (byte)'O', HiddenReplyTag = (byte)'M', DeletionTag = (byte)'Z', FriendshipEndTag = (byte)'Y';

    /// <inheritdoc cref="PostTag"/>
    public const byte RepostTag = (byte)'+', BlockTag = (byte)'-';

    /// <summary>The prefixes of all keys that <see cref="SocialFact.Of"/> reads.</summary>
    public static IReadOnlyList<byte[]> FactPrefixes =>
    [
        [PostTag], [RevisionTag], [ReactionTag], [FriendshipTag], [LabelTag], [StateKey.EdgeTag], [ProfileTag],
        [ReplyLimitTag], [HiddenReplyTag], [DeletionTag], [BlockTag],
    ];

    /// <summary>A <see cref="PostRecord"/>.</summary>
    public static byte[] Post(in Hash256 id) => [PostTag, .. id.Bytes];

    /// <summary>A <see cref="State.Revision"/> that an edit has replaced. The first has the number 0.</summary>
    public static byte[] Revision(in Hash256 post, uint number) =>
        [RevisionTag, .. post.Bytes, .. new CanonicalWriter(4).U32(number).Written];

    /// <summary>A <see cref="ReactionRecord"/>.</summary>
    public static byte[] Reaction(in Hash256 post, in Did person) => [ReactionTag, .. post.Bytes, .. person.Identifier.Bytes];

    /// <summary>The id of a person's repost of a post.</summary>
    public static byte[] Repost(in Hash256 post, in Did person) => [RepostTag, .. post.Bytes, .. person.Identifier.Bytes];

    /// <summary>The height of a public block: a u64.</summary>
    public static byte[] Block(in Did blocker, in Did blocked) => [BlockTag, .. blocker.Identifier.Bytes, .. blocked.Identifier.Bytes];

    /// <summary>A <see cref="FriendshipRecord"/>. Both orders of the persons give the same key.</summary>
    public static byte[] Friendship(in Did one, in Did other) => one.Identifier.CompareTo(other.Identifier) <= 0
        ? [FriendshipTag, .. one.Identifier.Bytes, .. other.Identifier.Bytes]
        : Friendship(other, one);

    /// <summary>The height at which a friendship of two persons last ended, as a u64. Rules-version 5 writes it.</summary>
    public static byte[] FriendshipEnd(in Did one, in Did other) => [FriendshipEndTag, .. Friendship(one, other).AsSpan(1)];

    /// <summary>The <see cref="State.Revision"/> of a person's profile.</summary>
    public static byte[] Profile(in Did person) => [ProfileTag, .. person.Identifier.Bytes];

    /// <summary>An <see cref="AnchorRecord"/>.</summary>
    public static byte[] Anchor(in Hash256 id) => [AnchorTag, .. id.Bytes];

    /// <summary>A <see cref="LabelRecord"/>.</summary>
    public static byte[] Label(in Hash256 target, in Did labeler, ulong slot) =>
        [LabelTag, .. target.Bytes, .. labeler.Identifier.Bytes, .. new CanonicalWriter(8).U64(slot).Written];

    /// <summary>Who may reply in the thread that a post begins: a u8. Absent if everybody may.</summary>
    public static byte[] ReplyLimit(in Hash256 post) => [ReplyLimitTag, .. post.Bytes];

    /// <summary>The height at which a thread's author has hidden a reply: a u64. Absent if it is not hidden.</summary>
    public static byte[] HiddenReply(in Hash256 reply) => [HiddenReplyTag, .. reply.Bytes];

    /// <summary>A <see cref="DeletionRecord"/>.</summary>
    public static byte[] Deletion(in Did person) => [DeletionTag, .. person.Identifier.Bytes];

    /// <summary>The first 8 bytes of SHA-256 of a label's value. An event has room for this number, but not for the value.</summary>
    public static ulong SlotOf(string value) => new CanonicalReader(Hash256.Of(System.Text.Encoding.ASCII.GetBytes(value)).Bytes).U64();

    /// <summary>Whether a key has one of the tags of this class.</summary>
    public static bool IsSocial(ReadOnlySpan<byte> key) =>
        key is [PostTag or RevisionTag or ReactionTag or FriendshipTag or ProfileTag or AnchorTag or LabelTag, ..]
            or [ReplyLimitTag or HiddenReplyTag or DeletionTag or FriendshipEndTag or RepostTag or BlockTag, ..]
        && key.Length <= StateKey.MaxSize;

    /// <summary>The keys of the facts that an event has changed, except for follows.</summary>
    public static IEnumerable<byte[]> ChangedBy(LedgerEvent happened) =>
        happened.Detail is not var (target, amount, _) ? [] : happened.Type switch
        {
            LedgerEventType.Posted or LedgerEventType.PostDeleted => [Post(target)],
            LedgerEventType.Mentioned when target != happened.TransactionId => [Post(target)],
            LedgerEventType.PostEdited => [Post(target), Revision(target, (uint)amount - 1)],
            LedgerEventType.Reacted or LedgerEventType.Unreacted => [Reaction(target, happened.Actor)],
            >= LedgerEventType.FriendRequested and <= LedgerEventType.Unfriended => [Friendship(happened.Actor, happened.Subject)],
            LedgerEventType.ProfileSet => [Profile(happened.Actor)],
            LedgerEventType.Labeled or LedgerEventType.Unlabeled => [Label(target, happened.Actor, amount)],
            LedgerEventType.Appealed => [Label(target, happened.Subject, amount)],
            LedgerEventType.RepliesLimited => [ReplyLimit(target)],
            LedgerEventType.ReplyHidden or LedgerEventType.ReplyUnhidden => [HiddenReply(target)],
            LedgerEventType.AccountDeleted or LedgerEventType.AccountRestored => [Deletion(happened.Actor)],
            LedgerEventType.PersonBlocked or LedgerEventType.PersonUnblocked => [Block(happened.Actor, happened.Subject)],
            _ => [],
        };
}
