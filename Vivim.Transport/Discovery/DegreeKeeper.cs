using System.Collections.Concurrent;
using Vivim.Extensions;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Relay;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Discovery;

/// <summary>Dials candidates until the node has its degree, and closes what lookups have left open. Thread-safe.</summary>
internal sealed class DegreeKeeper(
    MultiTransport transport, PeerDirectory directory, DialGate gate, RelayReservations reservations, int degree)
{
    private const int MaxDials = 4;

    /// <summary>
    /// A shorter connection counts as a failure, so that a peer that hangs up is not dialled in a tight loop.
    /// </summary>
    private static readonly TimeSpan Stable = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<PeerId, bool> dialling = new();
    private volatile string? lastFailure;

    public int Degree => degree;

    /// <summary>Whether a surplus connection stays. It displaces none of the degree, because a stranger can cause it.</summary>
    public required Func<PeerId, bool> IsHeld { get; init; }

    /// <summary>The dialled connections that count towards the degree.</summary>
    public int Kept => Plan(transport.ListOpen()).Kept.Count;

    /// <summary>Why the last dial has failed, or null.</summary>
    public string? LastFailure => lastFailure;

    public Loop Loop => Loop.Tick(TimeSpan.FromSeconds(1), "degree", Maintain);

    private void Maintain(LoopStep step)
    {
        var open = transport.ListOpen();
        var plan = Plan(open);
        var surplus = plan.Surplus.Select(one => one.Peer).Where(peer => !IsHeld(peer)).ToHashSet();
        foreach (var connection in open.Where(one => one.IsChosen && surplus.Contains(one.Peer)))
        {
            _ = connection.Close("the node has enough peers");
        }

        foreach (var kept in plan.Kept.Where(one => one.Age >= Stable)) directory.NoteSuccess(kept.Peer);
        var connected = open.Select(connection => connection.Peer).ToHashSet();
        var isOnline = open.Exists(connection => connection.IsActive);
        var missing = Math.Min(degree - plan.Kept.Count, MaxDials) - dialling.Count;
        var hints = directory.TakeCandidates(
            missing, hint => IsFree(hint) && plan.HasRoomIn(Subnet.Of(hint.Addresses[0])), isOnline);
        if (reservations.NeedsRelay && dialling.IsEmpty && hints.Count == 0)
        {
            var relays = directory.Contacts.Where(contact => contact.IsRelay).Select(contact => contact.Peer).ToHashSet();
            hints = directory.TakeCandidates(1, hint => relays.Contains(hint.Peer) && IsFree(hint), isOnline);
        }

        foreach (var hint in hints.Where(hint => dialling.TryAdd(hint.Peer, true)))
        {
            step.Fork(new object(), stopping => Dial(hint, stopping));
        }

        bool IsFree(PeerHint hint) =>
            !connected.Contains(hint.Peer) && !dialling.ContainsKey(hint.Peer) && !gate.IsExcluded(hint.Peer)
            && transport.Context.Book.StandingOf(hint.Peer).Ban is null;
    }

    private DegreePlan Plan(List<Libp2pConnection> open)
    {
        var relays = open.Select(connection => CircuitAddress.Parse(connection.Address)?.Relay).ToHashSet();
        var outbound = open.Where(connection => connection.IsChosen).Select(connection =>
        {
            var peer = connection.Peer;
            var isNeeded = transport.Context.Book.IsProtected(peer) || relays.Contains(peer) || reservations.Holds(peer);
            return new Outbound(peer, connection.Subnet, connection.Age, connection.IsActive, isNeeded);
        });
        return DegreeCore.Plan(outbound, degree);
    }

    private async Task Dial(PeerHint hint, CancellationToken stopping)
    {
        try
        {
            var connection = await gate.Connect(hint, stopping);
            using var deadline = new Deadline(transport.Context.Limits.HandshakeLimit, transport.Context.Clock, stopping);
            await Task.WhenAny(connection.Introduced, connection.Closed).WaitAsync(deadline.Token);
            if (!connection.IsOpen) lastFailure = $"the connection to {hint.Peer} has ended: {await connection.Closed}";
        }
        catch (DialException e)
        {
            lastFailure = e.Message;
            directory.NoteFailure(hint, e);
        }
        catch (OperationCanceledException)
        {
            // The worker stops, or the peer is silent and will be closed as surplus.
        }
        finally
        {
            dialling.TryRemove(hint.Peer, out _);
        }
    }
}
