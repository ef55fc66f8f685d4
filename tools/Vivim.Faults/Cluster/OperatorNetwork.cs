using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Protocol.Peers;

namespace Vivim.Faults.Cluster;

/// <summary>The nodes of a network that four operators have founded. Each founder runs a lone node with one validator.</summary>
internal enum Operators
{
    /// <summary>One founder instead of four: a node on its own.</summary>
    One,

    /// <summary>Only the founders.</summary>
    Four,

    /// <summary>The fourth founder is Byzantine. It runs node5 with copies of node4's validator key and signer row.</summary>
    FourAndTwin,

    /// <summary>The fourth founder also runs node5, which has no validator key.</summary>
    FourAndFollower,
}

/// <summary>Founds a network of operators by the ceremony of docs/guides/network.md. Only the transport connects their nodes.</summary>
internal static class OperatorNetwork
{
    public const int Founders = 4;

    private const string ChainId = "four-operators";

    public static int NodesOf(Operators operators) => operators switch
    {
        Operators.One => 1,
        Operators.Four => Founders,
        _ => Founders + 1,
    };

    /// <summary>Runs the ceremony and writes the settings. It starts no node.</summary>
    public static async Task<GatewayCluster> FoundAsync(
        Operators operators, WorkFolder folder, INodeNetwork network, CancellationToken cancellationToken)
    {
        var nodes = Enumerable.Range(1, NodesOf(operators)).Select(number => NodeOf(number, folder, network)).ToList();
        var founders = nodes.Take(Founders).ToList();
        await Genesis("init", ChainId);
        await Task.WhenAll(founders.Select(node =>
            Genesis("add-validator", node.Name, "--data", node.Data, "--address", PeerAddressOf(node.Address))));
        await Genesis("build");
        await Task.WhenAll(founders.Select(node => Genesis("sign", "--data", node.Data)));
        await Task.WhenAll(nodes.Take(operators == Operators.FourAndTwin ? Founders : nodes.Count)
            .Select(node => Genesis("check", "--install", node.Data)));
        if (operators != Operators.FourAndTwin) return new GatewayCluster(nodes, networkFolder: null);

        await SystemProgram.RunAsync(["cp", "-aT", founders[^1].Data, nodes[^1].Data], cancellationToken: cancellationToken);
        // With a peer key of its own, the twin is a second speaker, and the honest nodes hear both.
        File.Delete(Path.Combine(nodes[^1].Data, "keys", PeerFile.KeyName(null)));
        return new GatewayCluster(founders[..^1], networkFolder: null) { Twins = nodes[^2..] };

        Task Genesis(params string[] arguments) => SystemProgram.RunAsync(
            [.. BuiltProgram.Cli(), "genesis", .. arguments, "--ceremony", folder.PathOf("ceremony")],
            cancellationToken: cancellationToken);
    }

    /// <summary>A lone node has no remoting, so its transport takes that port.</summary>
    private static string PeerAddressOf(NodeAddress address) => $"/ip4/{address.Host}/tcp/{address.RemotingPort}";

    private static ClusterNode NodeOf(int number, WorkFolder folder, INodeNetwork network)
    {
        var (address, data, settings) = (network.AddressOf(number), folder.PathOf($"node{number}"), folder.PathOf($"node{number}.conf"));
        File.WriteAllText(settings, $$"""
            vivim {
              data = "{{data}}"
              insecure-bind = true
              http.host = "{{address.Host}}"
              http.port = {{address.HttpPort}}
              grpc.host = "{{address.Host}}"
              grpc.port = {{address.GrpcPort}}
              peers.listen = "{{PeerAddressOf(address)}}"
            }

            """);
        var command = network.At(number, [.. BuiltProgram.Gateway(), "--config", settings]);
        return new ClusterNode(number, address, data, settings, command, folder.Folder("logs"));
    }
}
