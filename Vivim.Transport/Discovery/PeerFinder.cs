using System.Security.Cryptography;
using Vivim.Extensions;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Discovery.Kademlia;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Discovery;

/// <summary>
/// Looks for peers by exchange and lookups: often while the node is new or has lost peers, then rarely. Thread-safe.
/// </summary>
internal sealed class PeerFinder(
    MultiTransport transport, PeerDirectory directory, KademliaService kademlia, PeerExchange exchange)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(25);

    private readonly TimeProvider clock = transport.Context.Clock;
    private TimeSpan pause = FirstPause;
    private DateTimeOffset? refreshedAt;
    private int mostKept;

    /// <summary>A key that each refresh looks up too, or the default.</summary>
    public PeerId Advertised { get; set; }

    /// <param name="keeper">Tells when the node has lost peers.</param>
    public Loop CreateLoop(DegreeKeeper keeper) =>
        Loop.Every(TimeSpan.FromSeconds(1), "lookups", cancellation => RefreshIfDue(keeper, cancellation));

    /// <summary>Asks a peer for records, and looks up the node's own id and a random key.</summary>
    /// <returns>The number of answers to the lookups.</returns>
    public async Task<int> Refresh(CancellationToken cancellation)
    {
        var sources = transport.ListPreferred().Where(one => one.IsActive && one.Speaks(PeerExchange.ProtocolId));
        if (sources.OrderBy(one => one.IsInbound).ThenBy(_ => Random.Shared.Next()).FirstOrDefault() is { } source)
        {
            await exchange.Ask(source, cancellation);
        }

        // Some implementations answer only keys that look like peer ids.
        var random = PeerId.OfEncodedKey(RandomNumberGenerator.GetBytes(64));
        var near = await Lookup(transport.Self, isSought: false, cancellation);
        var far = await Lookup(random, isSought: false, cancellation);
        if (Advertised != default) await ConnectNear(Advertised, cancellation);
        directory.Observe();
        return near.Answers + far.Answers;
    }

    /// <summary>Looks a peer up, and connects to it.</summary>
    /// <exception cref="DialException">Nobody knows the peer, or it has not answered at their addresses.</exception>
    public async Task<IConnection> Find(PeerId peer, CancellationToken cancellation)
    {
        var result = await Lookup(peer, isSought: true, cancellation);
        return transport.FindConnection(peer) ?? throw result.Failure ?? new DialException(peer, []);
    }

    /// <summary>Looks a key up, which connects to the peers that are closest to it.</summary>
    public Task ConnectNear(PeerId key, CancellationToken cancellation) => Lookup(key, isSought: false, cancellation);

    private async Task<LookupResult> Lookup(PeerId key, bool isSought, CancellationToken cancellation)
    {
        using var deadline = new Deadline(LookupTimeout, clock, cancellation);
        try
        {
            return await kademlia.Lookup(key.ToBytes(), isSought ? key : null, deadline.Token);
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            return new LookupResult(Answers: 0, Failure: null);
        }
    }

    private async Task RefreshIfDue(DegreeKeeper keeper, CancellationToken stopping)
    {
        var kept = keeper.Kept;
        if (kept < mostKept) pause = FirstPause;
        mostKept = Math.Max(mostKept, kept);
        var canAsk = transport.ListOpen()
            .Exists(one => one.Introduced.IsCompleted && one.Speaks(KademliaService.ProtocolId));
        if (!canAsk || clock.GetUtcNow() - refreshedAt < pause) return;
        mostKept = kept;
        await Refresh(stopping);
        refreshedAt = clock.GetUtcNow();
        var factor = kept < keeper.Degree ? 2 : 8;
        pause = factor * pause < LongestPause ? factor * pause : LongestPause;
    }
}
