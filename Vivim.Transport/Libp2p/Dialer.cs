using System.Collections.Concurrent;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Selection;

namespace Vivim.Transport.Libp2p;

/// <summary>Dials peers. Callers that want one peer share one dial, and a failure delays no later dial. Thread-safe.</summary>
/// <param name="admit">Takes each connection that has won its race.</param>
internal sealed class Dialer(
    PeerId self, Connector connector, ConnectionContext context, Action<Libp2pConnection> admit, CancellationToken stopping)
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
            var connection = await FallBack(peer, context.Routes.Select(peer, addresses));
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

    /// <summary>Races each group of addresses in turn. A less private group gets no head start on a more private one.</summary>
    private async Task<Libp2pConnection> FallBack(PeerId peer, SelectionCore selection)
    {
        var failures = new List<DialFailure>();
        foreach (var group in selection.PlanDial())
        {
            try
            {
                return await RaceGroup(peer, group);
            }
            catch (DialException e)
            {
                failures.AddRange(e.Failures);
            }
        }

        throw new DialException(peer, [.. failures, .. selection.Obstacles]);
    }

    private async Task<Libp2pConnection> RaceGroup(PeerId peer, List<Multiaddr> group)
    {
        var cancelled = new ConcurrentBag<Multiaddr>();
        var winner = await DialRace.Run(peer, group, Enter, context.Clock, stopping);
        // These had a head start, and still did not answer first.
        foreach (var address in group.TakeWhile(one => one.WithoutPeer() != winner.Address).Intersect(cancelled))
        {
            context.Routes.NoteFailure(peer, address, $"no answer before {winner.Address} had connected");
        }

        return winner;

        async Task<Libp2pConnection> Enter(Multiaddr address, CancellationToken over)
        {
            try
            {
                return await Attempt(peer, address, over);
            }
            catch (OperationCanceledException)
            {
                cancelled.Add(address);
                throw;
            }
        }
    }

    private Task<Libp2pConnection> Attempt(PeerId peer, Multiaddr address, CancellationToken over)
    {
        if (peer == self) throw new AttemptException(DialCause.Forbidden, "that is this node's own peer id");
        if (context.Book.StandingOf(peer).Ban is { } ban) throw new AttemptException(DialCause.Forbidden, $"banned here: {ban.Reason}");
        if (address.Peer is { } named && named != peer) throw new AttemptException(DialCause.OtherPeer, "the address names another peer");
        return connector.Connect(peer, address, over);
    }
}
