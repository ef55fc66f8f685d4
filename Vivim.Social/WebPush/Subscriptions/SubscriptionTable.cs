using System.Data;
using System.Data.Common;
using Vivim.Storage.Tables;

namespace Vivim.Social.WebPush.Subscriptions;

/// <summary>Where one key of a person gets its pushes.</summary>
/// <param name="Key">A did:key.</param>
internal sealed record Subscription(string Person, string Key, string Endpoint)
{
    /// <summary>The browser's point of P-256, to which pushes are encrypted.</summary>
    public required byte[] P256dh { get; init; }

    /// <summary>The browser's secret, which enters that encryption.</summary>
    public required byte[] Auth { get; init; }

    /// <summary>The host at which the browser uses the app. Push services get it as the sender's contact.</summary>
    public required string Site { get; init; }

    /// <summary>A height at which the key was the person's. A node below it cannot tell that the key is removed.</summary>
    public required ulong Height { get; init; }
}

/// <summary>
/// The subscriptions of all persons. Of one that its push service has ended, only the endpoint stays, so that a browser
/// which has not noticed learns of it.
/// </summary>
internal static class SubscriptionTable
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS push_subscription (
          person TEXT NOT NULL, device TEXT NOT NULL, endpoint TEXT NOT NULL, p256dh BYTEA NOT NULL, auth BYTEA NOT NULL,
          site TEXT NOT NULL, height BIGINT NOT NULL, PRIMARY KEY (person, device));
        """;

    public const string Erasure = "DELETE FROM push_subscription WHERE person = @p0";

    private const string Columns = "person, device, endpoint, p256dh, auth, site, height";
    private const string IsLive = "length(auth) > 0";
    private const int MaxParameters = 256;

    public static bool HasAny(Sql sql) => sql.Query($"SELECT 1 FROM push_subscription WHERE {IsLive} LIMIT 1", _ => true).Count > 0;

    /// <summary>Finds a key's row, which has no secrets if its subscription is gone.</summary>
    public static Subscription? Find(Sql sql, string person, string key) => sql
        .Query($"SELECT {Columns} FROM push_subscription WHERE person = @p0 AND device = @p1", ReadRow, person, key)
        .SingleOrDefault();

    /// <param name="withGone">Whether to include the rows of ended subscriptions.</param>
    public static List<Subscription> List(Sql sql, IEnumerable<string> persons, bool withGone) =>
    [
        .. persons.Distinct().Chunk(MaxParameters).SelectMany(some => sql.Query(
            $"""
            SELECT {Columns} FROM push_subscription
            WHERE person IN ({string.Join(", ", some.Select((_, index) => $"@p{index}"))}) AND {(withGone ? "TRUE" : IsLive)}
            """,
            ReadRow,
            [.. some])),
    ];

    public static int Write(Sql sql, Subscription row) => sql.Execute(
        $"""
        INSERT INTO push_subscription ({Columns}) VALUES (@p0, @p1, @p2, @p3, @p4, @p5, @p6) ON CONFLICT (person, device)
        DO UPDATE SET endpoint = @p2, p256dh = @p3, auth = @p4, site = @p5, height = @p6
        """,
        row.Person, row.Key, row.Endpoint, row.P256dh, row.Auth, row.Site, (long)row.Height);

    /// <summary>Ends a subscription, unless its browser has replaced it meanwhile.</summary>
    public static int MarkGone(Sql sql, Subscription row) => sql.Execute(
        "UPDATE push_subscription SET p256dh = @p3, auth = @p3 WHERE person = @p0 AND device = @p1 AND endpoint = @p2",
        row.Person, row.Key, row.Endpoint, Array.Empty<byte>());

    public static int Delete(Sql sql, string person, string key) =>
        sql.Execute("DELETE FROM push_subscription WHERE person = @p0 AND device = @p1", person, key);

    private static Subscription ReadRow(DbDataReader row) => new(
        row.GetString("person"), row.GetString("device"), row.GetString("endpoint"))
    {
        P256dh = (byte[])row["p256dh"],
        Auth = (byte[])row["auth"],
        Site = row.GetString("site"),
        Height = (ulong)row.GetInt64("height"),
    };
}
