using System.Globalization;
using Vivim.Actors.Peers;
using Vivim.Actors.Settings;
using Vivim.Transport.WebRtc;
using Vivim.Transport.WebRtc.Ice;

namespace Vivim.Transport.DataChannels;

/// <summary>The sections <c>peers.webrtc</c> and <c>ice</c>. hocon/vivim.conf explains each setting.</summary>
/// <param name="TraversesNat">Whether a peer that is connected by a relay may learn this node's address.</param>
internal sealed record WebRtcSettings(WebRtcOptions Options, IceSettings Ice, bool TraversesNat)
{
    private const int FirstUnprivilegedPort = 1_024;

    public static WebRtcSettings Default { get; } = new(new WebRtcOptions(), IceSettings.None, TraversesNat: true);

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static WebRtcSettings From(SettingsReader reader)
    {
        var ice = IceSettings.From(reader);
        var options = new WebRtcOptions
        {
            Ports = ReadPorts(reader),
            MaxAssociations = (int)reader.Number("peers.webrtc.max-associations", 4, 4_096),
            IsRelayOnly = ice.IsRelayOnly,
        };
        return new WebRtcSettings(options, ice, reader.Flag("peers.nat-traversal"));
    }

    /// <summary>The servers that the node can use, with a fresh credential.</summary>
    public IEnumerable<IceServer> ListServers(string user, DateTimeOffset now)
    {
        var credential = Ice.IssueCredential(user, now);
        return Ice.Servers.Where(url => url.IsUdp).Select(url => url.IsTurn
            ? new IceServer(url.Host, url.Port, credential.Username, credential.Password)
            : new IceServer(url.Host, url.Port));
    }

    private static PortRange ReadPorts(SettingsReader reader)
    {
        const string Key = "peers.webrtc.ports";
        var text = reader.Text(Key);
        if (text.Length == 0) return PortRange.Any;
        var ends = text.Split('-')
            .Select(end => ushort.TryParse(end, CultureInfo.InvariantCulture, out var port) ? port : 0);
        return ends.ToList() is [>= FirstUnprivilegedPort and var first, var last] && last - first >= 3
            ? new PortRange(first, last)
            : throw reader.Wrong(Key, text, "a range of at least four ports from 1024 to 65535, such as 50000-50255");
    }
}
