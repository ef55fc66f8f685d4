namespace Vivim.Transport.Queries;

/// <summary>A node without a transport offers this instead of <see cref="NodePeers"/>, so that no caller waits for that offer.</summary>
/// <param name="Remedy">How the operator turns the transport on.</param>
public sealed record TransportOff(
    string Remedy = "set peers.listen (e.g. /ip4/0.0.0.0/tcp/4001), peers.bootstrap or peers.connect, and restart the node");
