using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.State;

/// <summary>A row of the state that feeds are built from. A null record means that the row is absent.</summary>
public abstract record SocialFact
{
    private SocialFact()
    {
    }

    /// <summary>A post with its latest revision. A deleted post keeps its row.</summary>
    public sealed record Post(Hash256 Id, PostRecord Record) : SocialFact;

    /// <summary>A revision that an edit has replaced.</summary>
    public sealed record OldRevision(Hash256 PostId, Revision Record) : SocialFact;

    /// <summary>A follow. <paramref name="Since"/> is null if the follow is not in force.</summary>
    public sealed record Edge(Did Follower, Did Followee, EventCursor? Since) : SocialFact;

    /// <summary>The reaction of a person to a post. A person has at most one for each post.</summary>
    public sealed record Reaction(Hash256 PostId, Did Person, ReactionRecord? Record) : SocialFact;

    /// <summary>A friendship, or an open request for one. The record says which person asked.</summary>
    public sealed record Friendship(Did One, Did Other, FriendshipRecord? Record) : SocialFact;

    /// <summary>The latest profile of a person.</summary>
    public sealed record Profile(Did Person, Revision Record) : SocialFact;

    /// <summary>A label on a post or a person. <see cref="SocialKey.SlotOf"/> derives the slot from the label's value.</summary>
    public sealed record Label(Hash256 Target, Did Labeler, ulong Slot, LabelRecord? Record) : SocialFact;

    /// <summary>Who may reply in the thread that a post begins.</summary>
    public sealed record ThreadLimit(Hash256 PostId, V1.ReplyLimit Limit) : SocialFact;

    /// <summary>Whether a thread's author hides a reply.</summary>
    public sealed record HiddenReply(Hash256 PostId, bool IsHidden) : SocialFact;

    /// <summary>The deletion of an account.</summary>
    public sealed record Deletion(Did Person, DeletionRecord? Record) : SocialFact;

    /// <summary>Whether one person blocks another publicly.</summary>
    public sealed record Block(Did Blocker, Did Blocked, bool IsInForce) : SocialFact;

    /// <summary>A mention that an edit has added. Only its event says when, so the state has no such row.</summary>
    public sealed record LateMention(Hash256 PostId, Did Author, Did Person, EventCursor Since) : SocialFact;

    /// <summary>Reads a row whose key has one of <see cref="SocialKey.FactPrefixes"/>.</summary>
    /// <exception cref="MalformedException">The row is something else. Posts, revisions and profiles are never absent.</exception>
    public static SocialFact Of(byte[] key, byte[]? value)
    {
        var parts = new CanonicalReader(key);
        return parts.U8() switch
        {
            SocialKey.PostTag => new Post(parts.Hash(), PostRecord.FromBytes(value)),
            SocialKey.RevisionTag => new OldRevision(parts.Hash(), Revision.FromBytes(value)),
            SocialKey.ReactionTag => new Reaction(parts.Hash(), parts.Person(), value is null ? null : ReactionRecord.FromBytes(value)),
            SocialKey.FriendshipTag =>
                new Friendship(parts.Person(), parts.Person(), value is null ? null : FriendshipRecord.FromBytes(value)),
            SocialKey.ProfileTag => new Profile(parts.Person(), Revision.FromBytes(value)),
            SocialKey.LabelTag => new Label(parts.Hash(), parts.Person(), parts.U64(), value is null ? null : LabelRecord.FromBytes(value)),
            SocialKey.ReplyLimitTag => new ThreadLimit(parts.Hash(), (V1.ReplyLimit)(value?[0] ?? 0)),
            SocialKey.HiddenReplyTag => new HiddenReply(parts.Hash(), IsHidden: value is not null),
            SocialKey.DeletionTag => new Deletion(parts.Person(), DeletionRecord.FromState(value)),
            SocialKey.BlockTag => new Block(parts.Person(), parts.Person(), IsInForce: value is not null),
            _ => EdgeOf(StateKey.ParseEdge(key), value),
        };

        static Edge EdgeOf((Did Follower, Did Followee) edge, byte[]? value) =>
            new(edge.Follower, edge.Followee, value is null ? null : EdgeRecord.FromBytes(value).Since);
    }
}
