using Google.Protobuf;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Takedowns;
using Vivim.Storage.Tables;

namespace Vivim.Social.Moderation.Tables;

/// <summary>All takedowns of a cluster. A lifted one stays, as the log.</summary>
internal sealed class TakedownTable(Sql sql)
{
    /// <summary>Each change gives its row the next version. Each node notes the version that it obeys.</summary>
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS takedown (
          id BIGINT PRIMARY KEY, target TEXT NOT NULL, version BIGINT NOT NULL, is_lifted BIGINT NOT NULL,
          is_appealed BIGINT NOT NULL, record BYTEA NOT NULL);
        CREATE UNIQUE INDEX IF NOT EXISTS takedown_by_target ON takedown (target) WHERE is_lifted = 0;
        CREATE INDEX IF NOT EXISTS takedown_by_version ON takedown (version);
        CREATE TABLE IF NOT EXISTS takedown_file (
          takedown BIGINT NOT NULL, cid TEXT NOT NULL, is_purged BIGINT NOT NULL, PRIMARY KEY (takedown, cid));
        CREATE INDEX IF NOT EXISTS takedown_by_file ON takedown_file (cid);
        CREATE TABLE IF NOT EXISTS takedown_author (
          author TEXT NOT NULL, takedown BIGINT NOT NULL, PRIMARY KEY (author, takedown));
        CREATE TABLE IF NOT EXISTS takedown_node (name TEXT PRIMARY KEY, version BIGINT NOT NULL);
        """;

    private readonly QueueTable queue = new(sql);

    public long ReadVersion() => sql.Number("SELECT coalesce(max(version), 0) FROM takedown");

    public long NextId() => sql.Number("SELECT coalesce(max(id), 0) + 1 FROM takedown");

    /// <summary>Finds the takedown in force for a target.</summary>
    public Takedown? Find(Target target) => Read("target = @p0 AND is_lifted = 0", target.Name).SingleOrDefault();

    /// <exception cref="CallRefusedException">TAKEDOWN_UNKNOWN.</exception>
    public Takedown Require(Target target) =>
        Find(target) ?? throw ErrorReason.TakedownUnknown.Because($"no takedown in force names {target}");

    public List<Takedown> List(bool includeLifted, long before = long.MaxValue, int limit = int.MaxValue) =>
        Read("is_lifted <= @p0 AND id < @p1 ORDER BY id DESC LIMIT @p2", includeLifted ? 1 : 0, before, limit);

    public List<Takedown> ListOf(string author, int limit) => Read(
        "is_lifted = 0 AND id IN (SELECT takedown FROM takedown_author WHERE author = @p0) ORDER BY id DESC LIMIT @p1",
        author, limit);

    public List<Takedown> ListAppealed() => Read("is_lifted = 0 AND is_appealed = 1");

    public bool IsAuthor(string author, long id) =>
        sql.Number("SELECT count(*) FROM takedown_author WHERE author = @p0 AND takedown = @p1", author, id) > 0;

    /// <summary>Stores a takedown after its files, which it counts.</summary>
    public Takedown Save(Takedown takedown)
    {
        takedown.Files = (uint)sql.Number("SELECT count(*) FROM takedown_file WHERE takedown = @p0", takedown.Id);
        var isAppealed = takedown.Appeals.Any(appeal => appeal.Rejection.Length == 0);
        sql.Execute(
            """
            INSERT INTO takedown (id, target, version, is_lifted, is_appealed, record) VALUES (@p0, @p1, @p2, @p3, @p4, @p5)
            ON CONFLICT (id) DO UPDATE SET version = @p2, is_lifted = @p3, is_appealed = @p4, record = @p5
            """,
            takedown.Id, takedown.Target, ReadVersion() + 1, takedown.IsLifted ? 1 : 0, isAppealed ? 1 : 0, takedown.ToByteArray());
        queue.UpdateAppealed(takedown);
        return takedown;
    }

    /// <summary>Stores an appeal's text alone. It takes no version, or an author could make all nodes reload.</summary>
    public void SaveAppeal(Takedown takedown)
    {
        sql.Execute("UPDATE takedown SET is_appealed = 1, record = @p1 WHERE id = @p0", takedown.Id, takedown.ToByteArray());
        queue.UpdateAppealed(takedown);
    }

    /// <summary>Removes an author's appeals from all takedowns, also the lifted ones.</summary>
    /// <returns>Their number.</returns>
    public int DeleteAppeals(string author)
    {
        var appealed = Read("id IN (SELECT takedown FROM takedown_author WHERE author = @p0)", author)
            .FindAll(takedown => takedown.Appeals.Any(appeal => appeal.Author == author));
        foreach (var takedown in appealed)
        {
            takedown.Appeals.Remove(takedown.Appeals.First(appeal => appeal.Author == author));
            Save(takedown);
        }

        return appealed.Count;
    }

    public void AddAuthors(long id, IEnumerable<string> authors) => sql.ExecuteEach(
        "INSERT INTO takedown_author (author, takedown) VALUES (@p0, @p1) ON CONFLICT DO NOTHING",
        authors.Select(one => new object[] { one, id }));

    /// <returns>The number of new ones.</returns>
    public int AddFiles(long id, IEnumerable<Cid> files) =>
        sql.ExecuteEach(
            "INSERT INTO takedown_file (takedown, cid, is_purged) VALUES (@p0, @p1, 0) ON CONFLICT DO NOTHING",
            ToRows(id, files));

    public void RemoveFiles(long id, IEnumerable<Cid> files) =>
        sql.ExecuteEach("DELETE FROM takedown_file WHERE takedown = @p0 AND cid = @p1 AND is_purged = 0", ToRows(id, files));

    public void MarkPurged(long id) => sql.Execute("UPDATE takedown_file SET is_purged = 1 WHERE takedown = @p0", id);

    public HashSet<Cid> ListFiles(Target target) => ReadFiles("target = @p0", target.Name);

    public HashSet<Cid> ListAllFiles(bool onlyPurged) => ReadFiles("is_purged >= @p0", onlyPurged ? 1 : 0);

    /// <summary>The targets of some takedowns in force that have a file in common with one.</summary>
    public List<string> ListOverlapping(long id, int limit) => sql.Query(
        """
        SELECT DISTINCT target FROM takedown_file own JOIN takedown_file other USING (cid) JOIN takedown ON id = other.takedown
        WHERE own.takedown = @p0 AND is_lifted = 0 ORDER BY target LIMIT @p1
        """,
        row => row.GetString(0),
        id, limit);

    public int Confirm(string node, long version) =>
        sql.Execute(
            """
            INSERT INTO takedown_node (name, version) VALUES (@p0, @p1) ON CONFLICT (name) DO UPDATE SET version = @p1
            """,
            node,
            version);

    public List<string> ListConfirming(long version) =>
        sql.Query("SELECT name FROM takedown_node WHERE version >= @p0", row => row.GetString(0), version);

    private static IEnumerable<object[]> ToRows(long id, IEnumerable<Cid> files) =>
        files.Select(file => new object[] { id, $"{file}" });

    private List<Takedown> Read(string condition, params object[] values) =>
        sql.Query($"SELECT record FROM takedown WHERE {condition}", row => Takedown.Parser.ParseFrom((byte[])row[0]), values);

    private HashSet<Cid> ReadFiles(string condition, object value) => [.. sql.Query(
        $"SELECT cid FROM takedown JOIN takedown_file f ON f.takedown = id WHERE is_lifted = 0 AND {condition}",
        row => Cid.Parse(row.GetString(0)),
        value)];
}
