using Npgsql;
using Vivim.Actors.Settings;
using Vivim.Actors.Stores;

namespace Vivim.Actors.Parts;

/// <summary>
/// Keeps a cluster's nodes from serving until restored rows are imported.
///
/// 1. Only the founder imports, and it learns that it is one by joining. From then on the others can join too.
/// 2. A device reaches one of them, which writes a new home key into the empty tables.
/// 3. The founder finds rows there, and discards the export with all messages.
///
/// So a node with exports shares this lock from before it joins, and every node waits for it after its own import.
/// </summary>
internal sealed class ImportLock(DatabasePools pools) : IDisposable
{
    private const string Key = "hashtext('vivim'), hashtext('import')";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private NpgsqlConnection? holder;

    /// <summary>Announces that this node may import.</summary>
    public void Take()
    {
        holder = pools.Get(ConnectionPool.Tables).Open();
        using var command = new NpgsqlCommand($"SELECT pg_advisory_xact_lock_shared({Key})", holder, holder.BeginTransaction());
        command.ExecuteNonQuery();
    }

    /// <summary>Gives this node's share back, and waits until no node has one.</summary>
    public async Task AwaitImports(CancellationToken cancellation)
    {
        Dispose();
        await using var connection = await pools.Get(ConnectionPool.Tables).OpenAsync(cancellation);
        await using var command = new NpgsqlCommand($"SELECT pg_try_advisory_xact_lock({Key})", connection);
        while (await command.ExecuteScalarAsync(cancellation) is false) await Task.Delay(Pause, cancellation);
    }

    public void Dispose()
    {
        holder?.Dispose();
        holder = null;
    }
}
