using System.Security.Cryptography;
using Microsoft.Data.Sqlite;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.State;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Storage.Backups.Log;
using Vivim.Storage.Content;
using Vivim.Storage.Sqlite;

namespace Vivim.Storage.Backups;

/// <summary>
/// How thoroughly a restored backup is checked. Every level checks the hashes, the databases, and the state root against the manifest.
/// </summary>
public enum BackupCheck
{
    /// <summary>The databases are opened as a node does, which computes the state's tree anew.</summary>
    Restore,

    /// <summary>Every block is executed again from the genesis, too, with all certificates and signatures.</summary>
    Chain,
}

/// <summary>What was restored, and found to be as the manifest states.</summary>
/// <param name="Executed">Blocks that were executed again.</param>
/// <param name="Transactions">Transactions in these.</param>
/// <param name="StateKeys">Keys in the state.</param>
public sealed record RestoredBackup(BackupManifest Manifest, ulong Executed, long Transactions, long StateKeys)
{
    /// <summary>What the log has added. Null if none was replayed.</summary>
    public ReplayedLog? Log { get; init; }

    /// <summary>The stored files that the result lacks.</summary>
    public int FilesMissing { get; init; } = Manifest.FilesLeftOut;
}

/// <summary>
/// Restores a backup into a new folder and checks all of its content. Verifying a backup means restoring it into a temporary folder.
/// </summary>
/// <param name="trusted">The genesis that the backup must have; null to take its own.</param>
/// <param name="report">Told a phase's name, its steps that are done, and all its steps.</param>
public sealed class BackupRestore(BackupCheck check, GenesisFile? trusted = null, Action<string, long, long>? report = null)
{
    /// <summary>The end of the name of a folder that is being filled.</summary>
    internal const string Unfinished = ".restoring";

    private const int Buffer = 1 << 20;

    /// <summary>Bytes of memory for the state's tree. A larger one is paged from the folder that is being filled.</summary>
    public long TreeBudget { get; init; } = LedgerState.DefaultTreeBudget;

    /// <summary>Whether to carry the backup forward by the log that lies beside it.</summary>
    public bool ReplaysLog { get; init; } = true;

    /// <summary>Whether a node checks what it has just written. That needs neither the log nor files from elsewhere.</summary>
    public bool IsOwnCheck { get; init; }

    /// <summary>Restores a backup and throws it away.</summary>
    /// <param name="folder">Where there is room for it for a while.</param>
    /// <exception cref="BackupException">It would not be a node's data again.</exception>
    public RestoredBackup Verify(string backup, string folder, CancellationToken cancellationToken)
    {
        var source = Trusted(BackupFolder.Open(backup));
        var target = Path.Combine(folder, $".{Path.GetFileName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(backup)))}{Unfinished}");
        try
        {
            return Fill(source, target, cancellationToken);
        }
        finally
        {
            Drop(target);
        }
    }

    /// <summary>Restores a backup; the folder is there, whole and durable, when this returns, and not at all when it throws.</summary>
    /// <param name="target">A folder that does not exist, or is empty.</param>
    /// <param name="complete">Gets the verified folder before it takes its place, to add the keys.</param>
    /// <exception cref="BackupException">The backup cannot be restored, or something is in the target.</exception>
    public RestoredBackup Restore(
        string backup, string target, Action<string>? complete = null, CancellationToken cancellationToken = default)
    {
        var source = Trusted(BackupFolder.Open(backup));
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(target));
        RequireEmpty(full);

