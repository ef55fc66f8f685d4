using Npgsql;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Storage.Schemas;

namespace Vivim.Storage.Postgres;

/// <summary>
/// Stores signer rows in a PostgreSQL database shared by a cluster's nodes. A validator has one row, whichever node runs it. If two writers
/// race, the second finds that the row's version has changed.
/// </summary>
public sealed class PostgresSignerStore : ISignerStore, IDisposable
{
    /// <summary>The table.</summary>
    public static readonly SharedSchema Schema = new("signer", new Schema(new Migration(
        1, "CREATE TABLE IF NOT EXISTS signer (key bytea PRIMARY KEY, version bigint NOT NULL, row bytea NOT NULL)")));

    private readonly NpgsqlDataSource source;

    private PostgresSignerStore(NpgsqlDataSource source) => this.source = source;

    /// <summary>Opens the store.</summary>
    /// <param name="connectionString">Asks for synchronous commits: a row must survive the database's crash.</param>
    /// <exception cref="NpgsqlException">The database cannot be used.</exception>
    public static PostgresSignerStore Open(string connectionString)
    {
        var store = new PostgresSignerStore(NpgsqlDataSource.Create(connectionString));
        try
        {
            using var connection = store.source.OpenConnection();
            Schema.Migrate(connection);
            return store;
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <remarks>
    /// A write that has timed out while it waited for a standby stays visible on the primary alone. A validator repeats the votes of the
    /// row that it loads, so the load is a write too, and returns only when the standby has the row.
    /// </remarks>
    public SignerRow? Load(PublicKey key)
    {
        using var command = source.CreateCommand("UPDATE signer SET version = version WHERE key = $1 RETURNING row");
        command.Parameters.AddWithValue(key.Bytes.ToArray());
        using var reader = command.ExecuteReader();
        var row = reader.Read() ? reader.GetFieldValue<byte[]>(0) : null;
        // A large row arrives before its commit. This call waits for the commit, whose timeout the reader's disposal would swallow.
        reader.NextResult();
        return row is null ? null : SignerRow.FromBytes(row);
    }

    public IReadOnlyList<PublicKey> Keys()
    {
        using var command = source.CreateCommand("SELECT key FROM signer ORDER BY key");
        using var reader = command.ExecuteReader();
        var keys = new List<PublicKey>();
        while (reader.Read()) keys.Add(new PublicKey(reader.GetFieldValue<byte[]>(0)));
        return keys;
    }

    public void Create(PublicKey key, SignerRow row)
    {
        using var command = source.CreateCommand("INSERT INTO signer (key, version, row) VALUES ($1, $2, $3)");
        command.Parameters.AddWithValue(key.Bytes.ToArray());
        command.Parameters.AddWithValue((long)row.Version);
        command.Parameters.AddWithValue(row.ToBytes());
        command.ExecuteNonQuery();
    }

    public bool CompareAndSet(PublicKey key, ulong expectedVersion, SignerRow row)
    {
        using var command = source.CreateCommand("UPDATE signer SET version = $1, row = $2 WHERE key = $3 AND version = $4");
        command.Parameters.AddWithValue((long)row.Version);
        command.Parameters.AddWithValue(row.ToBytes());
        command.Parameters.AddWithValue(key.Bytes.ToArray());
        command.Parameters.AddWithValue((long)expectedVersion);
        return command.ExecuteNonQuery() == 1;
    }

    public void Dispose() => source.Dispose();
}
