using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport;

namespace Vivim.Actors.Remoting;

/// <summary>
/// The TCP transport of a cluster node. It uses <see cref="MutualTls"/> if configured, and plain TCP otherwise.
/// Akka.NET's own transport terminates the process when an outgoing handshake fails.
/// An attacker listening on a dead node's address could use that to stop all other nodes.
/// Akka.NET creates this transport by class name, with the settings hostname, public-hostname, port, maximum-frame-size and recipients.
/// </summary>
public sealed class NodeTransport : Transport, IDisposable
{
    private const string Scheme = "tcp";

    /// <summary>
    /// The node accepts no connection while this many are open. Handshakes do not count, because strangers could otherwise fill the slots.
    /// </summary>
    private const int MaxConnections = 256;

    private const int MaxHandshakesOfANetwork = 16, MaxHandshakes = 64;

    private static readonly TimeSpan HandshakeLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private readonly ILoggingAdapter log;
    private readonly MutualTls? tls;
    private readonly RefusedMessages refused;
    private readonly ConcurrentDictionary<NodeConnection, bool> connections = new(ReferenceEqualityComparer.Instance);
    private readonly CancellationTokenSource stopping = new();
    private readonly Handshakes handshakes = new(MaxHandshakesOfANetwork, MaxHandshakes, TimeProvider.System);
    private Socket? listener;
    private Address? self;
    private InboundRules? rules;

    public NodeTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        SchemeIdentifier = Scheme;
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size", null)
            ?? throw new ConfigurationException("maximum-frame-size is missing");
        tls = system.Settings.Setup.Get<MutualTls>() is { HasValue: true, Value: var setup } ? setup : null;
        refused = RefusedMessages.Of(system);
        log = Akka.Event.Logging.GetLogger(system, typeof(NodeTransport));
    }

    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var address = await Resolve(Config.GetString("hostname"));
        listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(address, Config.GetInt("port")));
        listener.Listen();
        self = new Address(Scheme, System.Name, Config.GetString("public-hostname"), ((IPEndPoint)listener.LocalEndPoint!).Port);
        var selections = System.Settings.Config.GetStringList("akka.remote.trusted-selection-paths", []);
        rules = new InboundRules(
            self.WithProtocol($"akka.{Scheme}"),
            [.. Config.GetStringList("recipients", [])],
            selections.ToHashSet(StringComparer.Ordinal),
            AdmittedForms.Of(System));
        var ready = new TaskCompletionSource<IAssociationEventListener>(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = Accept(listener, ready.Task);
        return (self, ready);
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping.Token);
        limit.CancelAfter(HandshakeLimit);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            var host = remoteAddress.Host.Trim('[', ']');
            await socket.ConnectAsync(host, remoteAddress.Port!.Value, limit.Token);
            var stream = new NetworkStream(socket);
            return Open(socket, tls is null ? stream : await tls.Connect(stream, host, limit.Token), remoteAddress);
        }
        catch (Exception e) when (IsRefusal(e))
        {
            socket.Dispose();
            if (!stopping.IsCancellationRequested)
                log.Warning("the node at {Host}:{Port} cannot be reached: {Cause}", remoteAddress.Host, remoteAddress.Port, CauseOf(e));
            throw new InvalidAssociationException($"{remoteAddress} cannot be reached: {e.Message}", e);
        }
    }

    public override async Task<bool> Shutdown()
    {
        await stopping.CancelAsync();
        listener?.Dispose();
        foreach (var connection in connections.Keys) connection.End();
        try
        {
            await Task.WhenAll(connections.Keys.Select(connection => connection.Ended)).WaitAsync(StopLimit);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
        finally
        {
            Dispose();
        }
    }

    public void Dispose()
    {
        listener?.Dispose();
        stopping.Dispose();
    }

    private async Task Accept(Socket incoming, Task<IAssociationEventListener> ready)
    {
        try
        {
            var associations = await ready.WaitAsync(stopping.Token);
            while (true)
            {
                try
                {
                    Admit(await incoming.AcceptAsync(stopping.Token), associations);
                }
                catch (SocketException e) when (e.SocketErrorCode is SocketError.TooManyOpenSockets or SocketError.NoBufferSpaceAvailable)
                {
                    await Task.Delay(AcceptPause, stopping.Token);
                }
                catch (SocketException)
                {
                    // The other side already disconnected. Pausing here would let a stranger delay members by connecting and disconnecting.
                }
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The node stops.
        }
    }

    private void Admit(Socket socket, IAssociationEventListener associations)
    {
        if (OriginOf(socket) is not { } from) socket.Dispose();
        else if (connections.Count >= MaxConnections) Refuse(socket, from, "too many connections");
        else _ = Welcome(socket, from, associations);
    }

    /// <returns>Null if the other side already disconnected.</returns>
    private static IPEndPoint? OriginOf(Socket socket)
    {
        try
        {
            return socket.RemoteEndPoint as IPEndPoint;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private async Task Welcome(Socket socket, IPEndPoint from, IAssociationEventListener associations)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping.Token);
        limit.CancelAfter(HandshakeLimit);
        using var handshake = handshakes.Begin(from.Address, socket);
        try
        {
            socket.NoDelay = true;
            Stream stream = new NetworkStream(socket);
            if (tls is not null)
            {
                // Continue on another thread, so that a key exchange does not delay accepting other connections.
                var hello = socket.ReceiveAsync(new byte[1], SocketFlags.Peek, limit.Token).AsTask();
                if (await hello.ConfigureAwait(ConfigureAwaitOptions.ForceYielding) == 0 || !handshakes.TryExchangeKeys(handshake))
                {
                    Refuse(socket, from, "it sent nothing, or its network begins too many handshakes");
                    return;
                }

                stream = await tls.Accept(stream, limit.Token);
            }

            var remote = new Address(Scheme, System.Name, $"{from.Address}", from.Port);
            associations.Notify(new InboundAssociation(Open(socket, stream, remote)));
        }
        catch (Exception e)
        {
            // Any failure caused by a stranger's bytes must affect only this connection.
            Refuse(socket, from, e.Message);
        }
    }

    private void Refuse(Socket socket, IPEndPoint from, string why)
    {
        socket.Dispose();
        refused.Add(new InboundRefusal(InboundRefusalReason.Connection, $"{from}: {why}"));
    }

    private NodeConnection Open(Socket socket, Stream stream, Address remote)
    {
        var connection = new NodeConnection(self!, remote, socket, stream, MaximumPayloadBytes, rules!, refused);
        connections[connection] = true;
        connection.Ended.ContinueWith(_ => connections.TryRemove(connection, out var _), TaskScheduler.Default);
        if (stopping.IsCancellationRequested) connection.End();
        return connection;
    }

    private static async Task<IPAddress> Resolve(string host) =>
        IPAddress.TryParse(host, out var address)
            ? address
            : (await Dns.GetHostAddressesAsync(host)).FirstOrDefault() ?? throw new ConfigurationException($"{host} has no address");

    private static string CauseOf(Exception failure) => failure switch
    {
        SocketException => failure.Message,
        OperationCanceledException => $"no answer within {HandshakeLimit.TotalSeconds:N0} s",
        _ => $"the TLS handshake has failed: {failure.GetBaseException().Message}",
    };

    private static bool IsRefusal(Exception e) =>
        e is AuthenticationException or IOException or SocketException or OperationCanceledException or ObjectDisposedException;
}
