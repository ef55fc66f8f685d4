using System.Globalization;
using System.Text.RegularExpressions;

namespace Vivim.Actors.Peers;

/// <summary>The URL of a STUN or TURN server, as browsers take it (RFC 7064 and RFC 7065).</summary>
/// <param name="Scheme"><c>stun</c>, <c>turn</c> or <c>turns</c>.</param>
/// <param name="Host">A name or an IP address, without brackets.</param>
/// <param name="IsUdp">Whether the server is reached over UDP, which is all that the node itself speaks.</param>
public sealed partial record IceUrl(string Scheme, string Host, int Port, bool IsUdp)
{
    private const int PlainPort = 3_478;
    private const int TlsPort = 5_349;

    /// <summary>Whether the server relays, and so needs a credential.</summary>
    public bool IsTurn => Scheme != "stun";

    [GeneratedRegex(
        @"\A(?<scheme>stun|turns?):(//)?(\[(?<host>[0-9a-f:.]+)\]|(?<host>[a-z0-9._-]+))"
        + @"(:(?<port>[0-9]{1,5}))?(\?transport=(?<transport>udp|tcp))?\z",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex Syntax { get; }

    /// <summary>Returns null if the text is no such URL. It forgives the slashes that browsers refuse.</summary>
    public static IceUrl? Parse(string text)
    {
        var match = Syntax.Match(text.ToLowerInvariant());
        var scheme = match.Groups["scheme"].Value;
        var host = match.Groups["host"].Value;
        var transport = match.Groups["transport"].Value;
        if (!match.Success || Uri.CheckHostName(host) == UriHostNameType.Unknown) return null;
        if ((scheme, transport) is ("stun", not "") or ("turns", "udp")) return null;

        var port = scheme == "turns" ? TlsPort : PlainPort;
        if (match.Groups["port"] is { Success: true } given)
        {
            port = int.Parse(given.Value, CultureInfo.InvariantCulture);
        }

        var isUdp = scheme != "turns" && transport != "tcp";
        return port is > 0 and <= ushort.MaxValue ? new IceUrl(scheme, host, port, isUdp) : null;
    }

    /// <summary>The URL with its port.</summary>
    public override string ToString()
    {
        var host = Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host;
        return $"{Scheme}:{host}:{Port}{(Scheme == "turn" && !IsUdp ? "?transport=tcp" : "")}";
    }
}
