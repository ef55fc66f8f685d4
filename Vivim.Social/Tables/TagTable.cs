using Vivim.Protocol.Content;
using Vivim.Protocol.Feeds;

namespace Vivim.Social.Tables;

/// <summary>The hashtags of the stored documents of posts.</summary>
internal static class TagTable
{
    internal const string Schema = """
        CREATE TABLE post_tag (tag TEXT, cursor INTEGER, PRIMARY KEY (tag, cursor)) WITHOUT ROWID;
        CREATE INDEX tag_by_cursor ON post_tag (cursor);
        """;

    /// <summary>The one spelling of all tags that are equal. It is never empty, and has no space.</summary>
    public static string KeyOf(string tag) => Scripts.FoldCase(tag) is { Length: > 0 } folded ? folded.Replace(' ', '_') : tag;

    public static void Add(FeedConnection feeds, long cursor, Document document)
    {
        foreach (var tag in document.Tags)
        {
            feeds.Execute("INSERT OR IGNORE INTO post_tag (tag, cursor) VALUES ($0, $1)", KeyOf(tag), cursor);
        }
    }

    public static void Remove(FeedConnection feeds, long cursor) => feeds.Execute("DELETE FROM post_tag WHERE cursor = $0", cursor);

    public static void Clear(FeedConnection feeds) => feeds.Execute("DELETE FROM post_tag");
}
