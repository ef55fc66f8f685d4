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
public sealed class PostgresSignerStore : ISignerStore
{
    /// <summary>The table.</summary>
    public static readonly SharedSchema Schema = new("signer", new Schema(new Migration(
        1, "CREATE TABLE IF NOT EXISTS signer (key bytea PRIMARY KEY, version bigint NOT NULL, row bytea NOT NULL)")));

    private readonly PostgresPool pool;

    private PostgresSignerStore(PostgresPool pool) => this.pool = pool;

    /// <summary>Opens the store.</summary>
    /// <param name="pool">Asks for synchronous commits: a row must survive the database's crash. The caller disposes of it.</param>
    /// <exception cref="NpgsqlException">The database cannot be used.</exception>
    public static PostgresSignerStore Open(PostgresPool pool)
    {
        using var connection = pool.Open();
        Schema.Migrate(connection);
        return new PostgresSignerStore(pool);
    }

    /// <remarks>
    /// A write that has timed out while it waited for a standby stays visible on the primary alone. A validator repeats the votes of the
    /// row that it loads, so the load is a write too, and returns only when the standby has the row.
    /// </remarks>
    public SignerRow? Load(PublicKey key)
    {
        using var connection = pool.Open();
        using var command = new NpgsqlCommand(
            "UPDATE signer SET version = version WHERE key = $1 RETURNING row", connection);
        command.Parameters.AddWithValue(key.Bytes.ToArray());
        using var reader = command.ExecuteReader();
        var row = reader.Read() ? reader.GetFieldValue<byte[]>(0) : null;
        // A large row arrives before its commit. This call waits for the commit, whose timeout the reader's disposal would swallow.
        reader.NextResult();
        return row is null ? null : SignerRow.FromBytes(row);
    }

    public IReadOnlyList<PublicKey> Keys()
    {
        using var connection = pool.Open();
        using var command = new NpgsqlCommand("SELECT key FROM signer ORDER BY key", connection);
        using var reader = command.ExecuteReader();
        var keys = new List<PublicKey>();
        while (reader.Read()) keys.Add(new PublicKey(reader.GetFieldValue<byte[]>(0)));
        return keys;
    }

    public void Create(PublicKey key, SignerRow row)
    {
        using var connection = pool.Open();
        using var command = new NpgsqlCommand(
            "INSERT INTO signer (key, version, row) VALUES ($1, $2, $3)", connection);
        command.Parameters.AddWithValue(key.Bytes.ToArray());
        command.Parameters.AddWithValue((long)row.Version);
        command.Parameters.AddWithValue(row.ToBytes());
        command.ExecuteNonQuery();
    }

    public bool CompareAndSet(PublicKey key, ulong expectedVersion, SignerRow row)
    {
        using var connection = pool.Open();
        using var command = new NpgsqlCommand(
            "UPDATE signer SET version = $1, row = $2 WHERE key = $3 AND version = $4", connection);
        command.Parameters.AddWithValue((long)row.Version);
        command.Parameters.AddWithValue(row.ToBytes());
        command.Parameters.AddWithValue(key.Bytes.ToArray());
        command.Parameters.AddWithValue((long)expectedVersion);
        return command.ExecuteNonQuery() == 1;
    }
}
