using Vivim.Actors.Peers;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Operators;

/// <summary>
/// One attempt to connect to an operator. It dials the peers that this node knows for it, then those that its neighbours
/// know, and then those that the nodes near the operator's key know (docs/spec/discovery.md).
/// </summary>
internal sealed class OperatorSearch(
    string @operator, OperatorLinks links, PeerCalls calls, HomeKey home, IPeerDialer dialer, TimeProvider clock)
{
    /// <summary>How often a wait for a link looks again.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    private const int AskedAtOnce = 16;
    private const int MaxDials = 2 * OperatorLinks.MaxPeersOfOperator;

    private static readonly TimeSpan LocateTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The time that a new peer gets to say hello and to prove its operator.</summary>
    private static readonly TimeSpan IdentifyTime = TimeSpan.FromSeconds(2);

    /// <summary>The time after which a silent neighbour or a dead address no longer holds up the next step.</summary>
    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(1);

    private readonly Dictionary<PeerId, Task<string>> dials = [];
    private readonly HashSet<PeerId> asked = [];
    private readonly List<Task<PeerAnswer?>> questions = [];
    private Task? lookup;

    /// <summary>The key near which an operator is known, or null if the name is no did:key.</summary>
    public static PeerId? FindKey(string @operator) => Did.TryParseKey(@operator, out var key) ? PeerId.Of(key) : null;

    /// <returns>Why the operator cannot be reached, or null if it is connected now.</returns>
    public async Task<string?> Run(CancellationToken cancellation)
    {
        DialEach(links.Locate(@operator), cancellation);
        var widenedAt = clock.GetTimestamp();
        while (!links.IsLinked(@operator))
        {
            foreach (var question in questions.FindAll(one => one.IsCompleted))
            {
                questions.Remove(question);
                DialEach((await question)?.Located?.Peers ?? [], cancellation);
            }

            var isWaiting = questions.Count > 0 || dials.Values.Any(dial => !dial.IsCompleted);
            if (!isWaiting || clock.GetElapsedTime(widenedAt) >= HeadStart)
            {
                if (TryWiden(cancellation)) widenedAt = clock.GetTimestamp();
                else if (!isWaiting && lookup is { IsCompleted: true }) return await Explain(lookup);
            }

            await Task.Delay(PollInterval, clock, cancellation);
        }

        return null;
    }

    private async Task<string> Explain(Task endedLookup)
    {
        await endedLookup;
        return dials.Count == 0 ? "no peer knows it" : await dials.Values.First();
    }

    /// <returns>False if nobody is left to ask.</returns>
    private bool TryWiden(CancellationToken cancellation)
    {
        var request = new PeerRequest { Locate = new Locate { Home = @operator } };
        var next = links.Peers.SelectMany(peers => peers).Except(asked).Take(AskedAtOnce).ToList();
        asked.UnionWith(next);
        questions.AddRange(next.Select(peer => calls.Ask(peer, request, LocateTimeout, cancellation)));
        if (next.Count == 0) lookup ??= LookUp(cancellation);
        return next.Count > 0;
    }

    private async Task LookUp(CancellationToken cancellation)
    {
        if (FindKey(@operator) is { } key) await dialer.ConnectNear(key, cancellation);
        await Task.Delay(HeadStart, clock, cancellation);
    }

    private void DialEach(IEnumerable<HomePeer> named, CancellationToken cancellation)
    {
        foreach (var one in named.Take(OperatorLinks.MaxPeersOfOperator))
        {
            if (dials.Count >= MaxDials || !PeerId.TryParse(one.PeerId, out var peer) || dials.ContainsKey(peer)) continue;
            if (home.Verify(one.Proof, peer) == @operator) dials[peer] = Dial(peer, cancellation);
        }
    }

    /// <returns>What to report if the operator is still not linked.</returns>
    private async Task<string> Dial(PeerId peer, CancellationToken cancellation)
    {
        if (await dialer.Connect(peer, cancellation) is { } failure) return failure;
        await Task.Delay(IdentifyTime, clock, cancellation);
        return $"the peer {peer} has not answered for it";
    }
}
