using System.Collections.Concurrent;
using Vivim.Actors.Peers;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Operators;

/// <summary>Knows which connected peer speaks for which operator, and asks operators by their names. Thread-safe.</summary>
internal sealed class OperatorLinks(PeerRouter router, PeerCalls calls, HomeKey home, TimeProvider clock)
{
    /// <summary>The most peers of one operator that a node names, or takes from one answer.</summary>
    public const int MaxPeersOfOperator = 8;

    private const int MaxFormerPeers = 4_096;

    private static readonly TimeSpan IdentifyTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A peer that is no operator never answers, so it is asked more and more rarely.</summary>
    private static readonly TimeSpan MaxIdentifyPause = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<PeerId, Link> links = new();
    private readonly Lock gate = new();

    /// <summary>The proofs of peers that have gone, oldest first. Other nodes find operators by them.</summary>
    private readonly OrderedDictionary<PeerId, HomeProof> former = [];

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

    /// <summary>The connected peers that have proven their operator, by its name.</summary>
    public ILookup<string, PeerId> Peers =>
        links.Where(link => link.Value.Operator is not null).ToLookup(link => link.Value.Operator!, link => link.Key);

    public bool IsLinked(string @operator) => links.Any(link => link.Value.Operator == @operator);

    /// <summary>Lists the peers that have proven to speak for an operator, the most recent first.</summary>
    public List<HomePeer> Locate(string @operator)
    {
        var connected = links.Where(link => link.Value.Operator == @operator)
            .Select(link => KeyValuePair.Create(link.Key, link.Value.Proof!));
        lock (gate)
        {
            return
            [
                .. connected.Concat(former.Where(one => one.Value.Home == @operator).Reverse())
                    .DistinctBy(one => one.Key)
                    .Take(MaxPeersOfOperator)
                    .Select(one => new HomePeer { PeerId = one.Key.Value, Proof = one.Value }),
            ];
        }
    }

    /// <summary>
    /// Forgets the peers that have gone, and asks new ones for their operator. Only one caller may use this.
    /// </summary>
    public void Refresh(CancellationToken cancellation)
    {
        var peers = router.Outsiders?.Peers ?? [];
        foreach (var gone in links.Keys.Except(peers)) Remove(gone);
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

    /// <summary>Asks an operator over this node's own connection.</summary>
    /// <returns>Null if there is no connection, or no answer has come.</returns>
    /// <exception cref="CallRefusedException">The request has entries, and the operator must upgrade first.</exception>
    public async Task<PeerAnswer?> AskDirectly(
        string @operator, PeerRequest request, TimeSpan timeout, CancellationToken cancellation)
    {
        // A random one, so that one stuck node of a cluster does not get every retry.
        var (peer, link) = links.Where(one => one.Value.Operator == @operator).Shuffle().FirstOrDefault();
        if (link is null) return null;
        if (link.IsTooOld && request is not { Push: null, Append: null, AppendBatch: null, Restore: null })
        {
            throw ErrorReason.HomeUnreachable.Because($"the operator {@operator} runs 0.1, and must upgrade to 0.2.0 or later");
        }

        return request.Append is not null
            ? await calls.AskToAppend(peer, request, timeout, cancellation)
            : await calls.Ask(peer, request, timeout, cancellation);
    }

    private void Remove(PeerId peer)
    {
        if (!links.TryRemove(peer, out var link) || link.Proof is not { } proof) return;
        lock (gate)
        {
            former.Remove(peer);
            if (former.Count >= MaxFormerPeers) former.RemoveAt(0);
            former.Add(peer, proof);
        }
    }

    private async Task Identify(PeerId peer, Link link, CancellationToken cancellation)
    {
        var answer = await calls.Ask(peer, new PeerRequest { Identify = new Identify() }, IdentifyTimeout, cancellation);
        if (answer is not null && home.Verify(answer.Home, peer) is { } name)
        {
            link.IsOwn = name == await home.GetName(cancellation);
            link.IsTooOld = !answer.TakesAppends;
            // A copy, because the peer may have padded its proof with unknown fields.
            link.Proof = new HomeProof { Home = name, Signature = answer.Home.Signature };
            return;
        }

        await Task.Delay(link.Pause, clock, cancellation);
        link.Pause = TimeSpan.FromTicks(Math.Min(2 * link.Pause.Ticks, MaxIdentifyPause.Ticks));
    }

    private sealed class Link
    {
        public HomeProof? Proof { get; set; }

        public string? Operator => Proof?.Home;

        /// <summary>Such a peer would take today's entries for an attack, so it gets none.</summary>
        public bool IsTooOld { get; set; }

        /// <summary>Whether the peer is a member of this cluster, which discovery finds like any other node.</summary>
        public bool IsOwn { get; set; }

        public Task Identifying { get; set; } = Task.CompletedTask;

        public TimeSpan Pause { get; set; } = TimeSpan.FromMilliseconds(250);
    }
}
