using System.Data;
using System.Data.Common;
using Google.Protobuf;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Tables;

/// <summary>A circle as one person's mailbox lists it.</summary>
/// <param name="IsAccepted">What the person has decided about the other one, or null.</param>
internal sealed record Membership(string Circle, CircleKind Kind, LogPosition Position, MemberRow Member, bool? IsAccepted)
{
    /// <summary>The last sequence that the person may read.</summary>
    public ulong Head => Member.Until > 0 ? Member.Until : Position.Head;

    /// <summary>Null in data written by 0.1, until the roster changes.</summary>
    public ByteString? RosterHash { get; init; }
}

/// <summary>Who may read which part of which log. A message is stored once, and not in each member's mailbox.</summary>
internal static class MemberTable
{
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS circle_member (
          person TEXT NOT NULL, circle TEXT NOT NULL, other TEXT NOT NULL, since BIGINT NOT NULL, until BIGINT NOT NULL,
          PRIMARY KEY (person, circle));
        CREATE INDEX IF NOT EXISTS circle_member_circle ON circle_member (circle);
        """;

    /// <summary>Adds former stays. A restored older dump leaves their table behind, with rows of the lost time.</summary>
    internal const string StaySchema = """
        ALTER TABLE circle_member ADD COLUMN invited BIGINT NOT NULL DEFAULT 0;
        DROP TABLE IF EXISTS circle_stay;
        CREATE TABLE circle_stay (
          person TEXT NOT NULL, circle TEXT NOT NULL, since BIGINT NOT NULL, until BIGINT NOT NULL, invited BIGINT NOT NULL,
          PRIMARY KEY (person, circle, since));
        """;

    /// <summary>Lets an open invitation without a sequence begin now, so that its person gets what follows.</summary>
    internal const string BackfillInvitations = """
        UPDATE circle_member SET invited = circle.head + 1 FROM circle
        WHERE circle.id = circle_member.circle AND since = 0 AND until = 0 AND invited = 0;
        """;

    /// <summary>The sequence of the person's last MLS commit.</summary>
    internal const string CommitSchema = "ALTER TABLE circle_member ADD COLUMN committed BIGINT NOT NULL DEFAULT 0;";

    private const string Insert = """
        INSERT INTO circle_member (person, circle, other, since, until, invited) VALUES (@p0, @p1, @p2, @p3, @p4, @p5)
        ON CONFLICT (person, circle)
        """;

    /// <summary>A device may not have read its person's last stay before the next one begins.</summary>
    private const string RememberStay = """
        INSERT INTO circle_stay (person, circle, since, until, invited)
        SELECT person, circle, since, until, invited FROM circle_member
        WHERE person = @p0 AND circle = @p1 AND since > 0 AND until > 0 ON CONFLICT DO NOTHING
        """;

    private const string SelectOfPerson = """
        SELECT c.id, c.kind, c.head, c.epoch, c.bytes, m.person, m.other, m.since, m.until, k.is_accepted, m.invited,
          c.roster_hash
        FROM circle_member m JOIN circle c ON c.id = m.circle
        LEFT JOIN mailbox_contact k ON k.owner = m.person AND k.person = m.other
        WHERE m.person = @p0
        """;

    public static void Write(Sql sql, string circle, MemberEffect effect, MemberRow row)
    {
        if (effect == MemberEffect.Replace) sql.ExecuteEach(RememberStay, [[row.Person, circle]]);
        var action = effect switch
        {
            MemberEffect.Add => "NOTHING",
            MemberEffect.End => "UPDATE SET until = excluded.until",
            MemberEffect.Join => "UPDATE SET other = excluded.other, since = excluded.since",
            _ => "UPDATE SET other = excluded.other, since = excluded.since, until = 0, invited = excluded.invited",
        };
        sql.ExecuteEach(
            $"{Insert} DO {action}",
            [[row.Person, circle, row.Other, (long)row.Since, (long)row.Until, (long)row.Invited]]);
    }

    public static void NoteCommits(Sql sql, string circle, Dictionary<string, ulong> committers) => sql.ExecuteEach(
        "UPDATE circle_member SET committed = @p2 WHERE person = @p0 AND circle = @p1",
        committers.Select(object[] (one) => [one.Key, circle, (long)one.Value]));

    /// <summary>Returns the sequence before which each person in the roster has either committed or no claim.</summary>
    public static long FindFirstUnconfirmed(Sql sql, string circle) => sql.Number(
        $"""
        SELECT coalesce(min(CASE WHEN committed > 0 THEN committed WHEN invited > 0 THEN invited ELSE since END), {long.MaxValue})
        FROM circle_member WHERE circle = @p0 AND until = 0
        """,
        circle);

    /// <summary>Lists the latest stays of a person that have ended before the present row began.</summary>
    public static List<MemberRow> ListFormer(Sql sql, string person, string circle) => sql.Query(
        "SELECT since, until, invited FROM circle_stay WHERE person = @p0 AND circle = @p1 ORDER BY since DESC LIMIT 100",
        row => new MemberRow(person, "", (ulong)row.GetInt64("since"), (ulong)row.GetInt64("until"))
        {
            Invited = (ulong)row.GetInt64("invited"),
        },
        person,
        circle);

    public static Membership? Find(Sql sql, string person, string circle) =>
        sql.Query($"{SelectOfPerson} AND m.circle = @p1", ReadRow, person, circle).SingleOrDefault();

    public static List<Membership> List(Sql sql, string person, string after, bool withNotices, int limit)
    {
        var kinds = withNotices ? "" : $"AND c.kind <> {(int)CircleKind.Notices}";
        return sql.Query(
            $"{SelectOfPerson} AND m.circle > @p1 {kinds} ORDER BY m.circle LIMIT @p2", ReadRow, person, after, limit);
    }

    /// <summary>Lists a circle's present members.</summary>
    public static List<string> ListPresent(Sql sql, string circle) =>
        sql.Query("SELECT person FROM circle_member WHERE circle = @p0 AND until = 0", row => row.GetString(0), circle);

    /// <summary>Lists some of the circles that a person has not left.</summary>
    public static List<string> ListCircles(Sql sql, string person, int limit) => sql.Query(
        "SELECT circle FROM circle_member WHERE person = @p0 AND until = 0 LIMIT @p1", row =>
            row.GetString(0), person, limit);

    /// <summary>Lists all circles that a person is or was in.</summary>
    public static List<string> ListAllCircles(Sql sql, string person) =>
        sql.Query("SELECT circle FROM circle_member WHERE person = @p0", row => row.GetString(0), person);

    /// <returns>The number of deleted rows.</returns>
    public static int Delete(Sql sql, string person) =>
        sql.Execute("DELETE FROM circle_member WHERE person = @p0", person)
        + sql.Execute("DELETE FROM circle_stay WHERE person = @p0", person);

    private static Membership ReadRow(DbDataReader row) => new(
        row.GetString("id"),
        (CircleKind)row.GetInt64("kind"),
        new LogPosition((ulong)row.GetInt64("head"), (ulong)row.GetInt64("epoch"), row.GetInt64("bytes")),
        new MemberRow(
            row.GetString("person"), row.GetString("other"), (ulong)row.GetInt64("since"), (ulong)row.GetInt64("until"))
        {
            Invited = (ulong)row.GetInt64("invited"),
        },
        row.IsDBNull("is_accepted") ? null : row.GetInt64("is_accepted") != 0)
    {
        RosterHash = row.IsDBNull("roster_hash") ? null : ByteString.CopyFrom((byte[])row["roster_hash"]),
    };
}
