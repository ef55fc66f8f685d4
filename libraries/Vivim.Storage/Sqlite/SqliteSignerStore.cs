using Microsoft.Data.Sqlite;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Storage.Schemas;

namespace Vivim.Storage.Sqlite;

/// <summary>Signer rows in <c>signer.db</c>: for a node that shares its validators with nobody.</summary>
public sealed class SqliteSignerStore : ISignerStore, IDisposable
{
    /// <summary>The table.</summary>
    public static readonly Schema Schema = new(new Migration(
        1, "CREATE TABLE IF NOT EXISTS signer (key BLOB PRIMARY KEY, version INTEGER NOT NULL, row BLOB NOT NULL) WITHOUT ROWID;"));

    private readonly Lock gate = new();
    private readonly SqliteConnection connection;
    private readonly HeldFile file;

    /// <exception cref="InvalidDataException">The file is not such a database.</exception>
    /// <exception cref="DataDamagedException">It is damaged, in a row or anywhere else.</exception>
    public SqliteSignerStore(string path)
    {
        connection = SqliteDatabase.OpenWriter(path, Schema);
        PageScrub.Require(path);
        file = HeldFile.OfDatabase(path);
    }

    public SignerRow? Load(PublicKey key)
    {
        lock (gate)
        {
            using var command = connection.CreateCommand();
            command.CommandText = "SELECT row FROM signer WHERE key = $key";
            command.Parameters.AddWithValue("$key", key.Bytes.ToArray());
            return command.ExecuteScalar() is byte[] row ? SignerRow.FromBytes(row) : null;
        }
    }

    public IReadOnlyList<PublicKey> Keys()
    {
        lock (gate)
        {
            using var command = connection.CreateCommand();
            command.CommandText = "SELECT key FROM signer ORDER BY key";
            using var reader = command.ExecuteReader();
            var keys = new List<PublicKey>();
            while (reader.Read()) keys.Add(new PublicKey(reader.GetFieldValue<byte[]>(0)));
            return keys;
        }
    }

    public void Create(PublicKey key, SignerRow row)
    {
        lock (gate)
        {
            using var command = connection.CreateCommand();
            command.CommandText = "INSERT INTO signer (key, version, row) VALUES ($key, $version, $row)";
            command.Parameters.AddWithValue("$key", key.Bytes.ToArray());
            command.Parameters.AddWithValue("$version", (long)row.Version);
            command.Parameters.AddWithValue("$row", row.ToBytes());
            command.ExecuteNonQuery();
        }
    }

    public bool CompareAndSet(PublicKey key, ulong expectedVersion, SignerRow row)
    {
        lock (gate)
        {
            using var command = connection.CreateCommand();
            command.CommandText = "UPDATE signer SET version = $version, row = $row WHERE key = $key AND version = $expected";
            command.Parameters.AddWithValue("$key", key.Bytes.ToArray());
            command.Parameters.AddWithValue("$version", (long)row.Version);
            command.Parameters.AddWithValue("$row", row.ToBytes());
            command.Parameters.AddWithValue("$expected", (long)expectedVersion);
            var isSet = command.ExecuteNonQuery() == 1;
            file.Require();
            return isSet;
        }
    }

    public void Dispose()
    {
        lock (gate) connection.Dispose();
    }
}
