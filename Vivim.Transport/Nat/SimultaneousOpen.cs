using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Nat;

/// <summary>One side of TCP's simultaneous open: it dials a peer that dials this node at the same moment.</summary>
/// <param name="tryConnect">Dials as <see cref="PunchPort.TryConnect"/> does.</param>
internal sealed class SimultaneousOpen(
    Func<Multiaddr, CancellationToken, Task<RawConnection?>> tryConnect, TimeSpan timeout, TimeProvider clock)
{
    private const int MaxRetries = 2;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    /// <exception cref="IOException">No connection has opened.</exception>
    public async Task<RawConnection> Connect(Multiaddr address, CancellationToken cancellation)
    {
        using var deadline = new Deadline(timeout, clock, cancellation);
        var retries = 0;
        var isPortBusy = false;
        try
        {
            while (true)
            {
                isPortBusy = false;
                try
                {
                    if (await tryConnect(address, deadline.Token) is { } raw) return raw;
                    // The leader's next attempt can begin while the follower's last one still holds the pair of ports.
                    isPortBusy = true;
                }
                catch (AttemptException e) when (e.Cause == DialCause.Refused && retries < MaxRetries)
                {
                    // A router may refuse a SYN that comes before its own host's has left.
                    retries++;
                }

                await Task.Delay(RetryPause, clock, deadline.Token);
            }
        }
        catch (OperationCanceledException e) when (deadline.HasPassed)
        {
            var cause = isPortBusy
                ? $"this node's punch port cannot dial {address} now"
                : $"no answer from {address}, so one of the two NATs is most likely symmetric";
            throw new IOException(cause, e);
        }
    }
}
