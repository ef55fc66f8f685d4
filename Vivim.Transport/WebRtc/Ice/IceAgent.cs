using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using Vivim.Protocol.Encoding;
using Vivim.Transport.WebRtc.Stun;

namespace Vivim.Transport.WebRtc.Ice;

/// <summary>What an agent may use.</summary>
/// <param name="Servers">By their resolved addresses.</param>
/// <param name="IsRelayOnly">Whether nothing but the TURN servers may see the socket.</param>
internal sealed record IcePolicy(
    IReadOnlyDictionary<IPEndPoint, IceServer> Servers, IReadOnlyList<IceServer> Unresolved, bool IsRelayOnly);

/// <summary>
/// Runs ICE on a socket, and then carries datagrams over the path that it has found. Its calls block, and belong to the
/// association's thread. Only <see cref="Send"/> and <see cref="Close"/> are for any thread.
/// </summary>
internal sealed class IceAgent : IDisposable
{
    /// <summary>Above any datagram that crosses the Internet whole.</summary>
    public const int MaxDatagramBytes = 2_048;

    private const int MaxHostCandidates = 8;
    private const int MaxRemoteCandidates = 16;
    private const int MaxWaitingDatagrams = 16;

    /// <summary>
    /// The datagrams that one wait reads at most, so that a flood does not keep the thread from its timers.
    /// </summary>
    private const int MaxReads = 64;

    private static readonly TimeSpan GatherTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(0.5);

    /// <summary>How long a server's other addresses get after one has served. Often they have no route.</summary>
    private static readonly TimeSpan StragglerTimeout = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a direct path must last before the allocations are given back.</summary>
    private static readonly TimeSpan ReleaseDelay = TimeSpan.FromSeconds(10);

    private readonly UdpPort port;
    private readonly IcePolicy policy;
    private readonly CancellationToken aborted;
    private readonly List<IceServerGroup> groups;
    private readonly Dictionary<IPEndPoint, IceServerCore> servers;
    private readonly Queue<byte[]> waiting = new();
    private readonly byte[] buffer = new byte[MaxDatagramBytes];
    private readonly long started = Stopwatch.GetTimestamp();
    private IceCore? core;
    private TimeSpan? directSince;
    private volatile IcePath? selected;
    private volatile bool isClosed;

    /// <param name="port">The agent disposes of it.</param>
    /// <param name="aborted">Makes the blocking calls throw.</param>
    public IceAgent(UdpPort port, IcePolicy policy, CancellationToken aborted)
    {
        this.port = port;
        this.policy = policy;
        this.aborted = aborted;
        groups = policy.Servers.GroupBy(server => server.Value, server => server.Key)
            .Select(group => new IceServerGroup(group.Key, group, CreateId, (to, request) => port.Send(to, request)))
            .ToList();
        servers = groups.SelectMany(group => group.Clients).ToDictionary();
    }

    /// <summary>The path for data, or null while there is none.</summary>
    public IcePath? Selected => selected;

    /// <inheritdoc cref="IceCore.IsRelayed"/>
    public bool IsRelayed => core?.IsRelayed ?? false;

    /// <summary>One sentence for each server that has not given what it was asked for.</summary>
    public List<string> ServerProblems =>
    [
        .. policy.Unresolved.Select(server => $"{server} has a name that does not resolve"),
        .. groups.Select(group => group.Problem).OfType<string>(),
    ];

    private TimeSpan Now => Stopwatch.GetElapsedTime(started);

    /// <summary>Asks the servers for addresses. One that is silent for two seconds is left out.</summary>
    public void AskServers() => RunUntil(() => groups.TrueForAll(group => group.IsSettled), GatherTimeout);

    /// <summary>Finds this end's candidates.</summary>
    public List<Candidate> Gather(ICandidateFilter filter)
    {
        AskServers();
        RunUntil(() => !groups.Exists(group => group.HasStraggler), StragglerTimeout);
        var relayed = Rank(CandidateKind.Relayed, servers.Values.Select(server => server.Relayed));
        if (policy.IsRelayOnly) return [.. relayed];

        var hosts = Rank(CandidateKind.Host, port.ListAddresses().Where(filter.MayTell).Take(MaxHostCandidates));
        var reflexive = Rank(CandidateKind.ServerReflexive, servers.Values.Select(server => server.Mapped));
        var direct = hosts.Concat(reflexive.Where(candidate => filter.MayTell(candidate.Address)));
        return [.. direct.Concat(relayed).DistinctBy(candidate => candidate.Address)];
    }

    /// <summary>Sets up the checks of the other end's candidates.</summary>
    /// <returns>The number of candidates that will be checked.</returns>
    public int BeginChecks(
        IceCredentials local,
        IceCredentials remote,
        bool isControlling,
        IEnumerable<Candidate> candidates,
        ICandidateFilter filter)
    {
        core = new IceCore(local, remote, isControlling, CreateId, (path, message) => SendOver(path, message));
        var usable = candidates.Where(candidate => filter.MayCheck(candidate.Address))
            .Take(MaxRemoteCandidates).ToList();
        foreach (var server in servers.Values)
        {
            if (filter.Source is { } source) server.Permit(source);
        }

        foreach (var candidate in usable)
        {
            if (!policy.IsRelayOnly) core.AddPath(new IcePath(candidate.Address), candidate);
            foreach (var (address, server) in servers)
            {
                if (server.Relayed?.AddressFamily != candidate.Address.AddressFamily) continue;
                server.Permit(candidate.Address.Address);
                core.AddPath(new IcePath(candidate.Address, address), candidate);
            }
        }

        return usable.Count;
    }

