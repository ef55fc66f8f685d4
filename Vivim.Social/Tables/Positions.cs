using System.Data;
using Vivim.Protocol.Transactions;

namespace Vivim.Social.Tables;

/// <summary>How far a projection is.</summary>
/// <param name="Next">The first event that it has not applied.</param>
/// <param name="CopiedAt">The height at which its copy of the state ended. The copy is consistent only after that height's events.</param>
internal sealed record Position(EventCursor Next, ulong CopiedAt)
{
    /// <summary>The last height of which all events are applied.</summary>
    public ulong Height => Next.Height - 1;

    public bool IsConsistent => Height >= CopiedAt;
}

/// <summary>The position of each projection, by its name.</summary>
internal static class Positions
{
    internal const string Schema = "CREATE TABLE IF NOT EXISTS position (name TEXT PRIMARY KEY, next INTEGER, copied_at INTEGER);";

    /// <summary>Null until the projection has copied the state.</summary>
    public static Position? PositionOf(this FeedConnection feeds, string name) => feeds.Query(
        "SELECT next, copied_at FROM position WHERE name = $0 AND next IS NOT NULL",
        row => new Position(FeedConnection.CursorOf(row.GetInt64("next")), (ulong)row.GetInt64("copied_at")),
        name).SingleOrDefault();

    /// <summary>Forgets a projection's position, before it copies the state.</summary>
    public static int BeginCopy(this FeedConnection feeds, string name) => feeds.Execute("REPLACE INTO position (name) VALUES ($0)", name);

    /// <summary>Records a position.</summary>
    /// <returns>Null if the file was replaced since <see cref="BeginCopy"/>. The projection must then begin again.</returns>
    public static Position? Move(this FeedConnection feeds, string name, Position to) => feeds.Execute(
        "UPDATE position SET next = $1, copied_at = $2 WHERE name = $0", name, FeedConnection.NumberOf(to.Next), (long)to.CopiedAt) == 1
        ? to
        : null;
}
