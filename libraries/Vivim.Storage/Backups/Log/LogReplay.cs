using Vivim.Ledger;
using Vivim.Ledger.Engines;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Storage.Content;
using Vivim.Storage.Sqlite;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups.Log;

/// <summary>What the log has added to a restored backup.</summary>
/// <param name="Height">The last block now.</param>
/// <param name="Entries">The entries that were applied.</param>
/// <param name="UntilMs">The time of the last of them, or of the backup if there was none.</param>
/// <param name="Problems">A sentence for each thing that the log has but could not give.</param>
public sealed record ReplayedLog(ulong Height, long Entries, long UntilMs, IReadOnlyList<string> Problems);

/// <summary>Carries a restored backup forward by the log that lies beside it. It never touches a signer row.</summary>
/// <param name="target">The folder with the backup's checked copy.</param>
internal sealed class LogReplay(BackupFolder backup, string target, CancellationToken cancellation)
{
    private readonly BackupManifest manifest = backup.Manifest;
    private readonly LogIndex index = LogIndex.ReadSince(backup, cancellation);
    private readonly List<string> problems = [];
    private long entries;
    private long untilMs = backup.Manifest.MadeAt;

    /// <summary>Replays the tables and the pool's journal, in whichever of their files the folder has.</summary>
    public void ReplayTables()
    {
        foreach (var file in manifest.Files.Select(file => file.Name).Where(name => File.Exists(PathOf(name))))
        {
            if (!file.EndsWith(".db", StringComparison.Ordinal)) continue;

            // The copy has lost its positions with the triggers, and the original's hash has been checked.
            var positions = ChangeTables.ReadPositions(Path.Combine(backup.Path, file))
                .Where(position => position.Node == manifest.Node && position.Stream != LogStreams.Leaves);
            foreach (var position in positions) ReplayRows(file, position);
            if (JournalExport.HoldsPool(file)) ReplayPool(file);
        }
    }

    /// <summary>Adds the files that a cluster's other nodes have logged.</summary>
    public void ReplayForeignFiles()
    {
        // A node that deletes its copy may only have had one too many, so the claims decide what stays.
        var foreign = index.List(LogStreams.Files).Where(stored => stored.Node != manifest.Node).ToList();
        if (foreign.Count == 0 || !File.Exists(PathOf(BackedUpContent.SharedExport.File.Name))) return;
        Apply(ContentFolder.DatabaseName, foreign, (sql, body) => RowBatch.Apply(sql, body, deletes: false));
        BackupFiles.DropUnclaimed(new ContentFolder(target));
    }

    /// <summary>Gives the restored index its files, and deletes those that it no longer lists.</summary>
    /// <returns>The number of files that neither another backup nor the log has.</returns>
    public int CompleteFiles()
    {
        var folder = new ContentFolder(target);
        if (!File.Exists(folder.Database)) return 0;

        var others = BackupFolder.List(backup.Parent).Select(other => new ContentFolder(other.Path)).ToList();
        var leaves = index.List(LogStreams.Leaves).DistinctBy(stored => stored.Entry.Id).ToDictionary(stored => stored.Entry.Id);
        return BackupFiles.Complete(folder, others, hash => leaves.GetValueOrDefault(hash)?.ReadBody(), cancellation);
    }

    /// <summary>Verifies and executes the logged blocks.</summary>
    public void ReplayBlocks(NodeLedger ledger, Action<string, long, long>? report)
    {
        var path = index.Trace(LogStreams.Blocks, ledger.Tip.BlockId);
        NoteGap(LogStreams.Blocks, path, ledger.Tip.BlockId);
        var depth = (int)ledger.Engine.RootDelay - 1;
        var headers = ledger.Tip.Mined is null ? null : ListMinedHeaders(path);
        foreach (var (i, stored) in path.Index())
        {
            cancellation.ThrowIfCancellationRequested();
            if (i + depth >= headers?.Count) break;
            var logged = LoggedBlock.Read(stored);
            Finality finality = headers is null
                ? new Finality.Certified(CommitCertificate.FromBytes(logged.Seal))
                : new Finality.Buried(headers.GetRange(i + 1, depth));
            ledger.Commit(logged.Block, finality, static _ => false);
            if (ledger.FlushIsDue && ledger.BeginFlush() is { } flush)
            {
                ledger.WriteFlush(flush);
                ledger.CompleteFlush(flush);
            }

            Count(stored);
            report?.Invoke("logged blocks", i + 1, path.Count);
        }
    }

