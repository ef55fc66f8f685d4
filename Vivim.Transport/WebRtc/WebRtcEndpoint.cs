using System.Net;
using System.Net.Sockets;
using Vivim.Protocol.Encoding;
using Vivim.Transport.WebRtc.Ice;
using Vivim.Transport.WebRtc.Sdp;

namespace Vivim.Transport.WebRtc;

/// <summary>What all associations of an endpoint share.</summary>
public sealed record WebRtcOptions
{
    /// <summary>The ports to bind, one for each association.</summary>
    public PortRange Ports { get; init; } = PortRange.Any;

    /// <summary>
    /// Each has a thread. Answers get three quarters, so that strangers cannot keep this end from dialling.
    /// </summary>
    public int MaxAssociations { get; init; } = 256;

    /// <summary>Whether only paths through a TURN server are used.</summary>
    public bool IsRelayOnly { get; init; }

    /// <summary>How long ICE looks for a path.</summary>
    public TimeSpan PathTimeout { get; init; } = TimeSpan.FromSeconds(8);
}

/// <summary>An offer of a data channel that has been read, and not yet answered.</summary>
public sealed class RemoteOffer
{
    internal RemoteOffer(SessionDescription description) => Description = description;

    internal SessionDescription Description { get; }
}

/// <summary>Makes and counts associations. The caller carries their offers and answers. Thread-safe.</summary>
/// <param name="listServers">
/// Returns the STUN and TURN servers, with a fresh credential. Takes whether it is for an answer.
/// </param>
public sealed class WebRtcEndpoint(WebRtcOptions options, Func<bool, IEnumerable<IceServer>> listServers)
    : IAsyncDisposable
{
    /// <summary>The longest offer or answer.</summary>
    public const int MaxSdpBytes = SdpCodec.MaxLength;

    private const int RememberedOffers = 4_096;
    private const int MaxAddressesPerFamily = 2;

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

    /// <summary>The associations that answers may take.</summary>
    public int MaxAnswers => MaxAssociations - (MaxAssociations / 4);

    private int MaxAssociations => options.Ports == PortRange.Any
        ? options.MaxAssociations
        : Math.Min(options.MaxAssociations, options.Ports.Last - options.Ports.First + 1);

    /// <summary>Begins an association in which this end offers. The caller disposes of it.</summary>
    /// <exception cref="IOException">No association or no port is free.</exception>
    public async Task<Association> Offer(ICandidateFilter filter, CancellationToken cancellation) =>
        Begin(await CreatePolicy(isAnswer: false, cancellation), filter, offer: null);

    /// <summary>Reads an offer, which costs neither a port nor a thread.</summary>
    /// <exception cref="MalformedException">
    /// The text is no offer of a data channel, or has been answered before.
    /// </exception>
    public RemoteOffer ReadOffer(string sdp)
    {
        var offer = SdpCodec.Decode(sdp);
        lock (gate) RequireNew(offer);
        return new RemoteOffer(offer);
    }

    /// <summary>Begins an association that answers an offer. The caller disposes of it.</summary>
    /// <inheritdoc cref="Offer"/>
    /// <exception cref="MalformedException">The offer has been answered since it was read.</exception>
    public async Task<Association> Answer(RemoteOffer offer, ICandidateFilter filter, CancellationToken cancellation) =>
        Begin(await CreatePolicy(isAnswer: true, cancellation), filter, offer.Description);

    /// <summary>Asks each server for what an association would need.</summary>
    /// <returns>One sentence for each server that has failed.</returns>
    /// <exception cref="IOException">No port is free.</exception>
    public async Task<List<string>> CheckServers(CancellationToken cancellation)
    {
        var policy = await CreatePolicy(isAnswer: false, cancellation);
        return await Task.Factory.StartNew(Check, cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        List<string> Check()
        {
            using var agent = new IceAgent(new UdpPort(options.Ports), policy, cancellation);
            agent.AskServers();
            return agent.ServerProblems;
        }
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
            var addresses = await Dns.GetHostAddressesAsync(server.Host, cancellation)
                .WaitAsync(ResolveTimeout, cancellation);
            var asked = addresses.Distinct()
                .OrderBy(address => address.AddressFamily)
                .GroupBy(address => address.AddressFamily)
                .SelectMany(family => family.Take(MaxAddressesPerFamily));
            return new ResolvedServer(server, [.. asked.Select(address => new IPEndPoint(address, server.Port))]);
        }
        catch (Exception e) when (e is SocketException or TimeoutException or ArgumentException)
        {
            return new ResolvedServer(server, []);
        }
    }

    private async Task<IcePolicy> CreatePolicy(bool isAnswer, CancellationToken cancellation)
    {
        var resolved = await Task.WhenAll(listServers(isAnswer).Select(server => Resolve(server, cancellation)));
        // A TURN server also tells the public address, so it stands in for a STUN server at its address.
        var servers = new Dictionary<IPEndPoint, IceServer>();
        foreach (var (server, addresses) in resolved.OrderBy(one => one.Server.Username is null))
        {
            if (addresses.Exists(servers.ContainsKey)) continue;
            foreach (var address in addresses) servers.Add(address, server);
        }

        var unresolved = resolved.Where(one => one.Addresses.Count == 0).Select(one => one.Server);
        return new IcePolicy(servers, [.. unresolved], options.IsRelayOnly);
    }

    private Association Begin(IcePolicy policy, ICandidateFilter filter, SessionDescription? offer)
    {
        lock (gate)
        {
            if (isDisposed) throw new IOException("the node stops");
            if (offer is not null) RequireNew(offer);
            RequireRoom(isAnswer: offer is not null);
            var association = new Association(new UdpPort(options.Ports), policy, filter, offer, options.PathTimeout);
            associations.Add((association, offer is not null));
            if (offer is not null) offers.Add(offer.Ice, true);
            if (offers.Count > RememberedOffers) offers.RemoveAt(0);
            return association;
        }
    }

    private void RequireNew(SessionDescription offer)
    {
        if (offers.ContainsKey(offer.Ice))
        {
            throw new MalformedException("this offer has been answered before: make a new one");
        }
    }

    private void RequireRoom(bool isAnswer)
    {
        associations.RemoveAll(one => one.Association.Ended.IsCompleted);
        var isFull = associations.Count >= MaxAssociations
            || (isAnswer && associations.Count(one => one.IsAnswer) >= MaxAnswers);
        if (isFull)
        {
            throw new IOException($"this node has {associations.Count} WebRTC associations, and takes no more");
        }
    }

    private sealed record ResolvedServer(IceServer Server, List<IPEndPoint> Addresses);
}
