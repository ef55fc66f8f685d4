using System.Data;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Ai.Tables;

/// <summary>A stored item as the table has it.</summary>
internal sealed record ItemRow(string IdHash, string Owner, string HeldBy, long Tokens, long Images, byte[] Content);

/// <summary>What an item counts for against the quotas.</summary>
internal sealed record ItemSize(string IdHash, string Owner, long Bytes);

/// <summary>The owner, the size and the encrypted content of each stored item of a response.</summary>
internal sealed class ItemTable(SqlDatabase database)
{
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS ai_item (
          id_hash TEXT PRIMARY KEY, owner TEXT NOT NULL, held_by TEXT NOT NULL, tokens BIGINT NOT NULL, images BIGINT NOT NULL,
          content BYTEA NOT NULL, at_ms BIGINT NOT NULL);
        CREATE INDEX IF NOT EXISTS ai_item_age ON ai_item (at_ms);
        """;

    /// <summary>About what a row and its index entries take beside the content.</summary>
    internal const int RowBytes = 256;

    private const int DeletedAtOnce = 1_000;
    private const int MeasuredAtOnce = 1_000;

    /// <summary>Adds rows in one transaction. An id keeps its first owner.</summary>
    public void Add(IReadOnlyList<ItemRow> rows, long atMs) => database.Transact(sql => sql.ExecuteEach(
        """
        INSERT INTO ai_item (id_hash, owner, held_by, tokens, images, content, at_ms)
        VALUES (@p0, @p1, @p2, @p3, @p4, @p5, @p6) ON CONFLICT DO NOTHING
        """,
        rows.Select(object[] (row) => [row.IdHash, row.Owner, row.HeldBy, row.Tokens, row.Images, row.Content, atMs])));

    public List<ItemRow> Find(IReadOnlyCollection<string> idHashes)
    {
        var parameters = string.Join(", ", Enumerable.Range(0, idHashes.Count).Select(i => $"@p{i}"));
        return database.QueryAs<ItemRow>(
            $"SELECT id_hash, owner, held_by, tokens, images, content FROM ai_item WHERE id_hash IN ({parameters})",
            [.. idHashes]);
    }

    /// <summary>Lists the sizes of the next rows after a hash.</summary>
    public List<ItemSize> Measure(string afterHash) => database.Query(
        $"""
        SELECT id_hash, owner, length(content) AS bytes FROM ai_item
        WHERE id_hash > @p0 ORDER BY id_hash LIMIT {MeasuredAtOnce}
        """,
        row => new ItemSize(row.GetString("id_hash"), row.GetString("owner"), RowBytes + row.GetInt32("bytes")),
        afterHash);

    /// <summary>Deletes some of the rows that were added before a time.</summary>
    /// <returns>How many were deleted.</returns>
    public int DeleteBefore(long beforeMs) => database.Execute(
        $"DELETE FROM ai_item WHERE id_hash IN (SELECT id_hash FROM ai_item WHERE at_ms < @p0 LIMIT {DeletedAtOnce})",
        beforeMs);
}
