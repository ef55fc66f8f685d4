using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Social.Tables;

namespace Vivim.Agents.Moderation.Waves;

/// <summary>What the search for waves keeps of a post's revision, in memory only.</summary>
/// <param name="Addressed">The other people whom it answers or mentions.</param>
internal sealed record PostSketch(
    Hash256 Id, EventCursor Created, long TimeMs, Did Author, IReadOnlyList<Did> Addressed, TextSketch Text)
{
    public uint Revision { get; init; }

    /// <summary>Whether it only goes on with its author's own thread.</summary>
    public bool IsContinuation { get; init; }

    public static PostSketch Of(IndexedPost post)
    {
        var record = post.Record;
        var addressed = record.ReplyTo is { } parent ? record.Mentions.Append(parent.Author) : record.Mentions;
        List<Did> others = [.. addressed.Distinct().Where(person => person != record.Author)];
        return new PostSketch(
            post.Id, record.Created, record.TimeMs, record.Author, others, new TextSketch(post.JoinTexts()))
        {
            Revision = record.Edits,
            IsContinuation = record.ReplyTo is not null && others.Count == 0,
        };
    }
}
