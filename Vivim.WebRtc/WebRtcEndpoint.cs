using System.Net;
using System.Net.Sockets;
using Vivim.Protocol.Encoding;
using Vivim.WebRtc.Ice;
using Vivim.WebRtc.Sdp;

namespace Vivim.WebRtc;

/// <summary>What all associations of an endpoint share.</summary>
public sealed record WebRtcOptions
{
    /// <summary>The ports to bind, one for each association.</summary>
    public PortRange Ports { get; init; } = PortRange.Any;

    /// <summary>Each has a thread. Answers get three quarters, so that strangers cannot keep this end from dialling.</summary>
    public int MaxAssociations { get; init; } = 256;

    /// <summary>Whether only paths through a TURN server are used.</summary>
    public bool IsRelayOnly { get; init; }

    /// <summary>How long ICE looks for a path.</summary>
    public TimeSpan PathTimeout { get; init; } = TimeSpan.FromSeconds(10);
}

/// <summary>Makes and counts associations. The caller carries their offers and answers. Thread-safe.</summary>
/// <param name="listServers">Returns the STUN and TURN servers, with a fresh credential.</param>
public sealed class WebRtcEndpoint(WebRtcOptions options, Func<IEnumerable<IceServer>> listServers) : IAsyncDisposable
{
    /// <summary>The longest offer or answer.</summary>
    public const int MaxSdpBytes = SdpCodec.MaxLength;

    private const int RememberedOffers = 4_096;

    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromSeconds(2);

    /// <summary>What closing channels get when the endpoint is disposed of.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private readonly List<(Association Association, bool IsAnswer)> associations = [];
    private readonly OrderedDictionary<IceCredentials, bool> offers = [];
    private bool isDisposed;

    /// <summary>The associations that hold a port and a thread.</summary>
    public int Count
    {
        get
        {
            lock (gate) return associations.Count(one => !one.Association.Ended.IsCompleted);
        }
    }

    /// <summary>Begins an association in which this end offers. The caller disposes of it.</summary>
    /// <param name="isAllowed">Whether an address may be told to the other end, or be checked on its word.</param>
    /// <exception cref="IOException">No association or no port is free.</exception>
    public async Task<Association> Offer(Func<IPEndPoint, bool> isAllowed, CancellationToken cancellation) =>
        Begin(await CreatePolicy(isAllowed, cancellation), offer: null);

    /// <summary>Begins an association that answers an offer. The caller disposes of it.</summary>
    /// <inheritdoc cref="Offer"/>
    /// <exception cref="MalformedException">The text is no offer of a data channel, or has been answered before.</exception>
    public async Task<Association> Answer(string sdp, Func<IPEndPoint, bool> isAllowed, CancellationToken cancellation)
    {
        var offer = SdpCodec.Decode(sdp);
        return Begin(await CreatePolicy(isAllowed, cancellation), offer);
    }

    /// <summary>Asks each server for what an association would need.</summary>
    /// <returns>One sentence for each server that has failed.</returns>
    /// <exception cref="IOException">No port is free.</exception>
    public async Task<List<string>> CheckServers(CancellationToken cancellation)
    {
        var servers = await Resolve(cancellation);
        using var agent = new IceAgent(new UdpPort(options.Ports), CreatePolicy(servers, _ => true), cancellation);
        await Task.Factory.StartNew(agent.Gather, cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var unknown = servers.Where(one => one.Address is null).Select(one => $"{one.Server} has a name that does not resolve");
        return [.. unknown, .. agent.ServerProblems];
    }

    /// <summary>Closes all associations, and returns when their ports are free.</summary>
    public async ValueTask DisposeAsync()
    {
        List<Association> all;
        lock (gate)
        {
            isDisposed = true;
            all = associations.ConvertAll(one => one.Association);
        }

        var ended = Task.WhenAll(all.Select(association => association.Ended));
        foreach (var association in all) association.Dispose();
        await ended.WaitAsync(StopTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var association in all) association.Abort();
        await ended;
    }

    private static async Task<ResolvedServer> Resolve(IceServer server, CancellationToken cancellation)
    {
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(server.Host, cancellation).WaitAsync(ResolveTimeout, cancellation);
            var best = addresses.MinBy(address => address.AddressFamily);
            return new ResolvedServer(server, best is null ? null : new IPEndPoint(best, server.Port));
        }
        catch (Exception e) when (e is SocketException or TimeoutException or ArgumentException)
        {
            return new ResolvedServer(server, null);
        }
    }

    private Task<ResolvedServer[]> Resolve(CancellationToken cancellation) =>
        Task.WhenAll(listServers().Select(server => Resolve(server, cancellation)));

    private async Task<IcePolicy> CreatePolicy(Func<IPEndPoint, bool> isAllowed, CancellationToken cancellation) =>
        CreatePolicy(await Resolve(cancellation), isAllowed);

    private IcePolicy CreatePolicy(ResolvedServer[] resolved, Func<IPEndPoint, bool> isAllowed)
    {
        // A TURN server also tells the public address, so it stands in for a STUN server at its address.
        var servers = new Dictionary<IPEndPoint, IceServer>();
        foreach (var (server, address) in resolved.OrderBy(one => one.Server.Username is null))
        {
            if (address is not null) servers.TryAdd(address, server);
        }

        return new IcePolicy(servers, options.IsRelayOnly, isAllowed);
    }

    private Association Begin(IcePolicy policy, SessionDescription? offer)
    {
        lock (gate)
        {
            if (isDisposed) throw new IOException("the node stops");
            if (offer is not null && offers.ContainsKey(offer.Ice))
            {
                throw new MalformedException("this offer has been answered before: make a new connection");
            }

            RequireRoom(isAnswer: offer is not null);
            var association = new Association(new UdpPort(options.Ports), policy, offer, options.PathTimeout);
            associations.Add((association, offer is not null));
            if (offer is not null) offers.Add(offer.Ice, true);
            if (offers.Count > RememberedOffers) offers.RemoveAt(0);
            return association;
        }
    }

    private void RequireRoom(bool isAnswer)
    {
        associations.RemoveAll(one => one.Association.Ended.IsCompleted);
        var ports = options.Ports == PortRange.Any ? int.MaxValue : options.Ports.Last - options.Ports.First + 1;
        var max = Math.Min(options.MaxAssociations, ports);
        if (associations.Count >= max || (isAnswer && associations.Count(one => one.IsAnswer) >= max - (max / 4)))
        {
            throw new IOException($"this node has {associations.Count} WebRTC associations, and takes no more");
        }
    }

    private sealed record ResolvedServer(IceServer Server, IPEndPoint? Address);
}
