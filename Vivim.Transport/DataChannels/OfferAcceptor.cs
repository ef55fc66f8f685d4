using Microsoft.Extensions.Logging;
using Vivim.Protocol.Encoding;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.WebRtc;

namespace Vivim.Transport.DataChannels;

/// <summary>
/// Answers offers, however they have come, and hands their channels to the <see cref="Listener"/>. An offer holds a
/// handshake slot until its peer has proven an id. It may be a validator's, so when all inbound associations are taken,
/// it displaces a stranger's. Thread-safe.
/// </summary>
/// <param name="thirdParties">See <see cref="OriginFilter"/>.</param>
/// <param name="extraTime">What the dialler allows for ICE, so that this end does not give up first.</param>
internal sealed class OfferAcceptor(
    WebRtcEndpoint endpoint,
    Listener listener,
    ConnectionContext context,
    TokenBuckets thirdParties,
    TimeSpan extraTime)
{
    private readonly Lock gate = new();
    private readonly List<Inbound> inbound = [];

    /// <param name="origin">Where the offer has come from. See <see cref="PlacesCore.OriginOf"/>.</param>
    /// <returns>The answer as SDP.</returns>
    /// <exception cref="MalformedException">
    /// The text is no offer of a data channel, or has been answered before.
    /// </exception>
    /// <exception cref="IOException">The node has no room for it.</exception>
    public async Task<string> Answer(string sdp, string origin, CancellationToken cancellation)
    {
        var offer = endpoint.ReadOffer(sdp);
        var entry = new Inbound(origin);
        var slot = listener.Reserve(origin, entry.Abort, extraTime)
            ?? throw new IOException("too many connections from your address");
        Association association;
        try
        {
            if (Enter(entry) is { } displaced)
            {
                displaced.Abort();
                await displaced.Ended.Task.WaitAsync(cancellation);
            }

            association = await endpoint.Answer(offer, new OriginFilter(origin, thirdParties), cancellation);
        }
        catch
        {
            listener.Abandon(slot);
            Leave(entry);
            throw;
        }

        entry.Attach(association);
        _ = Run(entry, association, slot);
        return await association.LocalDescription.WaitAsync(cancellation);
    }

    /// <returns>The entry that must make room, or null.</returns>
    private Inbound? Enter(Inbound newcomer)
    {
        lock (gate)
        {
            // An association costs a thread also while it connects or closes, when no limit for connections counts it.
            if (inbound.Count(one => one.Origin == newcomer.Origin && !one.IsOpen) >= context.Limits.MaxPerAddress)
            {
                throw new IOException("too many offers from your address are still connecting");
            }

            Inbound? displaced = null;
            if (inbound.Count >= endpoint.MaxAnswers)
            {
                displaced = inbound.Where(one => !IsProtected(one)).GroupBy(one => one.Origin)
                    .OrderByDescending(crowd => crowd.Count()).ThenBy(crowd => crowd.All(one => one.IsOpen))
                    .FirstOrDefault()?.MinBy(one => one.IsOpen);
                if (displaced is not null) inbound.Remove(displaced);
            }

            inbound.Add(newcomer);
            return displaced;
        }
    }

    private bool IsProtected(Inbound entry) =>
        entry.Connection is { IsOpen: true } connection && context.Book.IsProtected(connection.Peer);

    private void Leave(Inbound entry)
    {
        lock (gate) inbound.Remove(entry);
        entry.Ended.SetResult();
    }

    private async Task Run(Inbound entry, Association association, HandshakeSlot slot)
    {
        try
        {
            var open = await association.Opened;
            var raw = ChannelStream.Wrap(association, open, OriginFilter.ToMultiaddr(open.Remote), entry.Origin);
            entry.Connection = await listener.Handshake(slot, raw);
        }
        catch (IOException e)
        {
            context.Log.LogDebug("the WebRTC offer of {Origin} has failed: {Failure}", entry.Origin, e.Message);
            listener.Abandon(slot);
        }

        await association.Ended;
        Leave(entry);
    }

    /// <summary>One offer, from its arrival until its thread has ended.</summary>
    private sealed class Inbound(string origin)
    {
        private readonly Lock gate = new();
        private Association? association;
        private bool isAborted;

        public string Origin => origin;

        public Libp2pConnection? Connection { get; set; }

        public bool IsOpen => Connection is { IsOpen: true };

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Attach(Association begun)
        {
            lock (gate)
            {
                association = begun;
                if (isAborted) begun.Abort();
            }
        }

        public void Abort()
        {
            lock (gate)
            {
                isAborted = true;
                association?.Abort();
            }
        }
    }
}
