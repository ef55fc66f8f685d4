using Akka.Actor;
using Vivim.Chain.Ledger;
using Vivim.Chain.Networks;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Storage.Backups;
using Vivim.Storage.Content;
using Vivim.Storage.Sqlite;

namespace Vivim.Chain.Workers;

/// <summary>
/// Makes the backups of a running node. What of it belongs together is taken at one moment; the node goes on meanwhile.
/// </summary>
internal sealed class NodeBackups(
    BackupSettings settings, BackupSource source, string node, Network network, IActorRef ledger, TimeProvider clock)
{
    public BackupSettings Settings => settings;

    /// <summary>Where they are.</summary>
    public BackupDirectory Directory { get; } = new(settings.Directory, network.Genesis.ChainId, node);

    /// <summary>
    /// Creates a backup, verifies it by restoring it, and deletes backups older than the ones to keep. A repeated call with the same key
    /// returns the same backup.
    /// </summary>
    /// <exception cref="BackupException">It cannot be made, or not be restored; then it is gone again.</exception>
    public async Task<BackupFolder> Make(string key, CancellationToken cancellation)
    {
        Directory.RequireWritable();
        var folder = Directory.List().FirstOrDefault(known => known.Manifest.Key == key) ?? await Write(key, cancellation);
        try
        {
            new BackupRestore(settings.Check, network.Genesis).Verify(folder.Path, Directory.Path, cancellation);
        }
        catch (BackupException e) when (e.Problem is not (BackupProblem.NoSpace or BackupProblem.FolderUnusable))
        {
            Directory.Delete(folder);
            throw;
        }

        Directory.Keep(settings.Keep, folder);
        return folder;
    }

    /// <summary>Checks that the directory can take another backup, and returns the <see cref="Newest"/>.</summary>
    /// <exception cref="BackupException">It cannot.</exception>
    public BackupManifest? RequireRoom()
    {
        Directory.RequireWritable();
        var newest = Newest();
        // The next will not be smaller.
        Directory.RequireSpace(newest?.Size - newest?.ContentBytes ?? 0);
        return newest;
    }

    /// <summary>The newest; null where there is none.</summary>
    /// <exception cref="BackupException">The directory cannot be read.</exception>
    public BackupManifest? Newest()
    {
        // By time, because a recovered chain can be lower than an older backup.
        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        return Directory.List().Select(folder => folder.Manifest).MaxBy(one => one.MadeAt <= nowMs ? one.MadeAt : 0);
    }

    /// <summary>
    /// How old the newest is. If there is none, or a clock that was ahead has dated it, the whole chain counts as unsaved.
    /// The age then counts from the genesis, which no restart resets.
    /// </summary>
    public TimeSpan Age(BackupManifest? newest)
    {
        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        return TimeSpan.FromMilliseconds(Math.Max(0, nowMs - (newest?.MadeAt <= nowMs ? newest.MadeAt : network.Genesis.Time)));
    }

    private async Task<BackupFolder> Write(string key, CancellationToken cancellation)
    {
        var databases = new Dictionary<string, SqliteSnapshot>(StringComparer.Ordinal);
        try
        {
            foreach (var (name, path) in source.Journals) databases[name] = new SqliteSnapshot(path);
            if (source.Parts.Content is { } content)
                (databases[ContentFolder.DatabaseName] = new SqliteSnapshot(content.Database)).Begin();
            var chain = databases[BackupFolder.Chain] = new SqliteSnapshot(source.Chain);
            var state = databases[BackupFolder.State] = new SqliteSnapshot(source.State);
            // The journals first: what is settled leaves them only when it is in the chain, so that every transaction is in one of both.
            foreach (var name in source.Journals.Keys) databases[name].Begin();
            // Capture the chain and the state on the ledger's thread, so that no commit or flush completion can intervene. The change sets
            // then reach from the state to the tip.
            var tip = await ledger.Read(
                l =>
                {
                    state.Begin();
                    chain.Begin();
                    return l.Tip;
                },
                cancellation);
            var manifest = new BackupManifest
            {
                Format = BackupManifest.CurrentFormat,
                ChainId = network.Genesis.ChainId,
                GenesisHash = network.Genesis.Hash.ToString(),
                Height = tip.Height,
                BlockId = tip.BlockId.ToString(),
                StateRoot = tip.StateRoot.ToString(),
                MadeAt = clock.GetUtcNow().ToUnixTimeMilliseconds(),
                MadeBy = ProgramVersion.Full,
                Node = node,
                Key = key,
                Validators = [.. network.Validators.Values.Select(validator => Did.OfKey(validator.PublicKey).ToString())],
                Operator = network.Operator.ToString(),
                NotIncluded = source.NotIncluded,
                Files = [],
            };
            // Verifying takes as long as copying, and the chain needs its share of the task's time too.
            var taken = new BackupContent(manifest, source.Genesis, databases)
            {
                TimeForFiles = settings.Config.Timeout / 3,
                Exports = source.Parts.Exports,
            };
            return Directory.Write(taken, cancellation);
        }
        finally
        {
            foreach (var snapshot in databases.Values) snapshot.Dispose();
        }
    }
}
