using System.Data;
using System.Data.Common;
using Google.Protobuf;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Tables;

/// <summary>A friend request at this operator.</summary>
/// <param name="IsClosed">A declined or withdrawn request stays until it expires, so that nobody can deliver it again.</param>
/// <param name="ChangedMs">When it came, or was closed.</param>
internal sealed record FriendRequestRow(FriendshipConsent Consent, bool IsClosed, long ChangedMs)
{
    /// <summary>Its place among notifications. The table sets it.</summary>
    public EventCursor Cursor { get; init; }
}

/// <summary>The latest friend request from each person to each other.</summary>
internal static class FriendRequestTable
{
    /// <summary><c>due_ms</c> is when to pass the row on to other operators, or 0 if they have it.</summary>
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS friend_request (
          requester TEXT NOT NULL, addressee TEXT NOT NULL, consent BYTEA NOT NULL, is_closed BIGINT NOT NULL,
          place BIGINT NOT NULL, changed_ms BIGINT NOT NULL, expires_ms BIGINT NOT NULL, due_ms BIGINT NOT NULL,
          PRIMARY KEY (requester, addressee));
        CREATE INDEX IF NOT EXISTS friend_request_by_addressee ON friend_request (addressee, place);
        CREATE INDEX IF NOT EXISTS friend_request_by_due ON friend_request (due_ms) WHERE due_ms > 0;
        """;

    public const string Erasure = "DELETE FROM friend_request WHERE requester = @p0 OR addressee = @p0";

    /// <summary>Every write of a request holds this lock of the cluster, so that no two get one place.</summary>
    public const string LockName = "friend-requests";

    /// <summary>How many people one person may have asked, until those requests expire.</summary>
    private const int MaxSent = 1_000;

    /// <summary>Above this the oldest give way, so that a flood cannot keep out later requests.</summary>
    private const int MaxReceived = 2_000;

    /// <summary>A place is a cursor in one number. No block has so many events that they reach the upper half of an index.</summary>
    private const int IndexBits = 24;

    private const string IsBetween = "((requester = @p0 AND addressee = @p1) OR (requester = @p1 AND addressee = @p0))";

    private const string Select = "SELECT consent, is_closed, place, changed_ms FROM friend_request";

    public static FriendRequestRow? Find(Sql sql, Did requester, Did addressee) =>
        sql.Query($"{Select} WHERE requester = @p0 AND addressee = @p1", Read, $"{requester}", $"{addressee}").SingleOrDefault();

    /// <summary>Lists the requests to or from a person that are not closed, newest first.</summary>
    public static List<FriendRequestRow> ListUnclosed(Sql sql, Did person, bool isIncoming, EventCursor? before, int limit) =>
        sql.Query(
            $"{Select} WHERE {(isIncoming ? "addressee" : "requester")} = @p0 AND place < @p1 AND is_closed = 0 "
                + "ORDER BY place DESC LIMIT @p2",
            Read,
            $"{person}",
            before is { } cursor ? ToPlace(cursor.Height, cursor.Index) : long.MaxValue,
            limit);

    /// <summary>Stores a request as the newest of both persons.</summary>
    /// <param name="height">The chain's present height.</param>
    /// <param name="isDue">Whether this operator must pass it on.</param>
    /// <exception cref="CallRefusedException">FRIEND_REQUESTS_LIMITED.</exception>
    public static int Put(Sql sql, FriendRequestRow row, ulong height, bool isDue)
    {
        var requester = $"{row.Consent.Requester}";
        var addressee = $"{row.Consent.Addressee}";
        var sent = sql.Number(
            "SELECT count(*) FROM friend_request WHERE requester = @p0 AND addressee <> @p1 AND expires_ms >= @p2",
            requester, addressee, row.ChangedMs);
        if (sent >= MaxSent)
        {
            throw ErrorReason.FriendRequestsLimited.Because(
                $"a person may ask {MaxSent} people in {FriendshipConsent.Lifetime.Days} days", ErrorMetadata.OfLimit(MaxSent, "requests"));
        }

        var newest = sql.Number(
            "SELECT coalesce(max(place), 0) FROM friend_request WHERE requester = @p0 OR addressee = @p1", requester, addressee);
        sql.Execute(
            """
            INSERT INTO friend_request (requester, addressee, consent, is_closed, place, changed_ms, expires_ms, due_ms)
            VALUES (@p0, @p1, @p2, @p3, @p4, @p5, @p6, @p7)
            ON CONFLICT (requester, addressee) DO UPDATE
            SET consent = @p2, is_closed = @p3, place = @p4, changed_ms = @p5, expires_ms = @p6, due_ms = @p7
            """,
            requester, addressee, row.Consent.ToMessage().ToByteArray(), row.IsClosed ? 1L : 0L,
            Math.Max(newest + 1, ToPlace(height, 1u << (IndexBits - 1))), row.ChangedMs, row.Consent.ExpiresMs,
            isDue ? row.ChangedMs : 0L);
        return sql.Execute(
            """
            DELETE FROM friend_request WHERE addressee = @p0 AND place <= (
              SELECT place FROM friend_request WHERE addressee = @p0 ORDER BY place DESC LIMIT 1 OFFSET @p1)
            """,
            addressee, MaxReceived);
    }

    /// <summary>Closes the requests between two persons, for this operator to pass on.</summary>
    public static int Close(Sql sql, Did one, Did other, long nowMs) => sql.Execute(
        $"UPDATE friend_request SET is_closed = 1, changed_ms = @p2, due_ms = @p2 WHERE is_closed = 0 AND {IsBetween}",
        $"{one}", $"{other}", nowMs);

    public static List<FriendRequestRow> ListDue(Sql sql, long nowMs, int limit) =>
        sql.Query($"{Select} WHERE due_ms > 0 AND due_ms <= @p0 ORDER BY due_ms LIMIT @p1", Read, nowMs, limit);

    /// <summary>Lists the rows of two persons that another operator may still lack.</summary>
    public static List<FriendRequestRow> ListDueBetween(Sql sql, Did one, Did other) =>
        sql.Query($"{Select} WHERE due_ms > 0 AND {IsBetween}", Read, $"{one}", $"{other}");

    /// <summary>Sets when to pass a row on, unless it has changed since it was read.</summary>
    public static int Schedule(Sql sql, FriendRequestRow row, long dueMs) => sql.Execute(
        "UPDATE friend_request SET due_ms = @p0 WHERE requester = @p1 AND addressee = @p2 AND consent = @p3 AND is_closed = @p4",
        dueMs, $"{row.Consent.Requester}", $"{row.Consent.Addressee}", row.Consent.ToMessage().ToByteArray(), row.IsClosed ? 1L : 0L);

    /// <summary>Has a person's requests passed on now, and their ends too.</summary>
    public static int ScheduleAllOf(Sql sql, string person, long nowMs) => sql.Execute(
        "UPDATE friend_request SET due_ms = @p1 WHERE requester = @p0 OR addressee = @p0", person, nowMs);

    public static int DeleteExpired(Sql sql, long nowMs) => sql.Execute("DELETE FROM friend_request WHERE expires_ms < @p0", nowMs);

    private static long ToPlace(ulong height, uint index) =>
        ((long)Math.Min(height, 1UL << 38) << IndexBits) | Math.Min(index, (1u << IndexBits) - 1);

    private static FriendRequestRow Read(DbDataReader row)
    {
        var consent = FriendshipConsent.FromMessage(Protocol.V1.FriendConsent.Parser.ParseFrom((byte[])row["consent"]));
        var place = row.GetInt64("place");
        return new FriendRequestRow(consent, row.GetInt64("is_closed") == 1, row.GetInt64("changed_ms"))
        {
            Cursor = new EventCursor((ulong)(place >> IndexBits), (uint)(place & ((1 << IndexBits) - 1))),
        };
    }
}
