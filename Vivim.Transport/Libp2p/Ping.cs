using System.Security.Cryptography;
using Vivim.Transport.Connections;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Libp2p;

/// <summary>Echoes 32 random bytes, to measure a round trip through both programs (libp2p/specs, ping).</summary>
public static class Ping
{
    /// <summary>The protocol's id.</summary>
    public const string ProtocolId = "/ipfs/ping/1.0.0";

    private const int PayloadBytes = 32;

    /// <summary>Pings once on a stream of <see cref="ProtocolId"/>. The stream can be used again.</summary>
    /// <exception cref="IOException">The stream has failed, or the answer differs.</exception>
    public static async Task<TimeSpan> Measure(PeerStream stream, TimeProvider clock, CancellationToken cancellation)
    {
        var (payload, begun) = (RandomNumberGenerator.GetBytes(PayloadBytes), clock.GetTimestamp());
        await stream.WriteAsync(payload, cancellation);
        return (await stream.ReadBody(PayloadBytes, cancellation)).SequenceEqual(payload)
            ? clock.GetElapsedTime(begun)
            : throw new IOException("the peer has answered a ping with other bytes");
    }

    internal static async Task Answer(PeerStream stream, CancellationToken cancellation)
    {
        var payload = new byte[PayloadBytes];
        while (await stream.ReadAtLeastAsync(payload, PayloadBytes, throwOnEndOfStream: false, cancellation) == PayloadBytes)
            await stream.WriteAsync(payload, cancellation);
    }
}
