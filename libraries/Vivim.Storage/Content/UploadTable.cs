using System.Data;
using Vivim.Protocol.Content;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Content;

/// <summary>The upload sessions of one node.</summary>
public sealed class UploadTable(ContentDatabase database)
{
    /// <summary>The completed sessions that the table keeps per owner, so that completing again finds them.</summary>
    private const int KeptCompleted = 64;

    private const string Columns = "id, owner, size, expires_at_ms, origin, reason, metadata, concat, cid";

    /// <summary>Finds a session, whether it has expired or not.</summary>
    public Upload? Find(string id) => Read("id = @p0", id).SingleOrDefault();

    /// <summary>The sessions that expire at or before a time, in Unix milliseconds.</summary>
    public List<Upload> ExpiredAt(long nowMs) => Read("expires_at_ms <= @p0", nowMs);

    /// <summary>All sessions of an owner, also the completed ones.</summary>
    public List<Upload> ListOf(string owner) => Read("owner = @p0", owner);

    /// <summary>The unfinished sessions of one owner, whether they have expired or not.</summary>
    public List<Upload> UnfinishedOf(string owner) => Read("owner = @p0 AND cid = '' ORDER BY rowid", owner);

    /// <summary>The unfinished sessions that join others.</summary>
    public List<Upload> UnfinishedJoins() => Read("concat LIKE @p0 AND cid = ''", "final;%");

    /// <summary>Counts the sessions that are neither complete nor expired: of one owner, of one address, and in all.</summary>
    public (long OfOwner, long OfOrigin, long InAll) CountOpen(string owner, string origin, long nowMs) => database.Query(
        """
        SELECT count(*) FILTER (WHERE owner = @p0) AS of_owner, count(*) FILTER (WHERE origin = @p1) AS of_origin,
          count(*) AS in_all
        FROM upload WHERE cid = '' AND expires_at_ms > @p2
        """,
        row => (row.GetInt64("of_owner"), row.GetInt64("of_origin"), row.GetInt64("in_all")),
        owner, origin, nowMs)[0];

    /// <summary>Adds a session durably.</summary>
    public void Add(Upload upload) => database.Execute(
        $"INSERT INTO upload ({Columns}) VALUES (@p0, @p1, @p2, @p3, @p4, @p5, @p6, @p7, '')",
        upload.Id, upload.Owner, upload.Size, upload.ExpiresAtMs, upload.Origin, upload.Reason, upload.Metadata, upload.Concat);

    /// <summary>Records a session's CID, and forgets the owner's oldest completed sessions.</summary>
    public static void Complete(Sql sql, Upload upload, Cid cid)
    {
        sql.Execute(
            "DELETE FROM upload WHERE id IN "
            + "(SELECT id FROM upload WHERE owner = @p0 AND cid != '' ORDER BY rowid DESC LIMIT -1 OFFSET @p1)",
            upload.Owner,
            KeptCompleted - 1);
        sql.Execute("UPDATE upload SET cid = @p1 WHERE id = @p0", upload.Id, cid.ToString());
    }

    /// <summary>Deletes a session, if it exists.</summary>
    public void Delete(string id) => database.Execute("DELETE FROM upload WHERE id = @p0", id);

    private List<Upload> Read(string condition, object value) => database.Query(
        $"SELECT {Columns} FROM upload WHERE {condition}",
        row => new Upload(row.GetString("id"), row.GetString("owner"), row.GetInt64("size"), row.GetInt64("expires_at_ms"))
        {
            Origin = row.GetString("origin"),
            Reason = row.GetString("reason"),
            Metadata = row.GetString("metadata"),
            Concat = row.GetString("concat"),
            Cid = row.GetString("cid") is { Length: > 0 } cid ? Cid.Parse(cid) : null,
        },
        value);
}
