using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>A node that is told to leave or is declared down.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class DepartureTests
{
    [Fact]
    public async Task The_only_node_leaves_in_peace_and_can_be_started_again()
    {
        using var files = new NodeFiles();
        await using (var node = await NodeProcess.StartAsync(files))
        {
            using var output = new StringWriter();
            using var error = new StringWriter();
            var vivim = new VivimCommand(new KeyStore(files.PathOf("keys")), output, error);
            string[] options = ["--key", Path.Combine(files.Data, "keys", "operator.key"), "--node", node.Grpc.OriginalString];
            Assert.Equal(0, await vivim.RunAsync(["cluster", "leave", "local", .. options]));
            Assert.Contains(" | [host-local,node] | removed |", output.ToString(), StringComparison.Ordinal);
            Assert.StartsWith("local is leaving\n", error.ToString(), StringComparison.Ordinal);
            Assert.Equal(new NodeExit(0, ""), await node.ExitAsync());
        }

        await using var again = await NodeProcess.StartAsync(files);
    }

    [Fact]
    public async Task Force_declares_a_living_member_down_and_it_ends()
    {
        using var files = new NodeFiles();
        await using var node = await NodeProcess.StartAsync(files);
        using var key = SigningKey.ReadFrom(Path.Combine(files.Data, "keys", "operator.key"));
        var operation = node.Client.Operate(key);
        var downed = (await operation.DownAsync((await operation.GetLeaderAsync()).Leader, force: true)).Member;
        Assert.Equal(V1.MemberStatus.Down, downed.Status);
        await node.ExitAsync();
    }
}
