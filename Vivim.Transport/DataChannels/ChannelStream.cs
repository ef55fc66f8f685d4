using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;
using Vivim.Transport.WebRtc;
using Vivim.Transport.WebRtc.Channels;

namespace Vivim.Transport.DataChannels;

/// <summary>An open data channel. Disposing closes its association.</summary>
internal sealed class ChannelStream(Association association, DataChannel channel) : AsyncStream
{
    /// <summary>Makes the connection of an open channel, which then owns the association.</summary>
    /// <param name="origin">That of the offer or the answer, since a TURN server would hide the channel's own.</param>
    public static RawConnection Wrap(Association association, OpenChannel open, Multiaddr address, string origin) =>
        new(new ChannelStream(association, open.Channel), TransportType.WebRtc, address, origin)
        {
            Path = $"UDP to {open.Remote}{(open.IsRelayed ? " through TURN" : "")}",
        };

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        channel.Read(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        channel.Write(buffer, cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing) association.Dispose();
        base.Dispose(disposing);
    }
}
