using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Vivim.Protocol.Peers;

namespace Vivim.Faults.Peers;

/// <summary>
/// Makes a peer on loopback seem far away: each byte waits half a round trip. The bandwidth has no limit.
/// The kernel accepts a connection at once, so TCP's own handshake is not delayed.
/// </summary>
internal sealed class DelayingProxy : IAsyncDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource stop = new();
    private readonly TimeSpan delay;
    private readonly Task accepting;
    private long mostBytesUnderWay;

    /// <param name="target">A TCP address on loopback, with its peer id.</param>
    public DelayingProxy(Multiaddr target, TimeSpan roundTrip)
    {
        listener.Start();
        delay = roundTrip / 2;
        Address = Multiaddr.OfTcp(IPAddress.Loopback, ((IPEndPoint)listener.LocalEndpoint).Port).WithPeer(target.Peer!.Value);
        accepting = Task.Run(() => Accept(int.Parse(target.Parts[1].Value)));
    }

    /// <summary>The address to dial in place of the target's.</summary>
    public Multiaddr Address { get; }

    /// <summary>The most bytes that have waited at once on their way from the target. The receiver's window limits them.</summary>
    public long MostBytesUnderWay => Interlocked.Read(ref mostBytesUnderWay);

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        listener.Dispose();
        stop.Dispose();
    }

    private async Task Accept(int port)
    {
        var stopping = stop.Token;
        while (true) _ = Join(await listener.AcceptSocketAsync(stopping), port, stopping);
    }

    private async Task Join(Socket accepted, int port, CancellationToken stopping)
    {
        using var near = accepted;
        using var far = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await far.ConnectAsync(IPAddress.Loopback, port, stopping);
        (near.NoDelay, far.NoDelay) = (true, true);
        await Task.WhenAny(Forward(near, far, _ => { }, stopping), Forward(far, near, Note, stopping));

        void Note(long bytes) => Interlocked.Exchange(ref mostBytesUnderWay, Math.Max(bytes, MostBytesUnderWay));
    }

    private async Task Forward(Socket from, Socket to, Action<long> noteUnderWay, CancellationToken stopping)
    {
        var (waiting, underWay) = (Channel.CreateUnbounded<(long Timestamp, byte[] Bytes)>(), 0L);
        _ = Receive().ContinueWith(_ => waiting.Writer.Complete(), TaskScheduler.Default);
        await foreach (var (timestamp, bytes) in waiting.Reader.ReadAllAsync(stopping))
        {
            // A timer may fire early, and a round trip that is too short would be counted as none.
            while (delay - Stopwatch.GetElapsedTime(timestamp) is { Ticks: > 0 } rest)
                await Task.Delay((int)Math.Ceiling(rest.TotalMilliseconds), stopping);
            Interlocked.Add(ref underWay, -bytes.Length);
            await to.SendAsync(bytes, stopping);
        }

        async Task Receive()
        {
            var buffer = new byte[64 << 10];
            while (await from.ReceiveAsync(buffer, stopping) is > 0 and var count)
            {
                noteUnderWay(Interlocked.Add(ref underWay, count));
                await waiting.Writer.WriteAsync((Stopwatch.GetTimestamp(), buffer[..count]), stopping);
            }
        }
    }
}
