using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Social.Tables;

/// <summary>
/// The devices that agents have used, and the posts that they have signed. A rebuild keeps these tables, because the
/// state has neither a post's signer nor a removed device.
/// </summary>
internal static class AttributionTables
{
    /// <summary>A key can be added again, so its name depends on the cursor. It is null for any other purpose.</summary>
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS agent_device (
          person INTEGER, key BLOB, cursor INTEGER, name TEXT, PRIMARY KEY (person, key, cursor)) WITHOUT ROWID;
        CREATE TABLE IF NOT EXISTS attribution (post INTEGER PRIMARY KEY, device TEXT NOT NULL);
        CREATE TABLE IF NOT EXISTS attribution_position (id INTEGER PRIMARY KEY, next INTEGER NOT NULL);
        """;

    /// <summary>Returns the first event that the tables lack, or null if they are new.</summary>
    public static EventCursor? ReadPosition(FeedConnection feeds) => feeds
        .Query("SELECT next FROM attribution_position", row => (EventCursor?)FeedConnection.CursorOf(row.GetInt64(0)))
        .SingleOrDefault();

    public static void WritePosition(FeedConnection feeds, EventCursor next) =>
        feeds.Execute("REPLACE INTO attribution_position (id, next) VALUES (1, $0)", FeedConnection.NumberOf(next));

    /// <summary>Records an agent's device, or that such a device's key has got another purpose.</summary>
    public static void AddDevice(FeedConnection feeds, Hash256 person, Device device, EventCursor since)
    {
        var isAgent = device.IsAgent;
        if (!isAgent && !HasAgent(feeds, person)) return;
        feeds.Execute(
            "REPLACE INTO agent_device (person, key, cursor, name) VALUES ($0, $1, $2, nullif($3, ''))",
            feeds.Name(person), device.Key.Bytes.ToArray(), FeedConnection.NumberOf(since), isAgent ? device.Name : "");
    }

    public static bool HasAnyAgent(FeedConnection feeds) =>
        feeds.Query("SELECT 1 FROM agent_device LIMIT 1", static _ => true).Count > 0;

    /// <summary>Whether a person has ever had an agent's device.</summary>
    public static bool HasAgent(FeedConnection feeds, Hash256 person) =>
        feeds.Query("SELECT 1 FROM agent_device WHERE person = $0 LIMIT 1", static _ => true, feeds.Find(person)).Count > 0;

    /// <summary>Attributes the post of a POSTED event to its signer, if that was an agent's device at the time.</summary>
    public static void Attribute(FeedConnection feeds, LedgerEvent posted, PublicKey signer)
    {
        var post = feeds.Name(posted.TransactionId);
        feeds.Changes.MarkPost(post);
        feeds.Execute(
            """
            REPLACE INTO attribution (post, device) SELECT $0, name FROM (
              SELECT name FROM agent_device WHERE person = $1 AND key = $2 AND cursor < $3 ORDER BY cursor DESC LIMIT 1)
            WHERE name IS NOT NULL
            """,
            post, feeds.Name(posted.Actor), signer.Bytes.ToArray(), FeedConnection.NumberOf(posted.Cursor));
    }
}
