using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Discovery;

/// <inheritdoc/>
internal sealed class OnDemandDialer(PeerFinder finder, string? obstacle, int maxLinks) : IPeerDialer
{
    private volatile OperatorLinkState current = new(new HashSet<PeerId>(), Linked: 0, []);

    public string? Obstacle => obstacle;

    public int MaxLinks => maxLinks;

    public OperatorLinkState State => current;

    public async Task<string?> Connect(PeerId peer, CancellationToken cancellation)
    {
        if (obstacle is not null) return obstacle;
        try
        {
            await finder.Find(peer, cancellation);
            return null;
        }
        catch (DialException e)
        {
            return e.Failures.Count > 0
                ? e.Message
                : $"no peer knows an address of its node {peer}, which is down, or needs a listener or a relay";
        }
    }

    public Task ConnectNear(PeerId key, CancellationToken cancellation) =>
        obstacle is null ? finder.ConnectNear(key, cancellation) : Task.CompletedTask;

    public void Advertise(PeerId key) => finder.Advertised = key;

    public void Update(OperatorLinkState state) => current = state;
}
