using System.Text;
using Vivim.Protocol.Encoding;
using Vivim.Transport.Connections;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Tor;

/// <summary>
/// The client's side of SOCKS5 (RFC 1928, RFC 1929). The host always goes as a name, so Tor resolves it.
/// </summary>
internal static class Socks5
{
    private const byte Version = 5;
    private const byte NoAuthentication = 0;
    private const byte UserAndPassword = 2;
    private const byte LoginVersion = 1;
    private const byte ConnectCommand = 1;
    private const byte Ip4Type = 1;
    private const byte NameType = 3;
    private const byte Ip6Type = 4;

    /// <summary>
    /// Agrees on a method, and logs in. Tor accepts any login, and never lets two logins share a circuit.
    /// </summary>
    /// <exception cref="AttemptException">The other end is no SOCKS5 proxy.</exception>
    public static async Task Greet(Stream proxy, string isolation, CancellationToken cancellation)
    {
        await proxy.WriteAsync((byte[])[Version, 2, NoAuthentication, UserAndPassword], cancellation);
        var choice = await Read(proxy, 2, cancellation);
        if (choice is [Version, NoAuthentication]) return;
        if (choice is not [Version, UserAndPassword]) throw NoSocks();
        await proxy.WriteAsync((byte[])[LoginVersion, .. Prefix("vivim"), .. Prefix(isolation)], cancellation);
        if (await Read(proxy, 2, cancellation) is not [_, 0]) throw NoSocks();
    }

    /// <summary>Returns when the stream leads to the host.</summary>
    /// <exception cref="AttemptException">The proxy has not reached the host.</exception>
    public static async Task Connect(Stream proxy, string host, int port, CancellationToken cancellation)
    {
        var request = new CanonicalWriter().Raw([Version, ConnectCommand, 0, NameType]).Raw(Prefix(host))
            .U16((ushort)port);
        await proxy.WriteAsync(request.ToArray(), cancellation);
        if (await Read(proxy, 4, cancellation) is not [Version, var reply, _, var addressType]) throw NoSocks();
        if (reply != 0) throw Explain(reply, isOnion: host.EndsWith(".onion", StringComparison.Ordinal));
        var addressBytes = addressType switch
        {
            Ip4Type => 4,
            Ip6Type => 16,
            NameType => (await Read(proxy, 1, cancellation))[0],
            _ => throw NoSocks(),
        };
        await Read(proxy, addressBytes + sizeof(ushort), cancellation);
    }

    private static byte[] Prefix(string text) => [checked((byte)text.Length), .. Encoding.ASCII.GetBytes(text)];

    private static async Task<byte[]> Read(Stream proxy, int length, CancellationToken cancellation)
    {
        try
        {
            return await proxy.ReadBody(length, cancellation);
        }
        catch (IOException)
        {
            throw new AttemptException(DialCause.Proxy, "the Tor daemon has hung up (peers.tor.socks)");
        }
    }

    private static AttemptException NoSocks() =>
        new(DialCause.Proxy, "what answers at peers.tor.socks is no SOCKS5 proxy");

    /// <summary>The codes from 0xF0 come only from a SocksPort with ExtendedErrors.</summary>
    private static AttemptException Explain(byte reply, bool isOnion) => reply switch
    {
        2 => new(DialCause.Unreachable, "unreachable: no exit of Tor allows that port"),
        4 or 0xF0 when isOnion =>
            new(DialCause.Unreachable, "unreachable: the onion service is offline, or not published yet"),
        4 => new(DialCause.Unreachable, "unreachable: Tor's exit cannot resolve or reach the host"),
        5 => new(DialCause.Refused, "connection refused, through Tor"),
        6 or 0xF7 => new(DialCause.Timeout, "timeout: Tor has built no circuit in time"),
        1 or 0xF6 when isOnion =>
            new(DialCause.Unreachable, "unreachable: Tor has failed, or the onion address is mistyped"),
        _ => new(DialCause.Unreachable, $"unreachable: Tor answers with the SOCKS code {reply}"),
    };
}
