using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Loops;
using Vivim.Extensions;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.DataChannels;
using Vivim.Transport.Keys;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;
using Kind = Vivim.Transport.V1.HolePunch.Types.Kind;

namespace Vivim.Transport.Nat;

/// <summary>What has come of trying to replace a relayed connection.</summary>
/// <param name="IsDirect">Whether a direct connection has opened.</param>
/// <param name="Detail">How it has opened, or why not.</param>
public sealed record PunchOutcome(PeerId Peer, bool IsDirect, string Detail);

/// <summary>
/// Replaces relayed connections with direct ones (libp2p/specs, relay/DCUtR.md). The side that was dialled through its
/// relay leads, and tries WebRTC where TCP has failed. A relayed connection is closed only after another works.
/// Thread-safe.
/// </summary>
internal sealed class HolePuncher(MultiTransport transport, PunchPort port, NatMonitor monitor, DialGate gate)
{
    public const string ProtocolId = "/libp2p/dcutr";

    private const int MaxMessageBytes = 4 << 10;
    private const int Attempts = 3;

    /// <summary>For a direct dial, and for the SYNs of one punch. A lost SYN is repeated after one second.</summary>
    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(2.5);

    private static readonly TimeSpan RefusedPause = TimeSpan.FromMilliseconds(250);

    /// <summary>The first round often falls into a node's start, and may fail for that reason alone.</summary>
    private static readonly TimeSpan FirstRoundPause = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan MaxRoundPause = TimeSpan.FromMinutes(10);

    /// <summary>The time that the lanes of the relayed connection get to send what waits in them.</summary>
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<PeerId, PunchOutcome> outcomes = new();
    private readonly PunchRoles roles = new(transport.Self);
    private readonly SimultaneousOpen opener = new(port.TryConnect, DialTimeout, transport.Context.Clock);
    private readonly TimeProvider clock = transport.Context.Clock;
    private readonly LoopSignal connected = new();
    private long succeeded;
    private long failed;

    /// <summary>The attempts that have opened a direct connection, and those that have not.</summary>
    public (long Succeeded, long Failed) Totals => (Interlocked.Read(ref succeeded), Interlocked.Read(ref failed));

    /// <summary>The last outcome for each peer that is still connected.</summary>
    public List<PunchOutcome> Outcomes =>
        [.. outcomes.Values.Where(one => transport.FindConnection(one.Peer) is not null).OrderBy(one => one.Peer.Value)];

    public Loop Loop => new("hole-punches", step =>
    {
        foreach (var relayed in transport.ListOpen().Where(one => one is { IsRelayed: true, IsInbound: true }))
        {
            step.Fork(relayed, stopping => Upgrade(relayed, stopping));
        }

        return step.Idle(connected.Wait(step.Cancellation));
    });

    public void Start()
    {
        transport.Handle(ProtocolId, maxPerConnection: 2, Follow);
        transport.OnConnection(connection =>
        {
            if (connection is Libp2pConnection { IsRelayed: true }) connected.Set();
            return Task.CompletedTask;
        });
        transport.OnDisconnection(ended =>
        {
            if (transport.FindConnection(ended.Peer) is null) outcomes.TryRemove(ended.Peer, out _);
            return Task.CompletedTask;
        });
    }

    private static async Task<List<Multiaddr>> Read(PeerStream stream, Kind expected, CancellationToken cancellation)
    {
        var message = await stream.ReadMessage(V1.HolePunch.Parser, MaxMessageBytes, cancellation);
        if (message.Kind != expected) throw new MalformedException($"{message.Kind} has come instead of {expected}");
        return PeerRecord.KnownAddresses(message.ObservedAddrs)
            .FindAll(address => HostAddress.Parse(address) is { Network: "tcp", Suffix: "", EndPoint: not null });
    }

