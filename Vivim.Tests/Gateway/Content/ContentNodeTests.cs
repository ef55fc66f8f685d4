using Vivim.Client;
using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Storage.Backups;
using Vivim.Tests.Gateway.Clustering;
using Vivim.Tests.Gateway.Health;

namespace Vivim.Tests.Gateway.Content;

/// <summary>Content on real nodes, from the command line.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Peers)]
public sealed class ContentNodeTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>, IDisposable
{
    private static readonly SampleFile Big = new((32 * UnixFs.LeafBytes) + 7);

    private readonly NodeFiles files = new();

    private CommandLine Vivim => new(files.PathOf("keys"));

    public void Dispose() => files.Dispose();

    [Fact]
    public async Task An_upload_resumes_after_a_kill_and_its_file_survives_backup_wipe_and_restore()
    {
        var (source, small) = (files.PathOf("big.bin"), files.PathOf("small.txt"));
        await File.WriteAllBytesAsync(source, Big.Bytes);
        await File.WriteAllTextAsync(small, "hello world");
        var backups = $"workers.backup.directory = \"{files.PathOf("backups")}\"";
        // Slow enough to be killed in the middle. The backup below then has to wait for its worker's restart.
        await using (var slow = await NodeProcess.StartAsync(files, $"{backups}, limits.content-bytes-per-second = 1048576"))
        {
            await Vivim.RegisterAsync(slow);
            var putting = Vivim.RunAsync(slow, "content", "put", source, "--json");
            await HasArrivedAsync(files.Data, putting);
            await slow.KillAsync();
            Assert.Equal(1, (await putting).ExitCode);
            Assert.DoesNotContain("IO_ERROR", (await putting).Error, StringComparison.Ordinal);
        }

        var operatorKey = Path.Combine(files.Data, "keys", "operator.key");
        await using (var node = await NodeProcess.StartAsync(files, backups))
        {
            var put = await Vivim.DoAsync(node, "content", "put", source, "--resume");
            Assert.Equal(($"{Big.Cid}", UnixFs.Profile), (put.GetProperty("cid").GetString(), put.GetProperty("profile").GetString()));
            Assert.InRange(put.GetProperty("sentBytes").GetInt64(), 1, Big.Bytes.Length - (2 * UnixFs.LeafBytes));
            await Vivim.DoAsync(node, "content", "put", small);
            await Vivim.DoAsync(node, "backup", "create", "--key", operatorKey);
        }

        var backup = BackupFolder.List(files.PathOf("backups"))[0].Path;
        Directory.Delete(files.Data, recursive: true);
        await Vivim.DoAsync(null, "backup", "restore", backup, "--to", files.Data);
        await using var restored = await NodeProcess.StartAsync(files);
        // An earlier download has left three leaves, of which the second is wrong.
        var unfinished = files.PathOf($"out.{Big.Cid.ToString()[^8..]}.partial");
        await File.WriteAllBytesAsync(unfinished, Big.Bytes.AsMemory(0, 3 * UnixFs.LeafBytes));
        SampleFile.Flip(unfinished, UnixFs.LeafBytes);
        var got = await Vivim.DoAsync(restored, "content", "get", $"{Big.Cid}", "-o", files.PathOf("out"));

        Assert.Equal(Big.Bytes.Length - (2 * UnixFs.LeafBytes), got.GetProperty("receivedBytes").GetInt64());
        await Vivim.DoAsync(null, "content", "verify", $"{Big.Cid}", files.PathOf("out"));
        await Vivim.DoAsync(restored, "content", "verify", $"{new SampleFile([.. "hello world"u8]).Cid}");
        Assert.Equal(2, (await Vivim.DoAsync(restored, "content", "pins")).GetProperty("pins").GetArrayLength());
        SampleFile.Flip(Path.Combine(backup, "content", "files", $"{Big.Cid}"), 9);
        Assert.Contains(
            "BACKUP_DAMAGED", (await Vivim.RunAsync(null, "backup", "verify", backup, "--json")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_upload_stops_by_name_when_the_disk_fills_and_resumes_when_there_is_room()
    {
        Need.Root();
        await using var folder = await WorkFolder.CreateAsync();
        var data = folder.Folder("data");
        await SmallDisk.MountAsync(data, CancellationToken.None);
        await using var node =
            await NodeProcess.StartAsync(new NodeStart(files) { Data = data, Settings = "storage.min-free-bytes = 33000000" });
        await using var filler = File.Create(Path.Combine(data, "filler"));
        using var key = SigningKey.ReadFrom(Path.Combine(data, "keys", "operator.key"));
        var content = node.Client.Content(key);
        var filling = new Lazy<Task>(() => SystemProgram.RunAsync(["fallocate", "--length", "180M", filler.Name]));
        await using var bytes = new PausingStream(Big.Bytes, 3 * UnixFs.LeafBytes, () => filling.Value);

        Assert.Equal("DISK_FULL", (await Assert.ThrowsAsync<VivimException>(() => content.PutAsync(bytes, "key"))).Reason);

        await node.RegisterPersonAsync();
        filler.SetLength(0);
        Assert.Equal(Big.Cid, (await content.PutAsync(bytes, "key", resume: true)).File.Cid);
    }

    [Fact]
    public async Task Three_nodes_copy_a_file_name_the_one_that_sends_wrong_bytes_replace_a_deleted_replica_and_free_an_orphan()
    {
        Need.Postgres();
        using NodeFiles second = new(), third = new();
        var (folders, seed) = (new[] { files, second, third }, FreePort.Next());
        // The jobs run only when the test says so.
        const string settings =
            "storage.grace = 0s, workers.datasync.schedule = \"every 24h\", workers.gc.content-schedule = \"every 24h\"";
        var joining = $"{settings}\ncluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\"";
        await using var one = await NodeProcess.StartAsync(prepared.Node(files, "node1", seed, more: settings));
        await using var two = await NodeProcess.StartAsync(prepared.Node(second, "node2", FreePort.Next(), more: joining));
        await using var three = await NodeProcess.StartAsync(prepared.Node(third, "node3", FreePort.Next(), more: joining));
        var operatorKey = Path.Combine(prepared.Network, "keys", "operator.key");
        NodeProcess[] nodes = [one, two, three];
        await Vivim.RegisterAsync(three);
        await File.WriteAllBytesAsync(files.PathOf("big.bin"), Big.Bytes);
        await Vivim.DoAsync(three, "content", "put", files.PathOf("big.bin"));
        var copies = folders.Select(folder => Path.Combine(folder.Data, "content", "files", $"{Big.Cid}")).ToList();
        await ReplicateAsync();
        var without = copies.FindIndex(copy => !File.Exists(copy));

        // The two holders take turns, so node3 gets one of these leaves.
        foreach (var leaf in new[] { 6, 7 }) SampleFile.Flip(copies[2], UnixFs.LeafOffset(leaf));
        var got = await Vivim.DoAsync(nodes[without], "content", "get", $"{Big.Cid}", "-o", files.PathOf("out"));
        Assert.True(got.GetProperty("verified").GetBoolean());
        Assert.Matches("^node3: leaf [67] ", got.GetProperty("refused").EnumerateArray().Single().GetString());
        Assert.Equal(Big.Bytes, await File.ReadAllBytesAsync(files.PathOf("out")));

        File.Delete(copies[2]);
        await ShowsAsync("1 of 2");
        await ReplicateAsync();

        await Vivim.DoAsync(one, "content", "unpin", $"{Big.Cid}");
        var swept = await RunAsync("gc", "sweep-content");
        Assert.InRange(swept.Count(said => said.StartsWith($"freed {Big.Bytes.Length} bytes", StringComparison.Ordinal)), 2, 3);
        Assert.DoesNotContain(copies, File.Exists);

        // On a busy machine, a node may seem silent for a moment. Then a copy comes late, or there is one too many.
        async Task ReplicateAsync()
        {
            await Eventually.Async(async () => (await RunAsync("datasync", "replicate")).All(said =>
                said.EndsWith("no file lacks a replica", StringComparison.Ordinal)));
            if (copies.TrueForAll(File.Exists)) File.Delete(copies[0]);
            await ShowsAsync("2 of 2");
        }

        Task ShowsAsync(string replicas) => Eventually.ValueAsync(
            () => Vivim.RunAsync(one, "content", "pins"),
            shown => shown.Output.Contains(replicas, StringComparison.Ordinal),
            shown => $"{shown}");

        Task<string[]> RunAsync(string type, string job) => Task.WhenAll(Enumerable.Range(1, 3).Select(async number =>
            (await Vivim.DoAsync(one, "workers", "run", $"{type}-node{number}", job, "--key", operatorKey))
                .GetProperty("outcome").GetString()!));
    }

    /// <summary>Waits until an upload has more than two leaves.</summary>
    private static Task HasArrivedAsync(string data, Task putting) => Eventually.Async(() => Task.FromResult(putting.IsCompleted
        || new DirectoryInfo(Path.Combine(data, "content", "uploads")).GetFiles().Any(file => file.Length > 2 * UnixFs.LeafBytes)));

    /// <summary>Lets something happen in the middle of an upload.</summary>
    private sealed class PausingStream(byte[] bytes, long pauseAt, Func<Task> pause) : MemoryStream(bytes)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (Position == pauseAt) await pause();
            return await base.ReadAsync(buffer, cancellationToken);
        }
    }
}
