using Microsoft.Extensions.Logging;
using Vivim.Actors.Loops;
using Vivim.Actors.Tasks;
using Vivim.Extensions;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Scores;

namespace Vivim.Transport.Workers;

/// <summary>
/// Keeps the connections that the operator wants. It dials each peer for ever, at the operator's addresses and never at one that the
/// peer has told. Each peer has a fork of its own, so a dial delays nothing else. Thread-safe.
/// </summary>
/// <param name="retry">The pauses between dials. Its number of attempts does not count.</param>
internal sealed class WantedPeers(ITransport transport, PeerBook book, RetryPolicy retry, TimeProvider clock, ILogger log)
{
    /// <summary>A shorter connection counts as a failure, so that a peer that refuses the hello is not dialled in a tight loop.</summary>
    private static readonly TimeSpan Stable = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();
    private readonly LoopSignal changed = new();
    private readonly Dictionary<PeerId, (IReadOnlyList<Multiaddr> Addresses, CancellationTokenSource Stop)> wanted = [];

    /// <summary>The wanted peers with their addresses.</summary>
    public IReadOnlyDictionary<PeerId, IReadOnlyList<Multiaddr>> All
    {
        get
        {
            lock (gate) return wanted.ToDictionary(one => one.Key, one => one.Value.Addresses);
        }
    }

    /// <summary>Dials the peers. Its restart ends all pauses, and keeps the open connections.</summary>
    public Loop Loop => new("wanted-peers", step =>
    {
        lock (gate)
        {
            foreach (var (peer, one) in wanted)
            {
                var forgotten = one.Stop.Token;
                step.Fork(one.Stop, stopping => Keep(peer, one.Addresses, forgotten, stopping));
            }
        }

        return step.Idle(changed.Wait(step.Cancellation));
    });

    /// <summary>Wants a peer from now on, at these addresses. It is dialled at once, whatever pause it was in.</summary>
    public void Want(PeerId peer, IReadOnlyList<Multiaddr> addresses)
    {
        lock (gate)
        {
            End(peer);
            book.SetWanted(peer, true);
            wanted[peer] = (addresses, new CancellationTokenSource());
            changed.Set();
        }
    }

    /// <summary>Stops dialling a peer. Its connections stay.</summary>
    public void Forget(PeerId peer)
    {
        lock (gate)
        {
            End(peer);
            book.SetWanted(peer, false);
        }
    }

    /// <summary>Ends one peer's pause.</summary>
    /// <returns>False if the peer is not wanted.</returns>
    public bool DialNow(PeerId peer)
    {
        lock (gate)
        {
            if (!wanted.TryGetValue(peer, out var one)) return false;
            Want(peer, one.Addresses);
            return true;
        }
    }

    private void End(PeerId peer)
    {
        if (!wanted.Remove(peer, out var one)) return;
        one.Stop.Cancel();
        one.Stop.Dispose();
    }

    private async Task Keep(
        PeerId peer, IReadOnlyList<Multiaddr> addresses, CancellationToken forgotten, CancellationToken stopping)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(forgotten, stopping);
        var stop = either.Token;
        var (failures, logged) = (0, "");
        try
        {
            while (!stop.IsCancellationRequested)
            {
                var (lasted, reason) = await Hold(peer, addresses, stop);
                failures = lasted < Stable ? failures + 1 : 1;
                // A peer that stays away would fill the log with one sentence.
                var isReplaced = transport.StateOf(peer) == ConnectionState.Connected;
                if (lasted < Stable && reason != logged && !isReplaced)
                {
                    log.LogWarning("{Failure}; the node keeps trying", reason);
                }
                logged = reason;
                await Task.Delay(retry.DelayAfter(failures, Random.Shared.NextDouble()), clock, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The peer is no longer wanted, or the worker stops.
        }
    }

    private async Task<(TimeSpan Lasted, string Reason)> Hold(PeerId peer, IReadOnlyList<Multiaddr> addresses, CancellationToken stop)
    {
        try
        {
            var connection = await transport.Connect(peer, addresses, stop);
            var reason = await connection.Closed.WaitAsync(stop);
            return (connection.Age, $"the connection to {peer} has ended: {reason}");
        }
        catch (DialException e)
        {
            return (TimeSpan.Zero, e.Message);
        }
    }
}
