using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Settings;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.DataChannels;
using Vivim.Transport.Http;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Relay;
using Vivim.Transport.Tor;
using Vivim.Transport.WebSockets;

namespace Vivim.Transport;

/// <summary>The settings of the section <c>peers</c> that say which transports a node has, and how it chooses.</summary>
internal sealed record TransportSettings
{
    public TransportPreferences Preferences { get; init; } = TransportPreferences.Default;

    public TlsFiles Tls { get; init; } = new();

    public IReadOnlyList<IPNetwork> TrustedProxies { get; init; } = [];

    /// <summary>The proxy that dials HTTP/3 for the node, or null.</summary>
    public IPEndPoint? Http3Proxy { get; init; }

    public TorSettings Tor { get; init; } = TorSettings.Off;

    public WebRtcSettings WebRtc { get; init; } = WebRtcSettings.Default;

    /// <summary>Whether some transport can listen on an address.</summary>
    public static bool CanListenOn(Multiaddr address) => address.Peer is null
        && (Tcp.EndPointOf(address) is not null
            || WebSocketTransport.IsListenAddress(address)
            || Http3Transport.IsListenAddress(address)
            || WebRtcTransport.IsListenAddress(address));

    /// <exception cref="SettingsException">A value is invalid, or contradicts another.</exception>
    public static TransportSettings From(
        SettingsReader reader, IReadOnlyList<Multiaddr> listen, IReadOnlyList<Multiaddr> announce)
    {
        var settings = new TransportSettings
        {
            Preferences = new TransportPreferences(ReadOrder(reader), ReadPrivacy(reader)),
            Tls = new TlsFiles(
                reader.Text("peers.tls.certificate"), reader.Text("peers.tls.key"), reader.Text("peers.tls.authority")),
            TrustedProxies = reader.Networks("peers.trusted-proxies"),
            Http3Proxy = ReadProxy(reader),
            Tor = new TorSettings(
                ReadDaemon(reader, "peers.tor.socks"),
                ReadDaemon(reader, "peers.tor.control"),
                reader.Secret("peers.tor.password"),
                ReadTarget(reader)),
            WebRtc = WebRtcSettings.From(reader),
        };
        settings.ValidatePrivacy(reader, listen, announce);
        settings.ValidateListeners(reader, listen, announce);
        return settings;
    }

    /// <summary>Makes all transports. They open nothing before they listen or dial.</summary>
    /// <param name="onion">Null if the node has no onion service.</param>
    /// <exception cref="IOException">A file of <c>peers.tls</c> cannot be used.</exception>
    public TransportSet CreateTransports(OnionKey? onion, TimeProvider clock, ILogger log)
    {
        var tls = new PeerTls(Tls, clock, log);
        IStreamTransport[] transports =
        [
            new TcpTransport(clock, log),
            new WebSocketTransport(tls, TrustedProxies),
            new Http3Transport(tls, Http3Proxy, TrustedProxies),
            new TorTransport(Tor, onion, clock, log),
            new WebRtcTransport(WebRtc, tls, TrustedProxies),
            new RelayTransport(),
        ];
        return new TransportSet(transports, Preferences);
    }

    private static List<TransportType> ReadOrder(SettingsReader reader)
    {
        const string Key = "peers.transports";
        var known = Enum.GetValues<TransportType>().ToDictionary(type => type.ToName(), StringComparer.OrdinalIgnoreCase);
        var names = reader.List(Key);
        return names.Count > 0 && names.All(known.ContainsKey)
            ? [.. names.Select(name => known[name]).Distinct()]
            : throw reader.Wrong(Key, reader.Text(Key), $"one or more of {string.Join(", ", known.Keys)}");
    }

    private static Privacy ReadPrivacy(SettingsReader reader) =>
        reader.OneOf("peers.privacy", "any", "prefer-tor", "tor-only") switch
        {
            "tor-only" => Privacy.TorOnly,
            "prefer-tor" => Privacy.PreferTor,
            _ => Privacy.Any,
        };

    private static IPEndPoint? ReadProxy(SettingsReader reader)
    {
        const string Key = "peers.http3.proxy";
        var text = reader.Text(Key);
        if (text.Length == 0) return null;
        return IPEndPoint.TryParse(text, out var proxy) && proxy.Port > 0
            ? proxy
            : throw reader.Wrong(Key, text, "an IP address with a port, such as 127.0.0.1:4004");
    }

    private static EndPoint? ReadDaemon(SettingsReader reader, string key)
    {
        var text = reader.Text(key);
        if (text.Length == 0) return null;
        return TorSockets.Parse(text) is { } endPoint and not IPEndPoint { Port: 0 }
            ? endPoint
            : throw reader.Wrong(
                key, text, "an IP address with a port, such as 127.0.0.1:9050, or unix: and a socket's path");
    }

    /// <summary>Whoever else could reach the target would learn which machine has the onion service.</summary>
    private static EndPoint ReadTarget(SettingsReader reader)
    {
        const string Key = "peers.tor.target";
        var text = reader.Text(Key);
        var target = TorSockets.Parse(text);
        var isLocal = target is IPEndPoint ip
            ? IPAddress.IsLoopback(ip.Address)
            : $"{target}".All(letter => letter > ' ' && letter is not ('"' or ','));
        return target is not null && isLocal
            ? target
            : throw reader.Wrong(
                Key, text, "a loopback address with a port, or unix: and a path without spaces, quotes and commas");
    }

    private void ValidatePrivacy(
        SettingsReader reader, IReadOnlyList<Multiaddr> listen, IReadOnlyList<Multiaddr> announce)
    {
        if (Preferences.Privacy == Privacy.Any) return;
        Require("peers.tor.socks", Tor.Socks is not null, "the node cannot dial through Tor; name Tor's SocksPort");
        Require("peers.transports", Preferences.Order.Contains(TransportType.Tor), "add tor to the transports");
        if (Preferences.Privacy != Privacy.TorOnly) return;
        Require(
            "peers.listen",
            listen.Count == 0,
            "a listener would reveal the node; peers.tor.control gives it an onion service");
        Require("peers.announce", announce.All(TorTransport.IsOnion), "the node may announce only onion addresses");

        void Require(string key, bool holds, string otherwise) =>
            reader.RequireTogether("peers.privacy", key, holds, otherwise);
    }

    private void ValidateListeners(
        SettingsReader reader, IReadOnlyList<Multiaddr> listen, IReadOnlyList<Multiaddr> announce)
    {
        reader.RequireTogether(
            "peers.tls.certificate",
            "peers.tls.key",
            (Tls.Certificate.Length > 0) == (Tls.Key.Length > 0),
            "set both or neither");
        reader.RequireTogether(
            "peers.listen",
            "peers.tls.certificate",
            Tls.Certificate.Length > 0
                || !listen.Any(one => WebSocketTransport.IsSecure(one) || Http3Transport.IsQuic(one)),
            "wss, /tls and HTTP/3 need a certificate and its key");
        reader.RequireTogether(
            "peers.listen",
            Preferences.Privacy == Privacy.Any ? "peers.transports" : "peers.privacy",
            !listen.Contains(WebRtcTransport.OverConnection)
                || (Preferences.Privacy == Privacy.Any && Preferences.Order.Contains(TransportType.WebRtc)),
            "/webrtc needs webrtc among the transports, and the privacy any");
        reader.RequireTogether(
            "peers.listen",
            "peers.announce",
            !listen.Any(Http3Transport.IsBackend) || announce.Any(Http3Transport.IsQuic),
            "peers cannot dial /http; announce the proxy in front of it, such as /dns4/example.org/udp/443/quic-v1/http");
    }
}
