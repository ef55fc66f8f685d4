using System.Collections.Concurrent;
using Vivim.Actors.Peers;
using Vivim.Messaging.V1;
using Vivim.Protocol.Peers;

namespace Vivim.Messaging.Operators;

/// <summary>Knows which connected peer speaks for which operator, and asks operators by their names. Thread-safe.</summary>
/// <param name="hasMembers">Whether other nodes of this cluster may have a connection that this node lacks.</param>
internal sealed class OperatorLinks(PeerRouter router, PeerCalls calls, HomeKey home, bool hasMembers, TimeProvider clock)
{
    private static readonly TimeSpan IdentifyTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A peer of an earlier release never answers, so it is asked more and more rarely.</summary>
    private static readonly TimeSpan MaxIdentifyPause = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<PeerId, Link> links = new();

    /// <summary>Whether this node talks to other operators at all.</summary>
    public bool IsEnabled => router.Outsiders is not null;

    /// <summary>The other operators that this node is connected to, the strangers last.</summary>
    public IReadOnlyList<string> Operators =>
    [
        .. links.Where(link => !link.Value.IsOwn)
            .OrderBy(link => calls.IsStranger(link.Key))
            .Select(link => link.Value.Operator)
            .OfType<string>()
            .Distinct(),
    ];

    /// <summary>
    /// Forgets the peers that have gone, and asks new ones for their operator. Only one caller may use this.
    /// </summary>
    public void Refresh(CancellationToken cancellation)
    {
        var peers = router.Outsiders?.Peers ?? [];
        foreach (var gone in links.Keys.Except(peers)) links.TryRemove(gone, out _);
        foreach (var peer in peers)
        {
            var link = links.GetOrAdd(peer, _ => new Link());
            if (link.Operator is null && link.Identifying.IsCompleted)
            {
                link.Identifying = Identify(peer, link, cancellation);
            }
        }
    }

    /// <summary>Proves to an outsider that this node speaks for its cluster.</summary>
    public Task<HomeProof> ProveSelf(CancellationToken cancellation) => home.Prove(router.Outsiders!.Self, cancellation);

    /// <summary>Asks an operator, over another member's connection if need be.</summary>
    /// <returns>Null if no answer has come.</returns>
    public Task<PeerAnswer?> Ask(string @operator, PeerRequest request, TimeSpan timeout, CancellationToken cancellation) =>
        FindPeer(@operator) is null && hasMembers
            ? calls.Ask(PeerId.Members, new PeerRequest(request) { PassTo = @operator }, timeout, cancellation)
            : AskDirectly(@operator, request, timeout, cancellation);

    /// <summary>Asks an operator over this node's own connection.</summary>
    /// <returns>Null if there is no connection, or no answer has come.</returns>
    public async Task<PeerAnswer?> AskDirectly(
        string @operator, PeerRequest request, TimeSpan timeout, CancellationToken cancellation) =>
        FindPeer(@operator) is { } peer ? await calls.Ask(peer, request, timeout, cancellation) : null;

    /// <summary>A random one, so that one stuck node of a cluster does not get every retry.</summary>
    private PeerId? FindPeer(string @operator) =>
        links.Where(link => link.Value.Operator == @operator).Select(link => (PeerId?)link.Key).Shuffle().FirstOrDefault();

    private async Task Identify(PeerId peer, Link link, CancellationToken cancellation)
    {
        var answer = await calls.Ask(peer, new PeerRequest { Identify = new Identify() }, IdentifyTimeout, cancellation);
        var name = home.Verify(answer?.Home, peer);
        link.IsOwn = name is not null && name == await home.GetName(cancellation);
        link.Operator = name;
        if (link.Operator is not null) return;
        await Task.Delay(link.Pause, clock, cancellation);
        link.Pause = TimeSpan.FromTicks(Math.Min(2 * link.Pause.Ticks, MaxIdentifyPause.Ticks));
    }

    private sealed class Link
    {
        public string? Operator { get; set; }

        /// <summary>Whether the peer is a member of this cluster, which discovery finds like any other node.</summary>
        public bool IsOwn { get; set; }

        public Task Identifying { get; set; } = Task.CompletedTask;

        public TimeSpan Pause { get; set; } = TimeSpan.FromMilliseconds(250);
    }
}
