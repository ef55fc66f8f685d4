using Vivim.Protocol.State;
using Vivim.Protocol.V1;

namespace Vivim.Social.Tables;

/// <summary>The projection of what authors have decided about their threads. Applying a fact again changes nothing.</summary>
internal static class ThreadTables
{
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS reply_limit (post INTEGER PRIMARY KEY, value INTEGER NOT NULL);
        CREATE TABLE IF NOT EXISTS hidden_reply (post INTEGER PRIMARY KEY);
        """;

    public static void Clear(FeedConnection feeds)
    {
        feeds.Execute("DELETE FROM reply_limit");
        feeds.Execute("DELETE FROM hidden_reply");
    }

    /// <summary>Applies a limit or a hidden reply, and ignores other facts.</summary>
    public static void Apply(FeedConnection feeds, SocialFact fact)
    {
        switch (fact)
        {
            case SocialFact.ThreadLimit limit:
                PutLimit(feeds, feeds.Name(limit.PostId), limit.Limit);
                break;
            case SocialFact.HiddenReply reply:
                PutHidden(feeds, feeds.Name(reply.PostId), reply.IsHidden);
                break;
        }
    }

    private static void PutLimit(FeedConnection feeds, long thread, ReplyLimit limit)
    {
        feeds.Execute("DELETE FROM reply_limit WHERE post = $0", thread);
        if (limit != ReplyLimit.None)
            feeds.Execute("INSERT INTO reply_limit (post, value) VALUES ($0, $1)", thread, (int)limit);
        feeds.Query("SELECT id FROM post WHERE thread = $0", row => row.GetInt64(0), thread).ForEach(feeds.Changes.MarkPost);
    }

    private static void PutHidden(FeedConnection feeds, long reply, bool isHidden)
    {
        feeds.Execute(
            isHidden ? "REPLACE INTO hidden_reply (post) VALUES ($0)" : "DELETE FROM hidden_reply WHERE post = $0",
            reply);
        feeds.Query("SELECT cursor FROM post WHERE id = $0", row => row.GetInt64(0), reply).ForEach(feeds.Changes.MarkText);
    }
}
