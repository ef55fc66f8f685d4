using System.Data;
using Google.Protobuf;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Tables;

/// <summary>The state of each circle. The roster lies apart, so that a message does not rewrite it.</summary>
internal static class CircleTable
{
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS circle (
          id TEXT PRIMARY KEY, home TEXT NOT NULL, kind BIGINT NOT NULL, head BIGINT NOT NULL, epoch BIGINT NOT NULL,
          bytes BIGINT NOT NULL);
        CREATE INDEX IF NOT EXISTS circle_public ON circle (id) WHERE kind = 2;
        CREATE TABLE IF NOT EXISTS circle_roster (circle TEXT PRIMARY KEY, roster BYTEA NOT NULL);
        CREATE TABLE IF NOT EXISTS circle_source (
          circle TEXT NOT NULL, source TEXT NOT NULL, counter BIGINT NOT NULL, entry_id TEXT NOT NULL,
          sequence BIGINT NOT NULL, PRIMARY KEY (circle, source));
        """;

    /// <summary>Lets a mailbox list the hashes without reading the rosters.</summary>
    internal const string HashSchema = "ALTER TABLE circle ADD COLUMN roster_hash BYTEA;";

    /// <summary>The part of an archive's bytes that its person has withdrawn.</summary>
    internal const string FreedSchema = "ALTER TABLE circle ADD COLUMN freed_bytes BIGINT NOT NULL DEFAULT 0;";

    public static long ReadFreedBytes(Sql sql, string circle) =>
        sql.Number("SELECT coalesce(max(freed_bytes), 0) FROM circle WHERE id = @p0", circle);

    /// <summary>Returns the default for a circle that does not exist.</summary>
    public static LogPosition ReadPosition(Sql sql, string circle) => sql.Query(
        "SELECT head, epoch, bytes FROM circle WHERE id = @p0",
        row => new LogPosition((ulong)row.GetInt64("head"), (ulong)row.GetInt64("epoch"), row.GetInt64("bytes")),
        circle).SingleOrDefault();

    public static Roster? FindRoster(Sql sql, string circle) => sql.Query(
        "SELECT roster FROM circle_roster WHERE circle = @p0", row => Roster.Parser.ParseFrom((byte[])row[0]), circle)
        .SingleOrDefault();

    /// <summary>Reads the roster and the position of one moment, or returns null.</summary>
    public static LogEnd? FindEnd(Sql sql, string circle) => sql.Query(
        "SELECT roster, head, epoch FROM circle JOIN circle_roster ON circle = id WHERE id = @p0",
        row => new LogEnd(
            Roster.Parser.ParseFrom((byte[])row["roster"]), (ulong)row.GetInt64("head"), (ulong)row.GetInt64("epoch")),
        circle).SingleOrDefault();

    /// <summary>Lists the installations that have written last.</summary>
    public static List<SourceRow> ListSources(Sql sql, string circle, int limit) => sql.Query(
        "SELECT source, counter, entry_id, sequence FROM circle_source WHERE circle = @p0 ORDER BY sequence DESC LIMIT @p1",
        row => new SourceRow(
            row.GetString("source"),
            (ulong)row.GetInt64("counter"),
            row.GetString("entry_id"),
            (ulong)row.GetInt64("sequence")),
        circle,
        limit);

    public static List<Roster> ListPublic(Sql sql, string after, int limit) => sql.Query(
        "SELECT roster FROM circle JOIN circle_roster ON circle = id WHERE kind = 2 AND id > @p0 ORDER BY id LIMIT @p1",
        row => Roster.Parser.ParseFrom((byte[])row[0]),
        after,
        limit);

    /// <returns>False if another incarnation has written the circle. Nothing is written then.</returns>
    public static bool Write(Sql sql, CircleCommit commit)
    {
        if (!TryAdvance(sql, commit)) return false;
        if (commit.Roster is { } roster)
        {
            sql.Execute(
                """
                INSERT INTO circle_roster (circle, roster) VALUES (@p0, @p1)
                ON CONFLICT (circle) DO UPDATE SET roster = excluded.roster
                """,
                commit.Circle,
                roster.ToByteArray());
            sql.Execute("UPDATE circle SET roster_hash = @p1 WHERE id = @p0", commit.Circle, roster.Hash.ToByteArray());
        }

        sql.ExecuteEach(
            """
            INSERT INTO circle_source (circle, source, counter, entry_id, sequence) VALUES (@p0, @p1, @p2, @p3, @p4)
            ON CONFLICT (circle, source)
            DO UPDATE SET counter = excluded.counter, entry_id = excluded.entry_id, sequence = excluded.sequence
            """,
            commit.Sources.Values.Select(
                object[] (row) => [commit.Circle, row.Source, (long)row.Counter, row.EntryId, (long)row.Sequence]));
        EntryTable.Add(sql, commit.Circle, commit.Entries);
        foreach (var (sequence, sender) in commit.Replaced) EntryTable.DeleteNotice(sql, commit.Circle, sequence, sender);
        foreach (var (effect, row) in commit.Members) MemberTable.Write(sql, commit.Circle, effect, row);
        if (commit.Committers.Count > 0) MemberTable.NoteCommits(sql, commit.Circle, commit.Committers);
        if (commit.Floor > 0) Retention.RaiseFloor(sql, commit.Circle, commit.Floor);
        var freed = commit.Withdrawn.Sum(one => EntryTable.Withdraw(sql, commit.Circle, one.Sequence, one.Sender));
        if (freed > 0) sql.Execute("UPDATE circle SET freed_bytes = freed_bytes + @p1 WHERE id = @p0", commit.Circle, freed);
        return true;
    }

    private static bool TryAdvance(Sql sql, CircleCommit commit)
    {
        var (head, epoch, bytes) = commit.Position;
        var changed = commit is { Before: 0, Roster.Terms: { } terms }
            ? sql.Execute(
                """
                INSERT INTO circle (id, home, kind, head, epoch, bytes, roster_hash)
                VALUES (@p0, @p1, @p2, @p3, @p4, @p5, NULL) ON CONFLICT DO NOTHING
                """,
                [commit.Circle, terms.Home, (long)terms.Kind, (long)head, (long)epoch, bytes])
            : sql.ExecuteEach(
                "UPDATE circle SET head = @p0, epoch = @p1, bytes = @p2 WHERE id = @p3 AND head = @p4",
                [[(long)head, (long)epoch, bytes, commit.Circle, (long)commit.Before]]);
        return changed == 1;
    }
}
