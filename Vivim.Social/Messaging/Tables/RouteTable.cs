using System.Data;
using System.Data.Common;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Tables;

/// <summary>A log of this home that another operator lacks a part of.</summary>
/// <param name="Person">One of the members at that operator.</param>
/// <param name="Delivered">The head that the operator has reported last.</param>
internal sealed record Delivery(string Circle, string Operator, string Person, ulong Delivered, CircleKind Kind);

/// <summary>The messages that another operator lacks.</summary>
/// <param name="Oldest">The sequence of the oldest, which tells its time.</param>
internal sealed record Undelivered(string Operator, long Circles, ulong Oldest);

/// <summary>Where the members have their mailboxes, and how far those operators have each log.</summary>
internal static class RouteTable
{
    public const int PageSize = 200;

    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS circle_route (person TEXT PRIMARY KEY, operator TEXT NOT NULL);
        CREATE INDEX IF NOT EXISTS circle_route_operator ON circle_route (operator);
        CREATE TABLE IF NOT EXISTS circle_delivery (
          circle TEXT NOT NULL, operator TEXT NOT NULL, delivered BIGINT NOT NULL, PRIMARY KEY (circle, operator));
        """;

    private const string Routed = """
        FROM circle c JOIN circle_member m ON m.circle = c.id JOIN circle_route r ON r.person = m.person
        LEFT JOIN circle_delivery d ON d.circle = c.id AND d.operator = r.operator
        WHERE c.home = @p0 AND r.operator <> @p0 AND r.operator <> ''
        """;

    private const string SelectRouted = $"""
        SELECT c.id, r.operator, min(m.person) AS person, coalesce(min(d.delivered), 0) AS delivered, min(c.kind) AS kind
        {Routed}
        """;

    private const string LastDue = "CASE WHEN m.until > 0 THEN m.until ELSE c.head END";
    private const string IsDue = $"coalesce(d.delivered, 0) < {LastDue}";
    private const string SelectDue = $"{SelectRouted} AND {IsDue}";

    private const string HasNoRoute = "NOT EXISTS (SELECT 1 FROM circle_route r WHERE r.person = m.person)";

    /// <summary>Lists one page of the persons who have a route, or of the members who lack one.</summary>
    public static List<string> ListPersons(Sql sql, string after, bool isRouted) => sql.Query(
        (isRouted ? "SELECT person FROM circle_route WHERE" : $"SELECT DISTINCT person FROM circle_member m WHERE {HasNoRoute} AND")
            + $" person > @p0 ORDER BY person LIMIT {PageSize}",
        row => row.GetString(0),
        after);

    public static List<string> ListUnrouted(Sql sql, string circle) => sql.Query(
        $"SELECT person FROM circle_member m WHERE circle = @p0 AND {HasNoRoute}", row => row.GetString(0), circle);

    /// <summary>Sets each person's operator, which is empty if the person has named none.</summary>
    public static int Set(Sql sql, IReadOnlyDictionary<string, string> routes) => sql.ExecuteEach(
        """
        INSERT INTO circle_route (person, operator) VALUES (@p0, @p1) ON CONFLICT (person)
        DO UPDATE SET operator = excluded.operator WHERE circle_route.operator <> excluded.operator
        """,
        // One order on all nodes, so that their transactions cannot deadlock.
        routes.OrderBy(route => route.Key, StringComparer.Ordinal).Select(object[] (route) => [route.Key, route.Value]));

    /// <returns>The number of deleted rows.</returns>
    public static int Delete(Sql sql, string person) => sql.Execute("DELETE FROM circle_route WHERE person = @p0", person);

    public static List<Delivery> ListDueOfCircle(Sql sql, string home, string circle) =>
        sql.Query($"{SelectDue} AND c.id = @p1 GROUP BY c.id, r.operator", ReadRow, home, circle);

    /// <summary>Lists one page of what an operator lacks, ascending by circle.</summary>
    public static List<Delivery> ListDueOfOperator(Sql sql, string home, string @operator, string after) => sql.Query(
        $"{SelectDue} AND r.operator = @p1 AND c.id > @p2 GROUP BY c.id, r.operator ORDER BY c.id LIMIT {PageSize}",
        ReadRow,
        home,
        @operator,
        after);

    /// <summary>Lists the operators that lack entries of logs that have grown since a sequence.</summary>
    public static List<string> ListDueOperators(Sql sql, string home, ulong since) => sql.Query(
        $"SELECT DISTINCT r.operator {Routed} AND {IsDue} AND {LastDue} >= @p1", row => row.GetString(0), home, (long)since);

    /// <summary>Lists the other homes and replicas of the logs that have grown since a sequence, the latest first.</summary>
    public static List<string> ListPartners(Sql sql, string home, ulong since) => sql.Query(
        $"""
        SELECT operator FROM (
          SELECT r.operator, {LastDue} AS latest {Routed} UNION ALL SELECT home, head FROM circle WHERE home <> @p0) AS shared
        WHERE latest >= @p1 GROUP BY operator ORDER BY max(latest) DESC
        """,
        row => row.GetString(0),
        home,
        (long)since);

    /// <summary>Lists the operators that lack messages. Notices and pruned entries do not count.</summary>
    public static List<Undelivered> ListUndelivered(Sql sql, string home) => sql.Query(
        $"""
        SELECT operator, count(*) AS circles, min(oldest) AS oldest FROM (
          SELECT operator, (
            SELECT sequence FROM circle_entry e
            WHERE e.circle = due.id AND sequence > due.delivered AND sequence <= due.last_due AND class = @p1
            ORDER BY sequence LIMIT 1) AS oldest
          FROM (
            SELECT c.id, r.operator, coalesce(min(d.delivered), 0) AS delivered, max({LastDue}) AS last_due
            {Routed} AND {IsDue} GROUP BY c.id, r.operator) AS due) AS lacking
        WHERE oldest IS NOT NULL GROUP BY operator
        """,
        row => new Undelivered(row.GetString("operator"), row.GetInt64("circles"), (ulong)row.GetInt64("oldest")),
        home,
        (long)EntryClass.Packet);

    /// <summary>Returns null unless somebody in the circle's roster has their mailbox at the operator.</summary>
    public static Delivery? Find(Sql sql, string home, string @operator, string circle) => sql.Query(
        $"{SelectRouted} AND m.until = 0 AND r.operator = @p1 AND c.id = @p2 GROUP BY c.id, r.operator",
        ReadRow,
        [home, @operator, circle]).SingleOrDefault();

    public static int Record(Sql sql, string circle, string @operator, ulong delivered) => sql.ExecuteEach(
        """
        INSERT INTO circle_delivery (circle, operator, delivered) VALUES (@p0, @p1, @p2) ON CONFLICT (circle, operator)
        DO UPDATE SET delivered = excluded.delivered
        """,
        [[circle, @operator, (long)delivered]]);

    private static Delivery ReadRow(DbDataReader row) => new(
        row.GetString("id"),
        row.GetString("operator"),
        row.GetString("person"),
        (ulong)row.GetInt64("delivered"),
        (CircleKind)row.GetInt64("kind"));
}
