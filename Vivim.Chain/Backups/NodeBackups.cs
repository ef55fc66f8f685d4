using System.Threading.Channels;
using Akka.Actor;
using Vivim.Actors.Disks;
using Vivim.Chain.Ledger;
using Vivim.Chain.Networks;
using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Storage.Backups;
using Vivim.Storage.Content;
using Vivim.Storage.Sqlite;

namespace Vivim.Chain.Backups;

/// <summary>
/// Makes the backups of a running node. What of it belongs together is taken at one moment; the node goes on meanwhile.
/// </summary>
internal sealed class NodeBackups(
    BackupSettings settings,
    BackupSource source,
    BackupPlace place,
    BackupKeys keys,
    Network network,
    IActorRef ledger,
    TimeProvider clock) : IBackups
{
    /// <summary>A smaller log is never worth a backup of its own.</summary>
    private const long MinLogLimit = 1L << 30;

    private readonly Channel<bool> turn = Channel.CreateBounded<bool>(1);

    /// <summary>The log's gaps that a backup has closed. Null until the log of the node's former run has been checked.</summary>
    private int? closedGaps;

    public BackupSettings Settings => settings;

    public BackupPlace Place => place;

    public BackupKeys Keys => keys;

    public BackupLog Log { get => Invariant.Present(field, "the log is used from the stage Sync on"); set; }

    public string Directory => place.Directory.Path;

    public string? UncollectedCode => keys.UncollectedCode;

    /// <summary>Whether a restore would now stop short of the present, until the next backup is made.</summary>
    public bool HasGap => Log.Gaps > closedGaps;

    public Task AwaitTables() => Log.AwaitTables();

    public Task AwaitBlock(ulong height) => Log.AwaitBlock(height);

    /// <summary>
    /// Creates a backup, verifies it by restoring it, and deletes backups older than the ones to keep. A repeated call with the same key
    /// returns the same backup.
    /// </summary>
    /// <exception cref="BackupException">It cannot be made, or not be restored; then it is gone again.</exception>
    public Task<BackupFolder> Make(string key, CancellationToken cancellation) =>
        TakeTurn(() => MakeInTurn(key, cancellation), cancellation);

    /// <summary>Makes a backup if the log needs one: to build on, or because it has outgrown the last.</summary>
    /// <returns>The backup, or null if none was due.</returns>
    /// <exception cref="BackupException">As for <see cref="Make"/>.</exception>
    public Task<BackupFolder?> MakeIfDue(CancellationToken cancellation) => TakeTurn(
        async () => await IsDue(cancellation) ? await MakeInTurn($"for-log-{Guid.NewGuid():n}", cancellation) : null,
        cancellation);

    /// <summary>Checks that the directory can take another backup, and returns the <see cref="Newest"/>.</summary>
    /// <exception cref="BackupException">It cannot.</exception>
    public BackupManifest? RequireRoom()
    {
        RequireWritable();
        var newest = Newest();

        // The next will not be smaller.
        var bytes = newest?.Size - newest?.ContentBytes ?? 0;
        if (place.Directory.MeasureShortage(bytes) > place.MeasureDispensable()) place.Directory.RequireSpace(bytes);
        return newest;
    }

    /// <exception cref="BackupException">The disk is gone or another one, or the directory cannot be written.</exception>
    public void RequireWritable()
    {
        place.RequireDisk();
        place.Directory.RequireWritable();
    }

    /// <summary>The newest; null where there is none.</summary>
    /// <exception cref="BackupException">The directory cannot be read.</exception>
    public BackupManifest? Newest() => place.List().FirstOrDefault()?.Manifest;

    /// <summary>
    /// How old the newest is. If there is none, or a clock that was ahead has dated it, the whole chain counts as unsaved.
    /// The age then counts from the genesis, which no restart resets.
    /// </summary>
    public TimeSpan Age(BackupManifest? newest)
    {
        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        return TimeSpan.FromMilliseconds(Math.Max(0, nowMs - (newest?.MadeAt <= nowMs ? newest.MadeAt : network.Genesis.Time)));
    }

    private async Task<T> TakeTurn<T>(Func<Task<T>> work, CancellationToken cancellation)
    {
        await turn.Writer.WriteAsync(true, cancellation);
        try
        {
            return await work();
        }
        finally
        {
            turn.Reader.TryRead(out _);
        }
    }

    private async Task<bool> IsDue(CancellationToken cancellation)
    {
        place.RequireDisk();
        if (place.List() is not [{ Manifest.LogFrom: { } from } newest, ..]) return true;
        closedGaps ??= await Log.Continues(newest, cancellation) ? 0 : -1;
        return HasGap || place.Log.Measure(from) > Math.Max(MinLogLimit, newest.Manifest.Size);
    }

    private async Task<BackupFolder> MakeInTurn(string key, CancellationToken cancellation)
    {
        RequireWritable();
        await Log.Flush();
        var gaps = Log.Gaps;
        var known = place.List().Find(folder => folder.Manifest.Key == key);
        var folder = known ?? await Write(key, cancellation);
        try
        {
            new BackupRestore(settings.Check, network.Genesis) { IsOwnCheck = true }.Verify(folder.Path, Directory, cancellation);
        }
        catch (BackupException e) when (e.Problem is not (BackupProblem.NoSpace or BackupProblem.FolderUnusable))
        {
            place.Directory.Delete(folder);
            throw;
        }

        if (known is null) closedGaps = gaps;
        place.DeleteOld(folder);
        return folder;
    }

    /// <summary>Old backups give way to a new one, but only if that makes the room.</summary>
    private void MakeRoom()
    {
        var stored = source.Parts.Content?.Folder;
        string?[] paths = [source.Chain, source.State, stored?.Database, stored?.Files];
        var bytes = Math.Max(Newest()?.Size ?? 0, paths.OfType<string>().Sum(path => FolderSize.Measure(path)));
        var shortage = place.Directory.MeasureShortage(bytes);
        if (shortage > 0 && shortage <= place.MeasureDispensable()) place.GiveWay(shortage);
    }

    private async Task<BackupFolder> Write(string key, CancellationToken cancellation)
    {
        MakeRoom();
        var logFrom = await Log.Cut();
        var madeAt = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var databases = new Dictionary<string, SqliteSnapshot>(StringComparer.Ordinal);
        try
        {
            foreach (var (name, path) in source.Journals) databases[name] = new SqliteSnapshot(path);
            if (source.Parts.Content is { } content)
                (databases[ContentFolder.DatabaseName] = new SqliteSnapshot(content.Folder.Database)).Begin();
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
                MadeAt = madeAt,
                LogFrom = logFrom,
                MadeBy = ProgramVersion.Full,
                Node = place.Log.Node,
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
                Files = source.Parts.Content,
                Keys = keys.Read()?.Seal(),
            };
            var written = place.Directory.Write(taken, cancellation);

            // A batch that was under way during the copy is older than the copy. The next one brings its rows up to date.
            await Log.Flush();
            return written;
        }
        finally
        {
            foreach (var snapshot in databases.Values) snapshot.Dispose();
        }
    }
}
