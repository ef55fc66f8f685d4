using System.Collections.Immutable;
using Vivim.Actors.Peers;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Scores;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Bridge;

/// <summary>
/// Carries the router's channels over a transport, each in a lane of its own, and knows none of them (docs/spec/transport.md).
/// The dialer says hello first. A peer that does not speak hello stays connected as a plain libp2p node.
/// </summary>
/// <param name="report">Receives each peer that has joined (without a reason) or left (with one). It must not block.</param>
internal sealed class PeerBridge(ITransport transport, PeerBook book, Action<PeerId, string?> report) : IPeerLink
{
    private readonly Lock gate = new();
    private readonly OrderedDictionary<IConnection, PeerSession> sessions = [];

    /// <summary>The newest greeted session of each peer. A relayed one counts only without a direct one.</summary>
    private volatile ImmutableDictionary<PeerId, PeerSession> routes = [];
    private volatile AcknowledgedLanes? acknowledged;

    public PeerId Self => transport.Self;

    public IReadOnlyList<PeerId> Peers => [.. routes.Keys];

    /// <summary>Begins to greet peers and to serve the lanes that the router has by now. Call it before the transport listens.</summary>
    public void Start(PeerGreeting greeting, BridgeContext context)
    {
        acknowledged = new AcknowledgedLanes(transport, context);
        acknowledged.Start();
        foreach (var lane in context.Router.Lanes)
            transport.Handle(
                BridgeContext.ProtocolOf(lane.Channel),
                maxPerConnection: 2,
                (stream, cancellation) => SessionOf(stream.Connection, context).Receive(stream, lane, cancellation));
        transport.Handle(
            ProtocolIds.Hello,
            maxPerConnection: 1,
            (stream, cancellation) => Exchange(stream, greeting, context, cancellation));
        transport.OnConnection(connection =>
        {
            if (!connection.IsInbound) _ = SayHello(connection, greeting, context);
            return Task.CompletedTask;
        });
    }

    public void Send(PeerEnvelope envelope)
    {
        if (acknowledged?.TrySend(envelope) == true) return;
        var recipients = envelope.Peer.IsGroup ? routes.Values : routes.TryGetValue(envelope.Peer, out var one) ? [one] : [];
        foreach (var session in recipients) session.Send(envelope);
    }

    public void Penalize(PeerId peer, Penalty penalty, string reason) => book.Penalize(peer, penalty, reason);

    public void Protect(PeerId peer) => book.Protect(peer);

    public bool IsProtected(PeerId peer) => book.IsProtected(peer);

    private async Task SayHello(IConnection connection, PeerGreeting greeting, BridgeContext context)
    {
        try
        {
            await using var stream = await connection.OpenStream(ProtocolIds.Hello, CancellationToken.None);
            await Exchange(stream, greeting, context, CancellationToken.None);
        }
        catch (ProtocolRefusedException e)
        {
            book.NoteError(connection.Peer, $"{e.Message}, so it is no VIVIM node of this version");
        }
        catch (Exception e) when (e is IOException or MalformedException or OperationCanceledException)
        {
            await connection.Close($"the hello has failed: {e.Message}");
        }
    }

    /// <summary>Both sides write their hello, and then judge the other's. So each can tell its operator what is wrong.</summary>
    private async Task Exchange(PeerStream stream, PeerGreeting greeting, BridgeContext context, CancellationToken cancellation)
    {
        using var deadline = new Deadline(context.StallLimit, context.Clock, cancellation);
        await stream.Confirm(deadline.Token);
        await stream.WriteFrame(greeting.Hello.Span, deadline.Token);
        var connection = stream.Connection;
        if (greeting.Refusal(await stream.ReadFrame(PeerGreeting.MaxBytes, deadline.Token)) is { } refusal) await connection.Close(refusal);
        else if (SessionOf(connection, context).Greet())
        {
            connection.IsActive = true;
            Route(connection.Peer, reason: null);
        }
    }

    private PeerSession SessionOf(IConnection connection, BridgeContext context)
    {
        lock (gate)
        {
            if (sessions.TryGetValue(connection, out var known)) return known;
            var session = sessions[connection] = new PeerSession(connection, context);
            _ = Task.Run(() => Forget(connection));
            return session;
        }
    }

    private async Task Forget(IConnection connection)
    {
        var reason = await connection.Closed;
        lock (gate) sessions.Remove(connection);
        Route(connection.Peer, reason);
    }

    private void Route(PeerId peer, string? reason)
    {
        lock (gate)
        {
            var newest = sessions.Where(one => one.Key.Peer == peer && one.Value.IsGreeted)
                .OrderBy(one => one.Key.Transport != TransportType.Relay).LastOrDefault().Value;
            var wasThere = routes.ContainsKey(peer);
            routes = newest is null ? routes.Remove(peer) : routes.SetItem(peer, newest);
            if (wasThere != (newest is not null)) report(peer, wasThere ? reason ?? "the connection has ended" : null);
        }
    }
}