    /// <summary>Sums up what has been replayed.</summary>
    public ReplayedLog Finish(ulong height) =>
        new(height, entries, untilMs, [.. index.Damaged.Select(path => $"{path} is damaged"), .. problems]);

    private string PathOf(string file) => Path.Combine(target, file);

    private void ReplayRows(string file, LogPosition position)
    {
        var path = index.Trace(position.Stream, position.Id);
        NoteGap(position.Stream, path, position.Id);
        if (TableExport.IsFileName(file))
        {
            var reachedMs = Math.Max(manifest.MadeAt, path.LastOrDefault()?.Entry.AtMs ?? 0);
            path.AddRange(index.FindContinuation(position.Stream, manifest.Node, reachedMs));
        }

        Apply(file, path, (sql, body) => RowBatch.Apply(sql, body, deletes: true));
    }

    private void ReplayPool(string file)
    {
        var later = index.List(LogStreams.Pool)
            .Where(stored => stored.Entry.AtMs >= manifest.MadeAt || stored.Node == manifest.Node);
        Apply(file, [.. later.OrderBy(stored => stored.Entry.AtMs)], (sql, body) => PoolFeed.Apply(sql, body));
    }

    /// <summary>The headers of the logged blocks, and of the longest branch on top of them, which has made them final.</summary>
    private List<BlockHeader> ListMinedHeaders(List<StoredEntry> path)
    {
        var headers = path.ConvertAll(stored => LoggedBlock.Read(stored).Block.Header);
        if (headers.Count == 0) return headers;

        using var store = new SqliteBranchStore(PathOf(BackupFolder.Branches));
        var branches = new Dictionary<Hash256, List<BlockHeader>> { [headers[^1].Id] = [] };
        foreach (var header in store.ReadAbove(headers[^1].Height).Select(block => BlockHeader.OfBlock(block)))
        {
            if (branches.GetValueOrDefault(header.Parent) is { } below) branches[header.Id] = [.. below, header];
        }

        return [.. headers, .. branches.Values.MaxBy(branch => branch.Count)!];
    }

    private void NoteGap(string stream, List<StoredEntry> path, Hash256 from)
    {
        var own = index.List(stream).LastOrDefault(stored => stored.Node == manifest.Node && stored.Entry.EndsBatch);
        var reachedMs = path.LastOrDefault()?.Entry.AtMs ?? manifest.MadeAt;
        var isReached = own is null || own.Entry.Id == from || path.Exists(stored => stored.Entry.Id == own.Entry.Id);
        if (isReached || own!.Entry.AtMs <= reachedMs) return;
        problems.Add(
            $"the log of {stream} has a gap after {DateTimeOffset.FromUnixTimeMilliseconds(reachedMs):u}, "
            + "so its later entries are left out: use a newer backup, if there is one");
    }

    private void Apply(string file, List<StoredEntry> path, Action<Sql, byte[]> apply)
    {
        if (path.Count == 0) return;
        using var connection = SqliteDatabase.OpenWriter(PathOf(file));

        // What people have erased must not lie in the free pages of the restored file.
        connection.Execute("PRAGMA secure_delete = ON");
        using var transaction = connection.BeginTransaction();
        var sql = new Sql(connection, transaction);
        foreach (var stored in path)
        {
            cancellation.ThrowIfCancellationRequested();
            apply(sql, stored.ReadBody());
            Count(stored);
        }

        transaction.Commit();
    }

    private void Count(StoredEntry stored)
    {
        entries++;
        untilMs = Math.Max(untilMs, stored.Entry.AtMs);
    }
}
