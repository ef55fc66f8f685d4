using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Node;

[SystemTest(SystemPart.Node)]
public sealed class StopTests
{
    [Fact]
    public async Task A_node_stops_its_workers_without_an_error()
    {
        using var files = new NodeFiles();
        await using var node = await NodeProcess.StartAsync(files);
        using var operatorKey = SigningKey.ReadFrom(Path.Combine(files.Data, "keys", "operator.key"));
        await Eventually.ValueAsync(
            () => node.Client.OperateWorkers(operatorKey).ListAsync(),
            listed => listed.Workers.All(worker => worker.State == WorkerState.Running),
            listed => $"{listed}");

        await node.StopAsync();

        Assert.Contains(node.Output, line => line.EndsWith("worker pinmanager-0 is Stopped", StringComparison.Ordinal));
        Assert.DoesNotContain(node.Output, line => line.Contains(" fail: ", StringComparison.Ordinal));
    }
}