        // A folder that exists may be a mounted volume, which cannot be replaced, in a parent that is read-only.
        var isInPlace = Directory.Exists(full);
        var unfinished = isInPlace ? Path.Combine(full, Unfinished) : full + Unfinished;
        try
        {
            var restored = Fill(source, unfinished, cancellationToken);
            Guarded(full, () =>
            {
                complete?.Invoke(unfinished);
                File.WriteAllText(Path.Combine(unfinished, BackupFolder.RestoreIdFile), $"{Guid.NewGuid():n}");
                // Last, so that a folder without it is not taken for a restored one.
                File.WriteAllBytes(Path.Combine(unfinished, BackupFolder.RestoredMark), source.ManifestJson);
                foreach (var file in Directory.GetFiles(unfinished)) DurableFile.Sync(file);
                DurableFile.SyncFolder(unfinished);
                if (isInPlace) MoveEntries(unfinished, full);
                else Directory.Move(unfinished, full);

                DurableFile.SyncFolder(isInPlace ? full : Path.GetDirectoryName(full)!);
            });
            return restored;
        }
        finally
        {
            Drop(unfinished);
        }
    }

    /// <summary>Puts only a backup's exports into a node's data folder, for a cluster whose database is lost.</summary>
    /// <param name="isWanted">Selects the exports by the names of their files.</param>
    /// <exception cref="BackupException">They cannot be restored.</exception>
    public ReplayedLog RestoreExports(
        BackupFolder backup, string data, Predicate<string> isWanted, CancellationToken cancellationToken)
    {
        var exports = backup.Manifest.Files.Where(file => TableExport.IsFileName(file.Name) && isWanted(file.Name)).ToList();
        var unfinished = Path.Combine(data, Unfinished);
        try
        {
            return Explain(backup, unfinished, () =>
            {
                CopyFiles(Trusted(backup), exports, unfinished, cancellationToken);
                var replay = new LogReplay(backup, unfinished, cancellationToken);
                replay.ReplayTables();
                foreach (var file in exports) DurableFile.Sync(Path.Combine(unfinished, file.Name));
                foreach (var file in exports) File.Move(Path.Combine(unfinished, file.Name), Path.Combine(data, file.Name));
                DurableFile.SyncFolder(data);
                return replay.Finish(backup.Manifest.Height);
            });
        }
        finally
        {
            Drop(unfinished);
        }
    }

    /// <summary>The blocks go first and the genesis last, because a lone node refuses blocks without a genesis.</summary>
    private static void MoveEntries(string from, string to)
    {
        var entries = new DirectoryInfo(from).GetFileSystemInfos()
            .OrderBy(entry => entry.Name != BackupFolder.Chain)
            .ThenBy(entry => entry.Name == BackupFolder.Genesis);
        foreach (var entry in entries) Directory.Move(entry.FullName, Path.Combine(to, entry.Name));
    }

    private static void RequireEmpty(string target)
    {
        if (File.Exists(target))
            throw new BackupException(BackupProblem.TargetNotEmpty, $"{target} is a file: name a folder that does not exist yet");
        if (!Directory.Exists(target)) return;
        if (FolderEntries.List(target).All(entry => Path.GetFileName(entry) is Unfinished or "lost+found")) return;
        var isNodes = File.Exists(Path.Combine(target, "LOCK"));
        throw new BackupException(
            BackupProblem.TargetNotEmpty,
            $"{target} is not empty{(isNodes ? " but a node's data folder" : "")}: nothing is restored over what is there; "
            + $"name a folder that does not exist yet{(isNodes ? ", stop the node, and start it with that one" : "")}");
    }

    private static void Drop(string folder)
    {
        if (Directory.Exists(folder)) Directory.Delete(folder, recursive: true);
    }

    private static void Guarded(string folder, Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (DiskFailure.Classify(e) is { } problem)
        {
            throw Unusable(problem, folder, e);
        }
    }

    private static BackupException Unusable(BackupProblem problem, string folder, Exception failure)
    {
        var cause = problem == BackupProblem.NoSpace ? "its disk is full" : failure.Message.TrimEnd('.');
        return new BackupException(
            problem, $"the backup cannot be restored into {folder}: {cause}; make room there, or name another folder", failure);
    }

    private BackupFolder Trusted(BackupFolder source)
    {
        if (trusted is not null && trusted.Hash.ToString() != source.Manifest.GenesisHash)
            throw new BackupException(
                BackupProblem.WrongNetwork,
                $"{source.Path} is a backup of the chain {source.Manifest.ChainId} with the genesis {source.Manifest.GenesisHash}, "
                + $"the genesis given is {trusted.ChainId} {trusted.Hash}: use a backup of that network");
        return source;
    }

    private RestoredBackup Fill(BackupFolder source, string target, CancellationToken cancellationToken) =>
        Explain(source, target, () =>
        {
            CopyFiles(source, source.Manifest.Files, target, cancellationToken);
            File.Delete(Path.Combine(target, BackupFolder.Keys));
            if (new ContentFolder(target) is var content && File.Exists(content.Database))
                BackupFiles.Restore(source, content, cancellationToken);
            var genesis = GenesisFile.FromJson(RegularFile.Read(Path.Combine(target, BackupFolder.Genesis), GenesisFile.MaxSize));
            var restored = CheckChain(genesis, source.Manifest, target, cancellationToken);
            var hasLog = ReplaysLog && !IsOwnCheck && source.Manifest.LogFrom is not null && LogFolder.ListBeside(source).Count > 0;
            if (!hasLog && (IsOwnCheck || source.Manifest.FilesElsewhere == 0)) return restored;

            var replay = new LogReplay(source, target, cancellationToken);
            var log = hasLog ? Replay(genesis, replay, target, cancellationToken) : null;
            var lost = source.Manifest.FilesLeftOut - source.Manifest.FilesElsewhere;
            return restored with { Log = log, FilesMissing = lost + replay.CompleteFiles() };
        });

    private ReplayedLog Replay(GenesisFile genesis, LogReplay replay, string target, CancellationToken cancellationToken)
    {
        replay.ReplayTables();
        replay.ReplayForeignFiles();
        using var chain = new SqliteChainStore(Path.Combine(target, BackupFolder.Chain));
        using var values = new SqliteStateStore(Path.Combine(target, BackupFolder.State));
        var ledger = OpenLedger(genesis, chain, values, cancellationToken);
        replay.ReplayBlocks(ledger, report);
        return replay.Finish(ledger.Tip.Height);
    }

    private NodeLedger OpenLedger(
        GenesisFile genesis, SqliteChainStore chain, SqliteStateStore values, CancellationToken cancellationToken) =>
        new(genesis, chain, values, Ed25519Scheme.Instance, historyBudget: 0, treeBudget: TreeBudget,
            cancellationToken: cancellationToken);

    /// <summary>Runs work that fills a folder, and says what its failure means.</summary>
    private static T Explain<T>(BackupFolder source, string target, Func<T> fill)
    {
        try
        {
            return fill();
        }
        // First, because a node deletes a backup that is called a mismatch.
        catch (Exception e) when (DiskFailure.Classify(e) is { } problem)
        {
            throw Unusable(problem, target, e);
        }
        catch (Exception e)
            when (e is LedgerMismatchException or InvalidBlockException or RulesVersionUnknownException or InvalidDataException
                or DataDamagedException or MalformedException or SqliteException)
        {
            throw new BackupException(
                BackupProblem.BackupMismatch, $"{source.Path} does not amount to a chain: {e.Message.TrimEnd('.')}; use another backup", e);
        }
    }

    /// <summary>Copies files into a new folder, and checks them.</summary>
    private void CopyFiles(BackupFolder source, IReadOnlyList<BackupFile> files, string target, CancellationToken cancellationToken)
    {
        Drop(target);
        Directory.CreateDirectory(target);
        var total = files.Sum(file => CountBuffers(file.Size));
        var done = 0L;
        foreach (var file in files)
        {
            Copy(source, file, target, Report, cancellationToken);
            done += CountBuffers(file.Size);
        }

        CheckDatabases(source, files, target, cancellationToken);

        void Report(long bytes) => report?.Invoke("MiB copied", done + CountBuffers(bytes), total);

        static long CountBuffers(long bytes) => (bytes + Buffer - 1) / Buffer;
    }

    private void CheckDatabases(
        BackupFolder source, IReadOnlyList<BackupFile> files, string target, CancellationToken cancellationToken)
    {
        var databases = files.Where(file => file.Name.EndsWith(".db", StringComparison.Ordinal)).ToList();
        foreach (var (index, file) in databases.Index())
        {
            report?.Invoke("databases", index, databases.Count);
            RestoredDatabase.Prepare(source, file.Name, target, cancellationToken);
        }

        report?.Invoke("databases", databases.Count, databases.Count);
    }

    private static void Copy(
        BackupFolder source, BackupFile file, string target, Action<long> reportBytes, CancellationToken cancellationToken)
    {
        using var from = RegularFile.Open(Path.Combine(source.Path, file.Name));
        if (from.Length != file.Size) throw source.Damaged(file.Name, $"it has {from.Length} bytes, not {file.Size}");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        // The databases hold people's notes and preferences.
        if (!OperatingSystem.IsWindows() && file.Name != BackupFolder.Genesis)
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using var to = new FileStream(Path.Combine(target, file.Name), options);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[Buffer];
        for (int read; (read = from.Read(buffer)) > 0;)
        {
            if (to.Length + read > file.Size) throw source.Damaged(file.Name, "it grows while it is read");
            cancellationToken.ThrowIfCancellationRequested();
            hash.AppendData(buffer, 0, read);
            to.Write(buffer, 0, read);
            reportBytes(to.Position);
        }

        if (Convert.ToHexStringLower(hash.GetHashAndReset()) != file.Sha256)
            throw source.Damaged(file.Name, "it does not have the hash that the manifest states");
    }

    private RestoredBackup CheckChain(
        GenesisFile genesis, BackupManifest stated, string target, CancellationToken cancellationToken)
    {
        Require("genesis", genesis.Hash.ToString(), stated.GenesisHash);
        Require("chain", genesis.ChainId, stated.ChainId);
        using var chain = new SqliteChainStore(Path.Combine(target, BackupFolder.Chain));
        var keys = CheckState(genesis, chain, stated, target, cancellationToken);
        return check == BackupCheck.Chain
            ? Execute(genesis, chain, stated, target, cancellationToken)
            : new RestoredBackup(stated, 0, 0, keys);
    }

    /// <summary>Computes the root from the stored values, and opens the ledger as a node does.</summary>
    /// <returns>The number of keys.</returns>
    private long CheckState(
        GenesisFile genesis, SqliteChainStore chain, BackupManifest stated, string target, CancellationToken cancellationToken)
    {
        using var values = new SqliteStateStore(Path.Combine(target, BackupFolder.State));
        // Stored pages would vouch for the root whatever the values are.
        values.DeletePages();
        if (values.Height is { } height && TreeRebuild.MustComputePages(values, TreeBudget))
        {
            var total = values.CountKeys();
            TreeRebuild.StorePages(values, height, done => report?.Invoke("keys", done, total), cancellationToken);
        }

        var ledger = OpenLedger(genesis, chain, values, cancellationToken);
        Require("height", $"{ledger.Tip.Height}", $"{stated.Height}");
        Require("block", ledger.Tip.BlockId.ToString(), stated.BlockId);
        Require("state root", ledger.Tip.StateRoot.ToString(), stated.StateRoot);
        return ledger.KeyCount;
    }

    /// <summary>Whoever executes the blocks again must find the receipts and events that are kept, and the state.</summary>
    private RestoredBackup Execute(
        GenesisFile genesis, SqliteChainStore chain, BackupManifest stated, string target, CancellationToken cancellationToken)
    {
        var (oldest, _) = chain.Heights();
        if (oldest > 1)
            throw new LedgerMismatchException(
                $"its blocks begin at height {oldest}, as the node kept no older ones, and cannot be executed from the genesis: "
                + "check it with --quick");
        using var scratch = new ScratchState(target);
        var verifier = new ChainVerifier(genesis, scratch.Store, TreeBudget);
        var transactions = 0L;
        for (var height = 1UL; height <= stated.Height; height++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var record = chain.Read(height) ?? throw new LedgerMismatchException($"block {height} is missing");
            transactions += verifier.Add(record).Receipts.Count;
            report?.Invoke("blocks", (long)height, (long)stated.Height);
        }

        Require("state root by execution", verifier.StateRoot.ToString(), stated.StateRoot);
        return new RestoredBackup(stated, verifier.Height, transactions, verifier.KeyCount);
    }

    private static void Require(string what, string found, string stated)
    {
        if (found != stated) throw new LedgerMismatchException($"the {what} is {found}, the manifest states {stated}");
    }
}
