using System.Net;
using System.Net.Sockets;
using Vivim.Transport.WebRtc.Sdp;

namespace Vivim.Tests.Transport.WebRtc;

/// <summary>The only path between two associations on loopback. A test can cut it, or send in an end's name.</summary>
internal sealed class UdpProxy : IDisposable
{
    private readonly UdpClient socket = new(new IPEndPoint(IPAddress.Loopback, 0));
    private readonly List<IPEndPoint> ends = [];

    public bool IsCut { get; set; }

    /// <summary>Sees each datagram that passes, and returns others to send right before it.</summary>
    public Func<byte[], IEnumerable<byte[]>> Inject { get; set; } = _ => [];

    /// <summary>Puts the proxy in the place of a description's one candidate. It runs once it has both ends.</summary>
    public string Rewrite(string sdp)
    {
        var description = SdpCodec.Decode(sdp);
        var candidate = Assert.Single(description.Candidates);
        ends.Add(candidate.Address);
        if (ends.Count == 2) _ = Task.Run(Forward);
        var own = candidate with { Address = (IPEndPoint)socket.Client.LocalEndPoint! };
        return SdpCodec.Encode(description with { Candidates = [own] });
    }

    public void Dispose() => socket.Dispose();

    private async Task Forward()
    {
        try
        {
            while (true)
            {
                var received = await socket.ReceiveAsync();
                var to = received.RemoteEndPoint.Equals(ends[0]) ? ends[1] : ends[0];
                if (IsCut) continue;
                foreach (var datagram in Inject(received.Buffer).Append(received.Buffer))
                {
                    await socket.SendAsync(datagram, to);
                }
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }
}
