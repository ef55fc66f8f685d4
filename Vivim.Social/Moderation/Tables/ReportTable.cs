using Google.Protobuf;
using Vivim.Protocol.Content;
using Vivim.Protocol.V1;
using Vivim.Social.Takedowns;
using Vivim.Storage.Tables;

namespace Vivim.Social.Moderation.Tables;

/// <summary>What reports take.</summary>
internal sealed record ReportUsage(long Reports, long Bytes);

/// <summary>The private reports of a cluster.</summary>
internal sealed class ReportTable(Sql sql)
{
    /// <summary>The most reports of one item of the queue.</summary>
    public const int MaxPerItem = 200;

    /// <summary>An open report has 0 as its closing time. Its size includes its pictures.</summary>
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS report (
          id TEXT PRIMARY KEY, target TEXT NOT NULL, author TEXT NOT NULL, reporter TEXT NOT NULL, created_ms BIGINT NOT NULL,
          closed_ms BIGINT NOT NULL, size BIGINT NOT NULL, record BYTEA NOT NULL);
        CREATE INDEX IF NOT EXISTS report_by_target ON report (target);
        CREATE INDEX IF NOT EXISTS report_by_state ON report (closed_ms, reporter, size);
        CREATE TABLE IF NOT EXISTS report_picture (
          cid TEXT NOT NULL, report TEXT NOT NULL, bytes BYTEA NOT NULL, PRIMARY KEY (report, cid));
        CREATE INDEX IF NOT EXISTS report_by_picture ON report_picture (cid);
        """;

    /// <summary>Follows a condition on the target. The sum keeps SQLite from scanning all open reports by their index.</summary>
    public const string IsOpenByTarget = "closed_ms + 0 = 0";

    private const int MaxBytesPerItem = 512 << 10;
    private const string InsertPicture =
        "INSERT INTO report_picture (cid, report, bytes) VALUES (@p0, @p1, @p2) ON CONFLICT DO NOTHING";
    private const string IsAbout = "(target = @p0 OR author = @p0)";

    private readonly QueueTable queue = new(sql);

    public bool IsOpen(string id) => sql.Number("SELECT count(*) FROM report WHERE id = @p0 AND closed_ms = 0", id) > 0;

    /// <summary>Adds a report, in place of a closed one with its id. Its pictures get rows of their own.</summary>
    public void Add(PrivateReport report)
    {
        if (sql.Number("SELECT count(*) FROM report WHERE id = @p0", report.Id) > 0) Delete("id = @p0", report.Id);
        var record = report.Clone();
        foreach (var picture in record.Messages.SelectMany(message => message.Pictures))
        {
            picture.Cid = $"{Cid.Of(CidCodec.Raw, picture.Data.Span)}";
            sql.Execute(InsertPicture, picture.Cid, report.Id, picture.Data.ToByteArray());
            picture.Data = ByteString.Empty;
        }

        sql.Execute(
            """
            INSERT INTO report (id, target, author, reporter, created_ms, closed_ms, size, record)
            VALUES (@p0, @p1, @p2, @p3, @p4, 0, @p5, @p6)
            """,
            report.Id, report.Target, report.Snapshot.Author, report.Reporter, report.CreatedMs, report.CalculateSize(),
            record.ToByteArray());
        queue.AddReported(report.Target, report.CreatedMs);
    }

    /// <summary>Keeps a file of a report's target with the report.</summary>
    public void AddPicture(string report, Cid cid, byte[] bytes)
    {
        sql.Execute(InsertPicture, $"{cid}", report, bytes);
        sql.Execute("UPDATE report SET size = size + @p1 WHERE id = @p0", report, bytes.Length);
    }

    public bool HasPicture(Cid cid) => sql.Number("SELECT count(*) FROM report_picture WHERE cid = @p0", $"{cid}") > 0;

    /// <summary>Whether an open report of a post has a copy, which that post's other reports would inherit.</summary>
    public bool IsPictureShared(Cid cid, string target) => sql.Number(
        """
        SELECT count(*) FROM report_picture p JOIN report ON id = p.report
        WHERE cid = @p0 AND closed_ms = 0 AND target = @p1 AND target <> author
        """,
        $"{cid}", target) > 0;

    public void DeletePictures(IEnumerable<Cid> files) =>
        sql.ExecuteEach("DELETE FROM report_picture WHERE cid = @p0", files.Select(file => new object[] { $"{file}" }));

    /// <summary>Measures the open reports of a reporter, or with an empty name those of all.</summary>
    public ReportUsage MeasureOpen(string reporter = "") => sql.QueryAs<ReportUsage>(
        """
        SELECT count(*) AS reports, CAST(coalesce(sum(size), 0) AS BIGINT) AS bytes FROM report
        WHERE closed_ms = 0 AND @p0 IN ('', reporter)
        """,
        reporter)[0];

    /// <summary>The oldest open reports of a target, as far as they fit into an item of the queue.</summary>
    public List<PrivateReport> ListOpen(Target target) => List($"target = @p0 AND {IsOpenByTarget}", target);

    /// <summary>As <see cref="ListOpen"/>, for the closed reports of a target, and for a person those of their posts.</summary>
    public List<PrivateReport> ListClosed(Target target) => List($"{IsAbout} AND closed_ms > 0", target);

    public byte[]? FindPicture(Cid cid) =>
        sql.Query("SELECT bytes FROM report_picture WHERE cid = @p0 LIMIT 1", row => (byte[])row[0], $"{cid}").SingleOrDefault();

    /// <returns>False if there is no such report.</returns>
    public bool Close(string id, long nowMs) => Close("id = @p0", id, nowMs) > 0;

    /// <summary>Closes the reports of a target, and for a person those of their posts.</summary>
    public void CloseAll(Target target, long nowMs) => Close($"{IsAbout} AND closed_ms = 0", target.Name, nowMs);

    public void DeleteAll(Target target) => Delete(IsAbout, target.Name);

    /// <summary>
    /// Deletes the reports that a person has made, and the closed ones about the person or their posts.
    /// The open ones are other people's evidence, which leaving must not destroy.
    /// </summary>
    /// <returns>Their number.</returns>
    public int DeleteOfPerson(string person) => Delete($"(({IsAbout} AND closed_ms > 0) OR reporter = @p0)", person);

    /// <returns>Their number.</returns>
    public int DeleteClosedBefore(long timeMs) => Delete("closed_ms BETWEEN 1 AND @p0", timeMs);

    private List<PrivateReport> List(string condition, Target target) => sql.Query(
        $"""
        SELECT record FROM report JOIN (
          SELECT id, sum(length(record)) OVER (ORDER BY created_ms, id) AS bytes FROM report WHERE {condition}) sizes USING (id)
        WHERE bytes <= {MaxBytesPerItem} ORDER BY bytes LIMIT {MaxPerItem}
        """,
        row => PrivateReport.Parser.ParseFrom((byte[])row[0]),
        target.Name);

    private List<string> ListOpenTargets(string condition, object value) =>
        sql.Query($"SELECT DISTINCT target FROM report WHERE {condition} AND closed_ms = 0", row => row.GetString(0), value);

    private int Close(string condition, object value, long nowMs)
    {
        var targets = ListOpenTargets(condition, value);
        var closed = sql.Execute($"UPDATE report SET closed_ms = @p1 WHERE {condition}", value, nowMs);
        queue.UpdateReported(targets);
        return closed;
    }

    private int Delete(string condition, object value)
    {
        var targets = ListOpenTargets(condition, value);

        // Open reports of a post share one copy of its pictures, so one that stays takes them over.
        sql.Execute(
            $"""
            INSERT INTO report_picture (cid, report, bytes)
            SELECT cid, heir.id, bytes FROM report_picture
            JOIN (SELECT id, target FROM report WHERE {condition} AND target <> author) leaving ON leaving.id = report
            JOIN (SELECT min(id) AS id, target FROM report WHERE closed_ms = 0 AND NOT ({condition}) GROUP BY target) heir
              ON heir.target = leaving.target
            WHERE true ON CONFLICT DO NOTHING
            """,
            value);
        sql.Execute($"DELETE FROM report_picture WHERE report IN (SELECT id FROM report WHERE {condition})", value);
        var deleted = sql.Execute($"DELETE FROM report WHERE {condition}", value);
        queue.UpdateReported(targets);
        return deleted;
    }
}
