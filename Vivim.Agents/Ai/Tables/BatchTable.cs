using Vivim.Storage.Tables;

namespace Vivim.Agents.Ai.Tables;

/// <summary>The batches that providers have accepted. The providers keep the prompts and the answers.</summary>
internal sealed class BatchTable(SqlDatabase database)
{
    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS ai_batch (id TEXT PRIMARY KEY, at_ms BIGINT NOT NULL, is_open INTEGER NOT NULL, record BYTEA NOT NULL);
        """;

    /// <summary>Adds an open batch.</summary>
    public void Add(string id, long atMs, byte[] record) =>
        database.Execute("INSERT INTO ai_batch (id, at_ms, is_open, record) VALUES (@p0, @p1, 1, @p2)", id, atMs, record);

    /// <summary>A batch's record, or null.</summary>
    public byte[]? Find(string id) =>
        database.Query("SELECT record FROM ai_batch WHERE id = @p0", row => (byte[])row[0], id).SingleOrDefault();

    /// <summary>The ids of the batches whose calls are not settled.</summary>
    public List<string> Open() => database.Query("SELECT id FROM ai_batch WHERE is_open = 1 ORDER BY at_ms", row => row.GetString(0));

    /// <summary>Records that a batch's calls are settled, and returns whether that is new.</summary>
    public bool Close(string id) => database.Execute("UPDATE ai_batch SET is_open = 0 WHERE id = @p0 AND is_open = 1", id) > 0;

    /// <summary>Deletes the batches that began before a time.</summary>
    public void DeleteBefore(long beforeMs) => database.Execute("DELETE FROM ai_batch WHERE at_ms < @p0", beforeMs);
}
