using Vivim.Ledger;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Storage.Snapshots;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Storage;

/// <summary>The data folder of a real node with people, follows, a state on disk and a snapshot.</summary>
public sealed class FilledDataFolder : IAsyncLifetime
{
    private readonly NodeFiles files = new();

    public string Data => files.Data;

    /// <summary>A copy to spoil.</summary>
    internal NodeFiles Copy() => files.Copy();

    public async ValueTask InitializeAsync()
    {
        await Run();
        SnapshotDraft draft;
        var snapshots = new SnapshotFolder(files.PathOf("snapshots"), keep: 2);
        using (var chain = new SqliteChainStore(Path.Combine(Data, "chain.db")))
        using (var values = new SqliteStateStore(Path.Combine(Data, "state.db")))
        {
            var ledger = Open(chain, values);
            var flush = ledger.BeginFlush()!;
            ledger.WriteFlush(flush);
            ledger.CompleteFlush(flush);
            draft = snapshots.Cut(Path.Combine(Data, "state.db"), flush.Height, chunkLimit: 1_000)!;
        }

        await Run();
        using (var chain = new SqliteChainStore(Path.Combine(Data, "chain.db"))) Assert.True(snapshots.Complete(draft, chain));
        if (Directory.Exists(Path.Combine(Data, "snapshots"))) Directory.Delete(Path.Combine(Data, "snapshots"), recursive: true);
        Directory.Move(files.PathOf("snapshots"), Path.Combine(Data, "snapshots"));
    }

    public ValueTask DisposeAsync()
    {
        files.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task Run()
    {
        await using var node = await NodeProcess.StartAsync(files, "genesis.block-interval = 250ms");
        var people = await node.RegisterPeopleAsync(8);
        for (var i = 1; i < people.Count; i++)
        {
            var submitted = await node.Client.SubmitAsync(people[0].Sign(people[0].Following(people[i].Did, (ulong)i - 1)));
            await node.Client.AwaitReceiptAsync(Hash256.FromHex(submitted.TransactionId));
        }

        await node.StopAsync();
    }

    private NodeLedger Open(SqliteChainStore chain, SqliteStateStore values) =>
        new(GenesisFile.FromJson(File.ReadAllBytes(files.Genesis)), chain, values, Ed25519Scheme.Instance);
}
