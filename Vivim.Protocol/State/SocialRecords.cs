using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Protocol.State;

/// <summary>A person's reaction to a post.</summary>
/// <param name="Author">The author of the post.</param>
public sealed record ReactionRecord(Did Author, string Emoji, EventCursor Since)
{
    /// <summary>The state value under <see cref="SocialKey.Reaction"/>.</summary>
    public byte[] ToBytes() => new CanonicalWriter().Person(Author).Text(Emoji).Cursor(Since).ToArray();

    /// <summary>Reads the state value that <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not a reaction.</exception>
    public static ReactionRecord FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        return SocialCoding.Whole(
            new ReactionRecord(reader.Person(), reader.Text(ReactAction.MaxBytes), reader.Cursor()), ref reader);
    }
}

/// <summary>A friendship, or the open request for one.</summary>
/// <param name="Since">The cursor of the request, or of its acceptance.</param>
public sealed record FriendshipRecord(Did Requester, bool IsAccepted, EventCursor Since)
{
    /// <summary>The state value under <see cref="SocialKey.Friendship"/>.</summary>
    public byte[] ToBytes() => new CanonicalWriter().Person(Requester).Flag(IsAccepted).Cursor(Since).ToArray();

    /// <summary>Reads the state value that <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not a friendship.</exception>
    public static FriendshipRecord FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        return SocialCoding.Whole(new FriendshipRecord(reader.Person(), reader.Flag(), reader.Cursor()), ref reader);
    }
}

/// <summary>A person's commitment to a batch of objects outside the chain.</summary>
public sealed record AnchorRecord(Did Author, Hash256 Root, uint Count, string Kind, ulong Height)
{
    /// <summary>The state value under <see cref="SocialKey.Anchor"/>.</summary>
    public byte[] ToBytes() => new CanonicalWriter().Person(Author).Hash(Root).U32(Count).Text(Kind).U64(Height).ToArray();

    /// <summary>Reads the state value that <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not an anchor.</exception>
    public static AnchorRecord FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var (author, root, count) = (reader.Person(), reader.Hash(), reader.U32());
        return SocialCoding.Whole(new AnchorRecord(author, root, count, reader.Text(Fields.MaxWordBytes), reader.U64()), ref reader);
    }
}

/// <summary>A label that is in force.</summary>
/// <param name="Appeal">The reason of its appeal, or empty.</param>
public sealed record LabelRecord(string Value, string Reason, Cid? Evidence, uint PolicyVersion, string Appeal)
{
    /// <summary>The state value under <see cref="SocialKey.Label"/>.</summary>
    public byte[] ToBytes() => new CanonicalWriter().Text(Value).Text(Reason).Flag(Evidence is not null)
        .Raw(Evidence?.ToBytes()).U32(PolicyVersion).Text(Appeal).ToArray();

    /// <summary>Reads the state value that <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not a label.</exception>
    public static LabelRecord FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var (value, reason) = (reader.Text(Fields.MaxWordBytes), reader.Text(Fields.MaxReasonBytes));
        Cid? evidence = reader.Flag() ? Cid.FromBytes(reader.Raw(Cid.Size)) : null;
        return SocialCoding.Whole(new LabelRecord(value, reason, evidence, reader.U32(), reader.Text(Fields.MaxReasonBytes)), ref reader);
    }
}
