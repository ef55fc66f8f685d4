using Vivim.Faults.Peers;

namespace Vivim.Tests.Transport.Libp2p;

/// <summary>One Node.js process for all tests of a class. It starts on first use, because skipped tests have no Node.js.</summary>
public sealed class JsPeer : IDisposable
{
    private readonly Lazy<PeerProcess> shared = new(Start);

    internal PeerProcess Shared => shared.Value;

    internal static PeerProcess Start() => new(Interop.Node, Repository.PathOfScript("interop", "libp2p.mjs"));

    public void Dispose()
    {
        if (shared.IsValueCreated) shared.Value.Dispose();
    }
}
