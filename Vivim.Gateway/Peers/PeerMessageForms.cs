using Vivim.Transport.Connections;
using Vivim.Transport.Queries;
using Vivim.Transport.Scores;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Peers;

/// <summary>Converts what a node knows of its peers to the messages of peers.proto.</summary>
internal static class PeerMessageForms
{
    /// <summary>A peer in a list. Strangers choose the size of their descriptions, so a page leaves them out.</summary>
    public static V1.KnownPeer Summary(PeerView view) =>
        Of(view with { Description = null, Standing = view.Standing with { Offences = [] } });

    public static V1.KnownPeer Of(PeerView view) => new()
    {
        PeerId = view.Peer.Value,
        State = view.State switch
        {
            ConnectionState.Connected => V1.PeerConnectionState.Connected,
            ConnectionState.Connecting => V1.PeerConnectionState.Connecting,
            _ => V1.PeerConnectionState.Disconnected,
        },
        WantedAddresses = { view.WantedAt.Select(address => address.ToString()) },
        IsProtected = view.Standing.IsProtected,
        Connections = { view.Connections.Select(Of) },
        Score = view.Standing.Score,
        Offences = { view.Standing.Offences.Select(Of) },
        Ban = view.Standing.Ban is { } ban ? Of(ban) : null,
        LastError = view.Standing.LastError ?? "",
        Description = view.Description is { } description ? Of(description) : null,
    };

    public static V1.PeerLimits Of(ConnectionLimits limits) => new()
    {
        HighWater = (uint)limits.HighWater,
        LowWater = (uint)limits.LowWater,
        MaxPerAddress = (uint)limits.MaxPerAddress,
        MaxStreams = (uint)limits.MaxStreams,
    };

    private static V1.PeerConnection Of(ConnectionView view)
    {
        var message = new V1.PeerConnection
        {
            Address = view.Address.ToString(),
            Transport = TransportMapper.Map(view.Transport),
            IsInbound = view.IsInbound,
            IsActive = view.IsActive,
            AgeMs = (ulong)view.Age.TotalMilliseconds,
            BytesReceived = (ulong)view.Counts.BytesReceived,
            BytesSent = (ulong)view.Counts.BytesSent,
            Streams = (uint)view.Counts.Streams,
        };
        if (view.Counts.RoundTrip is { } roundTrip) message.RoundTripUs = (ulong)roundTrip.TotalMicroseconds;
        return message;
    }

    private static V1.PeerOffence Of(Offence offence) => new()
    {
        Reason = offence.Reason,
        Count = (uint)offence.Count,
        Points = (uint)offence.Points,
        LastAtMs = offence.LastAt.ToUnixTimeMilliseconds(),
    };

    private static V1.PeerBan Of(Ban ban)
    {
        var message = new V1.PeerBan { Reason = ban.Reason };
        if (ban.Until is { } until) message.UntilMs = until.ToUnixTimeMilliseconds();
        return message;
    }

    private static V1.PeerSelfDescription Of(PeerDescription description) => new()
    {
        Agent = description.Agent,
        Protocols = { description.Protocols },
        Addresses = { description.Addresses.Select(address => address.ToString()) },
    };
}
