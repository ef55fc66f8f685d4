using Vivim.Cli.Output;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary>How <c>vivim peers</c> shows peers, as tables and as JSON.</summary>
internal static class PeerOutput
{
    private static readonly string[] PeerColumns =
        ["peer", "state", "role", "round trip", "received", "sent", "streams", "score", "transport"];

    private static readonly string[] ConnectionColumns =
        ["connection", "direction", "hello", "age", "round trip", "received", "sent", "streams", "transport"];

    /// <param name="last">The last page that was read.</param>
    public static void List(Terminal terminal, V1.ListPeersResponse last, List<V1.KnownPeer> peers)
    {
        var (limits, hasMore) = (last.Limits ?? new V1.PeerLimits(), last.NextPageToken.Length > 0);
        var view = new
        {
            ownPeerId = last.OwnPeerId,
            ownAddresses = last.OwnAddresses,
            limits = new { limits.HighWater, limits.LowWater, limits.MaxPerAddress, limits.MaxStreams },
            peers = peers.ConvertAll(peer => View(peer, isWhole: false)),
            hasMore,
        };
        terminal.Show(view, page =>
        {
            // Lines and not fields, so that a narrow terminal does not break an address that the operator wants to paste.
            page.Line($"this node   {last.OwnPeerId}");
            foreach (var address in last.OwnAddresses) page.Line($"address     {address}");
            if (last.OwnAddresses.Count == 0) page.Line($"address     none: the node dials, and does not listen (peers.listen)");
            page.Line($"limits      {limits.HighWater} connections of strangers, then trimmed to {limits.LowWater} (peers.high-water)");
            page.Line($"            {limits.MaxPerAddress} connections of strangers from one address (peers.max-per-address)");
            page.Line($"            {limits.MaxStreams} streams on one connection (peers.max-streams)");
            if (peers.Count == 0) page.Line($"No peer is connected, wanted or banned. To add one: vivim peers connect ADDRESS");
            else page.Table(PeerColumns, peers.Select(Row));
        });
        if (hasMore) terminal.Remark($"The node has more peers. To see them, raise --limit.");
    }

    public static void Show(Terminal terminal, V1.KnownPeer peer) => terminal.Show(View(peer, isWhole: true), page =>
    {
        page.Fields(
        [
            ("peer", peer.PeerId),
            ("state", StateOf(peer)),
            ("role", RoleOf(peer)),
            ("wanted at", NullIfNone(peer.WantedAddresses)),
            ("agent", NullIfEmpty(peer.Description?.Agent)),
            ("announces", NullIfNone(peer.Description?.Addresses)),
            ("protocols", NullIfNone(peer.Description?.Protocols)),
            ("score", $"{peer.Score} (0 is best; -100 bans)"),
            ("ban", peer.Ban is { } ban ? $"{ban.Reason} (until {(ban.HasUntilMs ? UtcTime.Of(ban.UntilMs) : "it is lifted")})" : null),
            ("last error", NullIfEmpty(peer.LastError)),
        ]);
        if (peer.Connections.Count > 0) page.Table(ConnectionColumns, peer.Connections.Select(Row));
        if (peer.Offences.Count > 0) page.Table(["reason for the score", "times", "points", "last"], peer.Offences.Select(Row));
    });

    private static object?[] Row(V1.KnownPeer peer)
    {
        var open = peer.Connections;
        if (open.Count == 0) return [peer.PeerId, StateOf(peer), RoleOf(peer), "", "", "", "", peer.Score, ""];
        return
        [
            peer.PeerId, StateOf(peer), RoleOf(peer), RoundTripOf(open.LastOrDefault(one => one.HasRoundTripUs)),
            ByteSize.Of(open.Sum(one => (double)one.BytesReceived)), ByteSize.Of(open.Sum(one => (double)one.BytesSent)),
            open.Sum(one => (long)one.Streams), peer.Score,
            string.Join(", ", open.Select(one => TransportOutput.GetName(one.Transport)).Distinct()),
        ];
    }

    private static object?[] Row(V1.PeerConnection one) =>
        [
            one.Address, one.IsInbound ? "inbound" : "outbound", one.IsActive ? "accepted" : "none", Age(one.AgeMs / 1_000),
            RoundTripOf(one), ByteSize.Of(one.BytesReceived), ByteSize.Of(one.BytesSent), one.Streams,
            TransportOutput.GetName(one.Transport) ?? "",
        ];

    private static object?[] Row(V1.PeerOffence offence) => [offence.Reason, offence.Count, -offence.Points, UtcTime.Of(offence.LastAtMs)];

    private static string StateOf(V1.KnownPeer peer) =>
        peer.Ban is not null ? "banned"
        : peer.Connections.Count > 0 && !peer.Connections.Any(one => one.IsActive) ? "connected, no hello"
        : KebabCase.Of(peer.State.ToString());

    private static string RoleOf(V1.KnownPeer peer) =>
        peer.WantedAddresses.Count > 0 ? "wanted" : peer.IsProtected ? "protected" : "stranger";

    private static string RoundTripOf(V1.PeerConnection? one) => one is { HasRoundTripUs: true } ? $"{one.RoundTripUs / 1e3:0.0} ms" : "";

    private static string Age(ulong seconds) => seconds switch
    {
        < 120 => $"{seconds} s",
        < 7_200 => $"{seconds / 60} min",
        < 172_800 => $"{seconds / 3_600} h",
        _ => $"{seconds / 86_400} days",
    };

    /// <param name="isWhole">False for a peer of a list, for which the node leaves out the offences.</param>
    private static object View(V1.KnownPeer peer, bool isWhole) => new
    {
        peerId = peer.PeerId,
        state = KebabCase.Of(peer.State.ToString()),
        role = RoleOf(peer),
        wantedAddresses = peer.WantedAddresses,
        connections = peer.Connections.Select(View),
        score = peer.Score,
        offences = isWhole ? peer.Offences.Select(one => new { one.Reason, one.Count, one.Points, lastAt = TimeOf(one.LastAtMs) }) : null,
        ban = peer.Ban is { } ban ? new { ban.Reason, until = ban.HasUntilMs ? TimeOf(ban.UntilMs) : (DateTimeOffset?)null } : null,
        lastError = NullIfEmpty(peer.LastError),
        description = peer.Description is { } said ? new { said.Agent, said.Protocols, said.Addresses } : null,
    };

    private static object View(V1.PeerConnection one) => new
    {
        one.Address,
        transport = TransportOutput.GetName(one.Transport),
        one.IsInbound,
        one.IsActive,
        one.AgeMs,
        roundTripUs = one.HasRoundTripUs ? one.RoundTripUs : (ulong?)null,
        one.BytesReceived,
        one.BytesSent,
        one.Streams,
    };

    private static DateTimeOffset TimeOf(long milliseconds) => DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);

    private static string? NullIfEmpty(string? text) => text is { Length: > 0 } ? text : null;

    private static IReadOnlyList<string>? NullIfNone(IReadOnlyList<string>? texts) => texts is { Count: > 0 } ? texts : null;
}
