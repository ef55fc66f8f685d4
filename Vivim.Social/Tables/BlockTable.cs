using System.Data;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Social.Tables;

/// <summary>That one person blocks another.</summary>
internal readonly record struct BlockPair(Did Blocker, Did Blocked);

/// <summary>
/// The blocks that change what all readers see: the chain's public ones, and a copy of the confirmed ones among this
/// cluster's preferences.
/// </summary>
internal static class BlockTable
{
    internal const string Schema = """
        CREATE TABLE block (
          blocker INTEGER, blocked INTEGER, is_public INTEGER, PRIMARY KEY (blocker, blocked, is_public)) WITHOUT ROWID;
        """;

    /// <summary>A condition on two expressions with the numbers of persons.</summary>
    public static string Blocks(string blocker, string blocked) =>
        $"EXISTS (SELECT 1 FROM block WHERE blocker = {blocker} AND blocked = {blocked})";

    public static void ClearPublic(FeedConnection feeds) => feeds.Execute("DELETE FROM block WHERE is_public");

    /// <summary>Applies a public block or its end, and ignores other facts.</summary>
    public static void Apply(FeedConnection feeds, SocialFact fact)
    {
        if (fact is SocialFact.Block block) Put(feeds, new BlockPair(block.Blocker, block.Blocked), isPublic: true, block.IsInForce);
    }

    /// <summary>Replaces the private blocks.</summary>
    /// <param name="blocker">Whose they are, or null for everybody's.</param>
    public static void ReplacePrivate(FeedConnection feeds, Did? blocker, IReadOnlyCollection<BlockPair> wanted)
    {
        const string select = """
            SELECT one.hash AS blocker, other.hash AS blocked
            FROM block CROSS JOIN name one ON one.id = blocker CROSS JOIN name other ON other.id = blocked WHERE NOT is_public
            """;
        var present = feeds.Query(
            blocker is null ? select : $"{select} AND block.blocker = $0",
            row => new BlockPair(PersonOf(row["blocker"]), PersonOf(row["blocked"])),
            blocker is { } person ? feeds.Find(person.Identifier) : 0);
        foreach (var gone in present.Except(wanted)) Put(feeds, gone, isPublic: false, isInForce: false);
        foreach (var added in wanted.Except(present)) Put(feeds, added, isPublic: false, isInForce: true);
    }

    /// <summary>Lists whom a person blocks.</summary>
    public static List<Did> ListBlocked(FeedConnection feeds, Did blocker) => feeds.Query(
        "SELECT DISTINCT hash FROM block CROSS JOIN name ON id = blocked WHERE blocker = $0",
        row => PersonOf(row[0]),
        feeds.Find(blocker.Identifier));

    private static Did PersonOf(object hash) => new(DidMethod.Vivim, new Hash256((byte[])hash));

    private static void Put(FeedConnection feeds, BlockPair pair, bool isPublic, bool isInForce)
    {
        var blocker = feeds.Name(pair.Blocker);
        var blocked = feeds.Name(pair.Blocked);
        feeds.Execute(
            isInForce
                ? "REPLACE INTO block (blocker, blocked, is_public) VALUES ($0, $1, $2)"
                : "DELETE FROM block WHERE blocker = $0 AND blocked = $1 AND is_public = $2",
            blocker, blocked, isPublic);
        var replies = feeds.Query(
            """
            SELECT reply.cursor FROM post reply CROSS JOIN post first ON first.id = reply.thread
            WHERE reply.author = $1 AND reply.parent > 0 AND first.author = $0
            """,
            row => row.GetInt64(0),
            blocker, blocked);
        replies.ForEach(feeds.Changes.MarkText);
    }
}
