using System.Net;
using System.Net.Sockets;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Libp2p;

/// <summary>Dials peers. Callers that want one peer share one dial, and a failure delays no later dial. Thread-safe.</summary>
/// <param name="admit">Takes each connection that has won its race.</param>
internal sealed class Dialer(
    PeerId self, Upgrader upgrader, ConnectionContext context, Action<Libp2pConnection> admit, CancellationToken stopping)
{
    private readonly Lock gate = new();
    private readonly Dictionary<PeerId, (IReadOnlyList<Multiaddr> Addresses, Task<Libp2pConnection> Result)> dials = [];
    private long failed;

    /// <summary>The dials in which no address has led to the peer.</summary>
    public long Failed => Interlocked.Read(ref failed);

    public bool IsDialing(PeerId peer)
    {
        lock (gate) return dials.ContainsKey(peer);
    }

    /// <summary>Joins the dial under way. If that one fails and had other addresses, these get a dial of their own.</summary>
    /// <param name="cancellation">Ends this caller's wait. The dial goes on.</param>
    public async Task<Libp2pConnection> Dial(PeerId peer, IReadOnlyList<Multiaddr> addresses, CancellationToken cancellation)
    {
        while (true)
        {
            (IReadOnlyList<Multiaddr> Addresses, Task<Libp2pConnection> Result) dial;
            lock (gate)
            {
                if (!dials.TryGetValue(peer, out dial))
                    dials[peer] = dial = (addresses, Task.Run(() => Race(peer, addresses), CancellationToken.None));
            }

            try
            {
                return await dial.Result.WaitAsync(cancellation);
            }
            catch (DialException) when (!dial.Addresses.SequenceEqual(addresses))
            {
                // The next turn of the loop dials this caller's addresses.
            }
        }
    }

    private async Task<Libp2pConnection> Race(PeerId peer, IReadOnlyList<Multiaddr> addresses)
    {
        try
        {
            var connection = await DialRace.Run(peer, addresses, (address, over) => Attempt(peer, address, over), context.Clock, stopping);
            admit(connection);
            return connection;
        }
        catch (DialException e)
        {
            Interlocked.Increment(ref failed);
            context.Book.NoteError(peer, e.Message);
            throw;
        }
        finally
        {
            lock (gate) dials.Remove(peer);
        }
    }

    private async Task<Libp2pConnection> Attempt(PeerId peer, Multiaddr address, CancellationToken over)
    {
        if (peer == self) throw new AttemptException(DialCause.Forbidden, "that is this node's own peer id");
        if (context.Book.StandingOf(peer).Ban is { } ban) throw new AttemptException(DialCause.Forbidden, $"banned here: {ban.Reason}");
        if (address.Peer is { } named && named != peer) throw new AttemptException(DialCause.OtherPeer, "the address names another peer");
        using var deadline = new Deadline(context.Limits.HandshakeLimit, context.Clock, over);
        Socket? socket = null;
        try
        {
            socket = await Tcp.Connect(address, deadline.Token);
            var origin = PlacesCore.OriginOf(socket.RemoteEndPoint is IPEndPoint remote ? remote.Address : IPAddress.None);
            var secured = await upgrader.Outbound(Tcp.StreamOf(socket), peer, deadline.Token);
            socket = null;
            return new Libp2pConnection(secured, address.WithoutPeer(), origin, isInbound: false, context);
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            var silent = socket is null ? "no answer" : "connected, but no handshake";
            throw new AttemptException(DialCause.Timeout, $"timeout: {silent} within {context.Limits.HandshakeLimit.TotalSeconds:0.#} s");
        }
        catch (MalformedException e)
        {
            throw new AttemptException(DialCause.Handshake, $"what answers there is no valid libp2p peer: {e.Message}");
        }
        catch (Exception e) when (e is (IOException or SocketException) and not AttemptException)
        {
            throw new AttemptException(
                DialCause.Handshake, "the other end has hung up in the handshake, perhaps at its limit (peers.max-per-address)");
        }
        finally
        {
            socket?.Dispose();
        }
    }
}
