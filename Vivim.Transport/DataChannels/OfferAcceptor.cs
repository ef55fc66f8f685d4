using System.Net;
using Microsoft.Extensions.Logging;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.WebRtc;

namespace Vivim.Transport.DataChannels;

/// <summary>
/// Answers offers, however they have come, and hands their channels to the <see cref="Listener"/>. An offer holds a
/// handshake slot until its peer has proven an id. Thread-safe.
/// </summary>
internal sealed class OfferAcceptor(WebRtcEndpoint endpoint, Listener listener, ConnectionContext context)
{
    private readonly Lock gate = new();
    private readonly List<string> pendingOrigins = [];

    /// <summary>
    /// The addresses that a peer at an origin may learn, and may have this node check. An offer from the Internet must
    /// neither reveal the node's own network nor send it there.
    /// </summary>
    public static Func<IPEndPoint, bool> AllowFor(string origin)
    {
        var source = Subnet.OfOrigin(origin);
        return address => AddressPolicy.Allows(source, ToMultiaddr(address));
    }

    /// <param name="origin">Where the offer has come from. See <see cref="PlacesCore.OriginOf"/>.</param>
    /// <returns>The answer as SDP.</returns>
    /// <exception cref="MalformedException">The text is no offer of a data channel, or has been answered before.</exception>
    /// <exception cref="IOException">The node has no room for it.</exception>
    public async Task<string> Answer(string offer, string origin, CancellationToken cancellation)
    {
        CountPending(origin);
        Association association;
        try
        {
            association = await endpoint.Answer(offer, AllowFor(origin), cancellation);
        }
        catch
        {
            ReleasePending(origin);
            throw;
        }

        var slot = listener.Reserve(origin, association.Dispose);
        if (slot is null)
        {
            association.Dispose();
            ReleasePending(origin);
            throw new IOException("too many connections from your address");
        }

        _ = Admit(association, slot);
        return await association.LocalDescription.WaitAsync(cancellation);
    }

    private static Multiaddr ToMultiaddr(IPEndPoint address) =>
        new HostAddress("ip4", "", "udp", Port: 0, "/webrtc").At(address.Address, address.Port);

    /// <summary>An offer costs a thread, so one address may not fill the handshake slots with them.</summary>
    private void CountPending(string origin)
    {
        lock (gate)
        {
            if (pendingOrigins.Count(other => other == origin) >= context.Limits.MaxPerAddress)
            {
                throw new IOException("too many offers from your address are still connecting");
            }

            pendingOrigins.Add(origin);
        }
    }

    private void ReleasePending(string origin)
    {
        lock (gate) pendingOrigins.Remove(origin);
    }

    private async Task Admit(Association association, HandshakeSlot slot)
    {
        try
        {
            var open = await association.Opened;
            await listener.Handshake(slot, ChannelStream.Wrap(association, open, ToMultiaddr(open.Remote), slot.Origin));
        }
        catch (IOException e)
        {
            context.Log.LogDebug("the WebRTC offer of {Origin} has failed: {Failure}", slot.Origin, e.Message);
            listener.Abandon(slot);
        }
        finally
        {
            ReleasePending(slot.Origin);
        }
    }
}