    /// <summary>Checks paths until both ends have agreed on one.</summary>
    /// <returns>False if none has worked in time.</returns>
    public bool Connect(TimeSpan timeout) => RunUntil(() => selected is not null, timeout);

    /// <summary>
    /// Runs the timers, and waits for the other end's next datagram. It may return before its timeout.
    /// </summary>
    /// <returns>Whether one has come.</returns>
    /// <exception cref="IOException">The path is dead.</exception>
    public bool Wait(TimeSpan timeout)
    {
        Tick();
        for (var reads = 0; reads < MaxReads && waiting.Count == 0; reads++)
        {
            if (!port.Wait(reads == 0 ? timeout : TimeSpan.Zero)) break;
            ReadSocket();
        }

        return waiting.Count > 0;
    }

    /// <summary>Reads the other end's next datagram. It may return before its timeout.</summary>
    /// <returns>The length, or -1 if none has come.</returns>
    /// <exception cref="IOException">The path is dead.</exception>
    public int Receive(Span<byte> datagram, TimeSpan timeout)
    {
        if (waiting.Count == 0) Wait(timeout < IceCore.Pace ? timeout : IceCore.Pace);
        return waiting.TryDequeue(out var next) && next.AsSpan().TryCopyTo(datagram) ? next.Length : -1;
    }

    /// <summary>Sends a datagram over the selected path.</summary>
    public void Send(ReadOnlySpan<byte> datagram)
    {
        if (selected is { } path) SendOver(path, datagram);
    }

    /// <summary>Notes that DTLS has ended, so that the next wait fails.</summary>
    public void Close() => isClosed = true;

    public void Dispose()
    {
        selected = null;
        core = null;
        foreach (var server in servers.Values) server.Release();
        // An allocation that is not given back counts against the quota for ten minutes.
        var deadline = Now + ReleaseTimeout;
        while (Now < deadline && servers.Values.Any(server => server.MayHoldAllocation))
        {
            foreach (var server in servers.Values) server.Tick(Now);
            if (port.Wait(IceCore.Pace)) ReadSocket();
        }

        port.Dispose();
    }

    private static UInt128 CreateId()
    {
        Span<byte> bytes = stackalloc byte[16];
        RandomNumberGenerator.Fill(bytes);
        return BinaryPrimitives.ReadUInt128BigEndian(bytes);
    }

    private static IEnumerable<Candidate> Rank(CandidateKind kind, IEnumerable<IPEndPoint?> addresses) =>
        addresses.OfType<IPEndPoint>()
            .Select((address, rank) => new Candidate(kind, address, Candidate.ComputePriority(kind, rank)));

    private bool RunUntil(Func<bool> isDone, TimeSpan timeout)
    {
        var deadline = Now + timeout;
        while (!isDone() && Now < deadline)
        {
            Tick();
            if (port.Wait(IceCore.Pace)) ReadSocket();
        }

        return isDone();
    }

    private void Tick()
    {
        aborted.ThrowIfCancellationRequested();
        if (isClosed) throw new IOException("the DTLS session is closed");
        var now = Now;
        directSince = selected is { Relay: null } ? directSince ?? now : null;
        foreach (var server in servers.Values)
        {
            if (now - directSince > ReleaseDelay) server.Release();
            server.Tick(now);
        }

        if (core is null) return;
        core.Tick(now);
        if (core.HasLostConsent(now))
        {
            throw new IOException($"the other end has not answered for {IceCore.ConsentTimeout.TotalSeconds} s");
        }
    }

    private void SendOver(IcePath path, ReadOnlySpan<byte> datagram)
    {
        if (path.Relay is null) port.Send(path.Remote, datagram);
        else port.Send(path.Relay, IceServerCore.Wrap(path.Remote, datagram, CreateId()));
    }

    private void ReadSocket()
    {
        if (port.Receive(buffer, out var length) is not { } sender) return;
        var datagram = buffer.AsSpan(0, length);
        try
        {
            if (servers.TryGetValue(sender, out var server)) ReadServer(server, sender, StunCodec.Decode(datagram));
            else if (!policy.IsRelayOnly) ReadPeer(new IcePath(sender), datagram);
        }
        catch (MalformedException)
        {
            // Anybody can send to the port, so a bad datagram says nothing about the other end.
        }
    }

    private void ReadServer(IceServerCore server, IPEndPoint address, StunMessage message)
    {
        if (message is not { Method: StunMethod.Data, Class: StunClass.Indication })
        {
            server.Receive(message, Now);
        }
        else if (message.FindAddress(StunAttribute.XorPeerAddress) is { } peer && server.Relayed is not null)
        {
            ReadPeer(new IcePath(peer, address), message.Find(StunAttribute.Data));
        }
    }

    private void ReadPeer(IcePath path, ReadOnlySpan<byte> datagram)
    {
        if (core is null) return;
        if (StunCodec.IsStun(datagram))
        {
            core.Receive(StunCodec.Decode(datagram), path, Now);
            selected = core.Selected;
        }
        else if (core.IsProven(path) && waiting.Count < MaxWaitingDatagrams)
        {
            // The other end may begin DTLS before this one has selected a path.
            waiting.Enqueue(datagram.ToArray());
        }
    }
}