    private async Task Upgrade(Libp2pConnection relayed, CancellationToken stopping)
    {
        try
        {
            await Task.WhenAny(relayed.Introduced, relayed.Closed).WaitAsync(stopping);
            var pause = FirstRoundPause;
            while (relayed.IsOpen)
            {
                await TryRound(relayed, stopping);
                var isDirect = FindDirect(relayed.Peer) is not null;
                await Task.WhenAny(relayed.Closed, Task.Delay(isDirect ? DrainTime : pause, clock, stopping));
                pause = 2 * pause < MaxRoundPause ? 2 * pause : MaxRoundPause;
                stopping.ThrowIfCancellationRequested();
                if (FindDirect(relayed.Peer) is { } direct && (direct.IsActive || !relayed.IsActive))
                {
                    await relayed.Close("a direct connection replaces this one");
                }
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            transport.Context.Log.LogDebug("the hole punches with {Peer} have ended: {Cause}", relayed.Peer, e.Message);
        }
    }

    private async Task TryRound(Libp2pConnection relayed, CancellationToken stopping)
    {
        if (FindDirect(relayed.Peer) is not null || await TryDial(relayed, stopping)) return;
        var attempts = 0;
        while (attempts < Attempts && relayed.IsOpen && FindDirect(relayed.Peer) is null)
        {
            if (await TryPunch(relayed, isLeader: true, token => Lead(relayed, token), stopping)) attempts++;
            else await Task.Delay(RefusedPause, clock, stopping);
        }

        if (relayed.IsOpen && FindDirect(relayed.Peer) is null) await TryWebRtc(relayed, stopping);
    }

    /// <summary>UDP passes more NATs than TCP does, and a TURN server passes the rest.</summary>
    private async Task TryWebRtc(Libp2pConnection relayed, CancellationToken stopping)
    {
        var isOffered = transport.Transports.All.OfType<WebRtcTransport>().Any(one => one.SignalsOverConnections);
        if (!isOffered || !relayed.Speaks(ProtocolIds.WebRtcSignaling)) return;
        try
        {
            // The dial may have joined one that was under way.
            var opened = await transport.Dial(relayed.Peer, [WebRtcTransport.OverConnection], stopping);
            if (opened.Path is { } path)
            {
                Note(new PunchOutcome(relayed.Peer, IsDirect: true, $"WebRTC has opened {path}"));
            }
        }
        catch (DialException e)
        {
            var causes = string.Join("; ", e.Failures.Select(failure => failure.Detail));
            var detail = $"the hole punch has failed, and so has WebRTC: {causes}";
            Note(new PunchOutcome(relayed.Peer, IsDirect: false, detail));
        }
    }

    /// <summary>A peer that can be reached needs no punch.</summary>
    private async Task<bool> TryDial(Libp2pConnection relayed, CancellationToken stopping)
    {
        List<Multiaddr> direct = [.. relayed.Description?.Addresses.Where(one => !CircuitAddress.IsRelayed(one)) ?? []];
        var dial = gate.Pass(new PeerHint(relayed.Peer, direct, relayed.Subnet) { IsFirstHand = true }, Dial, stopping);
        await ((Task)dial).WaitAsync(DialTimeout, clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!dial.IsCompletedSuccessfully) return false;
        Note(new PunchOutcome(relayed.Peer, IsDirect: true, $"this node has dialled it back at {(await dial).Address}"));
        return true;

        async Task<Libp2pConnection> Dial(List<Multiaddr> addresses)
        {
            var connection = await transport.Dial(relayed.Peer, addresses, stopping);
            // The dial may have joined one that was under way.
            return connection.IsRelayed ? throw new DialException(relayed.Peer, []) : connection;
        }
    }

    private async Task<Libp2pConnection> Lead(Libp2pConnection relayed, CancellationToken cancellation)
    {
        await using var stream = await relayed.OpenStream(ProtocolId, cancellation);
        await stream.Confirm(cancellation);
        var begun = clock.GetTimestamp();
        await stream.WriteMessage(CreateConnect(), cancellation);
        var addresses = await Read(stream, Kind.Connect, cancellation);
        var roundTrip = clock.GetElapsedTime(begun);
        await stream.WriteMessage(new V1.HolePunch { Kind = Kind.Sync }, cancellation);
        // The SYNC takes half a round trip, so both SYNs leave at the same moment.
        await Task.Delay(roundTrip / 2, clock, cancellation);
        return await Punch(relayed, addresses, isClient: false, cancellation);
    }

    private async Task Follow(PeerStream stream, CancellationToken ended)
    {
        if (stream.Connection is not Libp2pConnection { IsRelayed: true, IsInbound: false } relayed) return;
        await TryPunch(relayed, isLeader: false, Run, ended);

        async Task<Libp2pConnection> Run(CancellationToken cancellation)
        {
            var addresses = await Read(stream, Kind.Connect, cancellation);
            await stream.WriteMessage(CreateConnect(), cancellation);
            await Read(stream, Kind.Sync, cancellation);
            return await Punch(relayed, addresses, isClient: true, cancellation);
        }
    }

    private V1.HolePunch CreateConnect() =>
        new() { Kind = Kind.Connect, ObservedAddrs = { monitor.Mappings.Take(1).Select(Protobufs.Encode) } };

    private Task<Libp2pConnection> Punch(
        Libp2pConnection relayed, List<Multiaddr> addresses, bool isClient, CancellationToken cancellation)
    {
        if (addresses.Count == 0) throw new IOException("the peer does not know its public address");
        return gate.Pass(new PeerHint(relayed.Peer, [.. addresses], relayed.Subnet), Open, cancellation);

        async Task<Libp2pConnection> Open(List<Multiaddr> allowed) =>
            await transport.Adopt(await opener.Connect(allowed[0], cancellation), relayed.Peer, isClient, cancellation);
    }

    /// <summary>Runs one side of a punch, and notes its outcome.</summary>
    /// <returns>False if another punch with the peer is under way, so that this one has not begun.</returns>
    private async Task<bool> TryPunch(
        Libp2pConnection relayed,
        bool isLeader,
        Func<CancellationToken, Task<Libp2pConnection>> attempt,
        CancellationToken cancellation)
    {
        if (!roles.TryTake(relayed.Peer, isLeader)) return false;
        using var deadline = new Deadline(transport.Context.Limits.HandshakeLimit, clock, cancellation);
        try
        {
            var direct = await attempt(deadline.Token);
            Note(new PunchOutcome(relayed.Peer, IsDirect: true, $"a hole punch has opened {direct.Address}"));
        }
        catch (Exception e) when (e is IOException or MalformedException
            || (e is OperationCanceledException && deadline.HasPassed))
        {
            var cause = deadline.HasPassed ? "the peer has not answered in time" : e.Message;
            Note(new PunchOutcome(relayed.Peer, IsDirect: false, $"the hole punch has failed: {cause}"));
        }
        finally
        {
            roles.Release(relayed.Peer, isLeader);
        }

        return true;
    }

    private void Note(PunchOutcome outcome)
    {
        // The peer may go on punching although this side's dial has got through.
        if (!outcome.IsDirect && FindDirect(outcome.Peer) is not null) return;
        Interlocked.Increment(ref outcome.IsDirect ? ref succeeded : ref failed);
        if (transport.FindConnection(outcome.Peer) is not null) outcomes[outcome.Peer] = outcome;
    }

    private Libp2pConnection? FindDirect(PeerId peer) =>
        transport.FindConnection(peer) is { IsRelayed: false } direct ? direct : null;
}
