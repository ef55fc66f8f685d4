using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Chain.Branches;
using Vivim.Chain.Stores;
using Vivim.Ledger;
using Vivim.Ledger.Engines;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Storage.Sqlite;

namespace Vivim.Chain.Mining;

/// <summary>
/// The chain that a node had before its operator adopted another branch. The ledger never rolls back, so the node sets
/// the file aside and executes the common blocks again. A crash may repeat any step.
/// </summary>
internal sealed class AbandonedChain(NodeFolder folder)
{
    private readonly string path = folder.PathOf(ChainFiles.Abandoned);

    public bool Exists => File.Exists(path);

    /// <summary>Carries out an <c>adopt</c>, before the chain's files are opened.</summary>
    public void SetAsideIfChosen(SqliteBranchStore store, ILogger log)
    {
        var choices = BranchChoices.FromBytes(store.ReadChoices());
        if (choices.Stage != ConflictStage.Adopting) return;
        folder.DeleteDerived();
        var chain = folder.PathOf(ChainFiles.Blocks);
        if (File.Exists(chain))
        {
            // Closing the last connection moves the write-ahead log into the file.
            new SqliteChainStore(chain).Dispose();
            if (Exists)
            {
                var archive = Archive();
                log.LogWarning("an earlier adoption has not returned all its transactions: its blocks stay in {Path}", archive);
            }

            SqliteDatabase.Delete(path);
            File.Move(chain, path);
        }

        DurableFile.SyncFolder(folder.FullPath);
        store.Clear();
        store.WriteChoices((choices with { Stage = ConflictStage.Rebuilding }).ToBytes());
    }

    /// <summary>Executes the blocks that both branches have, so that only the rest must come from peers.</summary>
    public void ReplayCommon(NodeLedger ledger, BranchChoices choices, CancellationToken cancellation)
    {
        if (!Exists || choices is not { Stage: ConflictStage.Rebuilding, Conflict.Common.Height: var common }) return;
        using var former = new SqliteChainStore(path);
        var depth = ledger.Engine.RootDelay - 1;
        var newest = former.Heights().Newest;
        for (var height = ledger.Tip.Height + 1; height <= common && height + depth <= newest; height++)
        {
            cancellation.ThrowIfCancellationRequested();
            var successors = ((IChainReader)former).ReadHeaders(height + 1, height + depth);
            ledger.Commit(ReadBlock(former, height), new Finality.Buried([.. successors]), static _ => false);
            if (!ledger.FlushIsDue || ledger.BeginFlush() is not { } flush) continue;
            ledger.WriteFlush(flush);
            ledger.CompleteFlush(flush);
        }
    }

    /// <summary>The blocks that the present chain lacks, oldest first.</summary>
    public IEnumerable<Block> ReadLost(IChainReader present)
    {
        using var former = new SqliteChainStore(path);
        var newest = former.Heights().Newest;
        var common = newest;
        while (common > 0 && former.ReadHeader(common)?.Id != present.ReadHeader(common)?.Id) common--;
        for (var height = common + 1; height <= newest; height++) yield return ReadBlock(former, height);
    }

    public void Delete() => SqliteDatabase.Delete(path);

    /// <summary>Leaves the file to the operator, under a name that the node never reads. Returns its path.</summary>
    public string Archive()
    {
        var archive = folder.PathOf($"abandoned-chain-{File.GetLastWriteTimeUtc(path):yyyyMMdd-HHmmss}.db");
        File.Move(path, archive, overwrite: true);
        DurableFile.SyncFolder(folder.FullPath);
        return archive;
    }

    private Block ReadBlock(SqliteChainStore former, ulong height) =>
        Block.FromBytes((former.Read(height) ?? throw new InvalidDataException($"{path} lacks block {height}")).Block);
}
