using System.Data;
using Microsoft.Data.Sqlite;
using Vivim.Ledger.State;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Storage.Schemas;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// The state's values in <c>state.db</c>, by key and by the hash of the key (absence proofs name neighbours by hash), and the
/// pages of a tree that does not fit into memory.
/// </summary>
public sealed class SqliteStateStore : IStateStore, IDisposable
{
    /// <summary>The tables.</summary>
    public static readonly Schema Schema = new(
        new Migration(1, """
            CREATE TABLE IF NOT EXISTS state (key BLOB PRIMARY KEY, hash BLOB NOT NULL, value BLOB NOT NULL) WITHOUT ROWID;
            CREATE INDEX IF NOT EXISTS state_by_hash ON state (hash);
            CREATE TABLE IF NOT EXISTS head (id INTEGER PRIMARY KEY CHECK (id = 0), height INTEGER NOT NULL);
            """),
        new Migration(2, "CREATE TABLE tree (id INTEGER PRIMARY KEY, page BLOB NOT NULL);"));

    // Lets Dispose wait for a flush, which runs on its own thread and may outlast the actors.
    private readonly Lock gate = new();
    private readonly SqliteConnection writer;
    private readonly SqliteConnection reader;
    private readonly SqliteCommand get;
    private readonly SqliteCommand findKey;
    private readonly SqliteCommand readPage;

    /// <exception cref="InvalidDataException">The file is not such a database.</exception>
    /// <exception cref="DataDamagedException">It is damaged.</exception>
    public SqliteStateStore(string path)
        : this(SqliteDatabase.OpenWriter(path, Schema), SqliteDatabase.OpenReader(path))
    {
    }

    /// <summary>Takes over the connections to a migrated file. They may be the same if one thread reads and writes.</summary>
    internal SqliteStateStore(SqliteConnection writer, SqliteConnection reader)
    {
        this.writer = writer;
        this.reader = reader;
        get = reader.Statement("SELECT value FROM state WHERE key = $0", 1);
        findKey = reader.Statement("SELECT key FROM state WHERE hash = $0", 1);
        readPage = reader.Statement("SELECT page FROM tree WHERE id = $0", 1);
    }

    public ulong? Height
    {
        get
        {
            using var command = reader.Statement("SELECT height FROM head", 0);
            return command.ExecuteScalar() is long height ? (ulong)height : null;
        }
    }

    public long CountKeys()
    {
        using var command = reader.Statement("SELECT count(*) FROM state", 0);
        return (long)command.ExecuteScalar()!;
    }

    public byte[]? Get(byte[] key) => get.With(key).ReadBlob();

    public byte[]? FindKey(byte[] keyHash) => findKey.With(keyHash).ReadBlob();

    public IEnumerable<KeyValuePair<byte[], byte[]>> Range(byte[] prefix, byte[] after)
    {
        // Of two lower bounds SQLite seeks to only one, so each page of a long range would scan all pages before it.
        byte[] first = KeyComparer.Instance.Compare(after, prefix) < 0 ? prefix : [.. after, 0];
        using var command = reader.Statement("SELECT key, value FROM state WHERE key >= $0 ORDER BY key", 1).With(first);
        using var rows = command.ExecuteReader();
        while (rows.Read())
        {
            var key = rows.GetFieldValue<byte[]>("key");
            if (!key.AsSpan().StartsWith(prefix)) yield break;
            yield return new(key, rows.GetFieldValue<byte[]>("value"));
        }
    }

    public IReadOnlyList<KeyValuePair<byte[], byte[]>> ListByHash(byte[] afterHash, int limit)
    {
        using var command = reader.Statement("SELECT key, value FROM state WHERE hash > $0 ORDER BY hash LIMIT $1", 2);
        using var rows = command.With(afterHash, limit).ExecuteReader();
        var listed = new List<KeyValuePair<byte[], byte[]>>();
        while (rows.Read()) listed.Add(new(rows.GetFieldValue<byte[]>("key"), rows.GetFieldValue<byte[]>("value")));
        return listed;
    }

    public byte[]? ReadPage(long id) => readPage.With(id).ReadBlob();

    public void DeletePages()
    {
        using var writing = gate.EnterScope();
        writer.Execute("DELETE FROM tree");
    }

    public void Write(ulong height, IReadOnlyDictionary<byte[], byte[]?> changes, IReadOnlyDictionary<long, byte[]?> pages)
    {
        using var writing = gate.EnterScope();
        using var transaction = writer.BeginTransaction();
        using var put = writer.Statement(
            "INSERT INTO state (key, hash, value) VALUES ($0, $1, $2) ON CONFLICT (key) DO UPDATE SET value = excluded.value", 3);
        using var delete = writer.Statement("DELETE FROM state WHERE key = $0", 1);
        foreach (var (key, value) in changes.OrderBy(c => c.Key, KeyComparer.Instance))
        {
            if (value is null) delete.With(key).ExecuteNonQuery();
            else put.With(key, Hash256.Of(key).ToArray(), value).ExecuteNonQuery();
        }

        if (pages.Count > 0) WritePages(pages);
        WriteHeight(height);
        transaction.Commit();
    }

    public void Replace(ulong height, IEnumerable<KeyValuePair<byte[], byte[]>> rows)
    {
        using var writing = gate.EnterScope();
        using var transaction = writer.BeginTransaction();
        DeleteAll();
        using var put = writer.Statement("INSERT INTO state (key, hash, value) VALUES ($0, $1, $2)", 3);
        foreach (var (key, value) in rows) put.With(key, Hash256.Of(key).ToArray(), value).ExecuteNonQuery();
        WriteHeight(height);
        transaction.Commit();
    }

    public void Clear()
    {
        using var writing = gate.EnterScope();
        using var transaction = writer.BeginTransaction();
        DeleteAll();
        transaction.Commit();
    }

    public void Dispose()
    {
        using var closing = gate.EnterScope();
        get.Dispose();
        findKey.Dispose();
        readPage.Dispose();
        reader.Dispose();
        writer.Dispose();
    }

    private void DeleteAll() => writer.Execute("DELETE FROM state; DELETE FROM head; DELETE FROM tree;");

    private void WritePages(IReadOnlyDictionary<long, byte[]?> pages)
    {
        using var put = writer.Statement(
            "INSERT INTO tree (id, page) VALUES ($0, $1) ON CONFLICT (id) DO UPDATE SET page = excluded.page", 2);
        using var delete = writer.Statement("DELETE FROM tree WHERE id = $0", 1);
        foreach (var (id, page) in pages.OrderBy(entry => entry.Key))
        {
            if (page is null) delete.With(id).ExecuteNonQuery();
            else put.With(id, page).ExecuteNonQuery();
        }
    }

    private void WriteHeight(ulong height)
    {
        using var head =
            writer.Statement("INSERT INTO head (id, height) VALUES (0, $0) ON CONFLICT (id) DO UPDATE SET height = excluded.height", 1);
        head.With((long)height).ExecuteNonQuery();
    }
}
