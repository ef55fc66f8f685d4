namespace Vivim.Faults.Network;

/// <summary>All nodes on 127.0.0.1, each with ports of its own. Nothing can be cut.</summary>
internal sealed class LoopbackNetwork(int nodes) : INodeNetwork
{
    private const string Loopback = "127.0.0.1";

    private readonly List<NodeAddress> addresses =
        [.. Enumerable.Range(0, nodes).Select(_ => new NodeAddress(Loopback, FreePort.Next(), FreePort.Next(), FreePort.Next()))];

    public string HostAddress => Loopback;

    public NodeAddress AddressOf(int node) => addresses[node - 1];

    public IReadOnlyList<string> At(int node, IReadOnlyList<string> command) => command;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
