using Vivim.Faults.Cluster;
using Vivim.Faults.Processes;

namespace Vivim.Tests.Gateway.Health;

/// <summary>What happens to the files of a real node, seen from outside.</summary>
[SoakTest(SoakPart.Crashes)]
public sealed class LostFileTests
{
    [Theory]
    [InlineData("chain.db", false)]
    [InlineData("journal-pool.db", true)]
    [InlineData("journal-pool.db-wal", false)]
    [InlineData("signer.db", false)]
    public async Task A_node_whose_file_is_taken_away_ends_with_its_name(string name, bool isReplaced)
    {
        Need.Linux();
        using var files = new NodeFiles();
        await using var node = await NodeProcess.StartAsync(files);
        await node.RegisterPersonAsync();
        var path = Path.Combine(files.Data, name);
        File.Move(path, files.PathOf("taken"));
        if (isReplaced) File.Copy(files.PathOf("taken"), path);

        var exit = await node.ExitAsync().WaitAsync(TimeSpan.FromSeconds(60));

        Assert.Equal(1, exit.Code);
        var database = Path.ChangeExtension(path, "db");
        Assert.Contains(
            $"{name} was {(isReplaced ? "replaced" : "deleted")} while the node runs ({database})", exit.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_full_disk_is_told_everywhere_within_seconds_and_so_is_its_end()
    {
        Need.Root();
        await using var folder = await WorkFolder.CreateAsync();
        var data = folder.Folder("data");
        await SmallDisk.MountAsync(data, CancellationToken.None);
        using var files = new NodeFiles();
        await using var node = await NodeProcess.StartAsync(new NodeStart(files) { Data = data });
        Assert.Empty((await node.Client.GetStatusAsync()).Problems);

        // The disk's probe holds 4 MiB for a moment and frees them again, and another probe may notice the full disk first.
        await Eventually.Async(async () =>
        {
            SmallDisk.Fill(data);
            return (await node.Client.GetStatusAsync()).Problems.Any(IsFull);
        });
        var asked =
            await NodeProcess.RunAsync(new NodeStart(files) { Settings = $"http.port = {node.Http.Port}", Arguments = ["healthcheck"] });
        Assert.True(IsFull(asked.Error), asked.Error);
        Assert.Equal(
            Grpc.Health.V1.HealthCheckResponse.Types.ServingStatus.NotServing,
            (await new Grpc.Health.V1.Health.HealthClient(node.Channel).CheckAsync(new())).Status);
        using (var http = new HttpClient()) Assert.Contains(
            "vivim_probe_healthy{probe=\"disk\"} 0", await http.GetStringAsync(new Uri(node.Http, "metrics")), StringComparison.Ordinal);

        SmallDisk.Free(data);
        await Eventually.Async(node.IsReadyAsync);

        static bool IsFull(string problem) => problem.Contains("its disk is full", StringComparison.Ordinal);
    }
}
