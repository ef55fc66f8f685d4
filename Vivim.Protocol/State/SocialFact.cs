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

    public sealed record Post(Hash256 Id, PostRecord Record) : SocialFact;

    /// <summary>A revision that an edit has replaced.</summary>
    public sealed record OldRevision(Hash256 PostId, Revision Record) : SocialFact;

    public sealed record Edge(Did Follower, Did Followee, EventCursor? Since) : SocialFact;

    public sealed record Reaction(Hash256 PostId, Did Person, ReactionRecord? Record) : SocialFact;

    public sealed record Friendship(Did One, Did Other, FriendshipRecord? Record) : SocialFact;

    public sealed record Label(Hash256 Target, Did Labeler, ulong Slot, LabelRecord? Record) : SocialFact;

    /// <summary>Reads a row whose key has one of <see cref="SocialKey.FactPrefixes"/>.</summary>
    /// <exception cref="MalformedException">The row is something else. Posts and revisions are never absent.</exception>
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
            SocialKey.LabelTag => new Label(parts.Hash(), parts.Person(), parts.U64(), value is null ? null : LabelRecord.FromBytes(value)),
            _ => EdgeOf(StateKey.ParseEdge(key), value),
        };

        static Edge EdgeOf((Did Follower, Did Followee) edge, byte[]? value) =>
            new(edge.Follower, edge.Followee, value is null ? null : EdgeRecord.FromBytes(value).Since);
    }
}
