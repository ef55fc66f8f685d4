using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Peers;

/// <summary>
/// A network address that names its protocols, such as <c>/dns4/example.org/tcp/4001/p2p/12D3KooW…</c>
/// (github.com/multiformats/multiaddr). Two addresses are equal if their canonical texts are.
/// </summary>
public sealed record Multiaddr
{
    /// <summary>The longest address, in characters or bytes.</summary>
    public const int MaxLength = 512;

    /// <summary>The protocols that this program knows, from the specification's protocols.csv.</summary>
    private static readonly (string Name, int Code, ValueForm Form)[] Protocols =
    [
        ("ip4", 4, ValueForm.Ip4), ("tcp", 6, ValueForm.Port), ("ip6", 41, ValueForm.Ip6), ("dns", 53, ValueForm.Name),
        ("dns4", 54, ValueForm.Name), ("dns6", 55, ValueForm.Name), ("udp", 273, ValueForm.Port), ("p2p-circuit", 290, ValueForm.None),
        ("p2p", 421, ValueForm.Peer), ("tls", 448, ValueForm.None), ("quic-v1", 461, ValueForm.None), ("ws", 477, ValueForm.None),
        ("wss", 478, ValueForm.None), ("onion3", 445, ValueForm.Onion), ("sni", 449, ValueForm.Name), ("http", 480, ValueForm.None),
        ("webrtc", 281, ValueForm.None),
    ];

    private readonly string text;

    private Multiaddr(string text) => this.text = text;

    private enum ValueForm
    {
        None,
        Ip4,
        Ip6,
        Port,
        Name,
        Peer,
        Onion,
    }

    /// <summary>The protocols from the outermost on, each with its value. A protocol without a value has an empty one.</summary>
    public IReadOnlyList<(string Protocol, string Value)> Parts => Split(text);

    /// <summary>The peer that a final <c>/p2p/</c> names, or null.</summary>
    public PeerId? Peer => Parts[^1] is ("p2p", var id) ? new PeerId(id) : null;

    /// <summary>The address of a TCP port.</summary>
    public static Multiaddr OfTcp(IPAddress address, int port) => address.IsIPv4MappedToIPv6
        ? OfTcp(address.MapToIPv4(), port)
        : Parse($"/{(address.AddressFamily == AddressFamily.InterNetwork ? "ip4" : "ip6")}/{new IPAddress(address.GetAddressBytes())}"
            + $"/tcp/{port}");

    /// <summary>Reads the text form.</summary>
    /// <exception cref="FormatException">The message names the part that is wrong.</exception>
    public static Multiaddr Parse(string text)
    {
        try
        {
            if (text.Length > MaxLength) throw new MalformedException($"it has more than {MaxLength} characters");
            return FromBytes(Encode(text));
        }
        catch (MalformedException e)
        {
            throw new FormatException(
                $"'{PrintableText.Of(text, MaxLength)}' is not a multiaddr such as /ip4/192.0.2.1/tcp/4001: {e.Message}", e);
        }
    }

    /// <summary>Reads the binary form. Returns false also for a protocol that this program does not know.</summary>
    public static bool TryFromBytes(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out Multiaddr? address)
    {
        try
        {
            address = FromBytes(bytes);
        }
        catch (MalformedException)
        {
            address = null;
        }

        return address is not null;
    }

    /// <summary>This address, ending in <c>/p2p/</c> and the peer's id.</summary>
    public Multiaddr WithPeer(PeerId peer) => Parse($"{WithoutPeer()}/p2p/{peer}");

    /// <summary>This address without a final <c>/p2p/</c>, unless it consists of nothing else.</summary>
    public Multiaddr WithoutPeer() =>
        Parts is [_, .., ("p2p", _)] ? new Multiaddr(text[..text.LastIndexOf("/p2p/", StringComparison.Ordinal)]) : this;

    /// <summary>The binary form.</summary>
    public byte[] ToBytes() => Encode(text);

    /// <summary>The canonical text form.</summary>
    public override string ToString() => text;

    private static Multiaddr FromBytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length is 0 or > MaxLength) throw new MalformedException($"a multiaddr has 1 to {MaxLength} bytes");
        var words = new List<string>();
        var reader = new CanonicalReader(bytes);
        while (reader.Remaining > 0)
        {
            var code = Varint.Read(ref reader);
            var (name, _, form) = Array.Find(Protocols, protocol => protocol.Code == code);
            words.Add(name ?? throw new MalformedException($"the protocol {code} is unknown"));
            if (form != ValueForm.None) words.Add(ReadValue(form, ref reader));
        }

        return $"/{string.Join('/', words)}" is { Length: <= MaxLength } text
            ? new Multiaddr(text)
            : throw new MalformedException($"it has more than {MaxLength} characters");
    }

    private static string ReadValue(ValueForm form, ref CanonicalReader reader) => form switch
    {
        ValueForm.Ip4 => new IPAddress(reader.Raw(4)).ToString(),
        ValueForm.Ip6 => new IPAddress(reader.Raw(16)).ToString(),
        ValueForm.Port => $"{reader.U16()}",
        ValueForm.Peer => PeerId.FromBytes(reader.Raw(Varint.Read(ref reader))).Value,
        ValueForm.Onion => OnionAddress.Read(ref reader),
        _ => HostName(System.Text.Encoding.UTF8.GetString(reader.Raw(Varint.Read(ref reader)))),
    };

    private static string HostName(string name) =>
        name.Length is > 0 and <= 253 && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.' or '_')
            ? name
            : throw new MalformedException("a host name has 1 to 253 ASCII letters, digits, '-', '.' or '_'");

    private static List<(string Protocol, string Value)> Split(string text)
    {
        var words = new Queue<string>(text.Split('/'));
        if (words.Dequeue().Length > 0 || words.Count == 0) throw new MalformedException("it does not begin with '/'");
        var parts = new List<(string, string)>();
        while (words.TryDequeue(out var name))
        {
            if (ProtocolOf(name).Form == ValueForm.None) parts.Add((name, ""));
            else parts.Add((name, words.TryDequeue(out var value) ? value : throw new MalformedException($"/{name} lacks its value")));
        }

        return parts;
    }

    private static (string Name, int Code, ValueForm Form) ProtocolOf(string name) =>
        Array.Find(Protocols, protocol => protocol.Name == name) is { Name: not null } known
            ? known
            : throw new MalformedException($"the protocol '{PrintableText.Of(name)}' is unknown");

    private static byte[] Encode(string text)
    {
        var writer = new CanonicalWriter();
        foreach (var (name, value) in Split(text))
        {
            var (_, code, form) = ProtocolOf(name);
            writer.Raw(Varint.Of(code))
                .Raw(EncodeValue(form, value) ?? throw new MalformedException($"'{PrintableText.Of(value)}' is no value of /{name}"));
        }

        return writer.ToArray();
    }

    private static byte[]? EncodeValue(ValueForm form, string value) => form switch
    {
        ValueForm.None => [],
        // IPAddress also reads "1" and "0x7f.1" as IPv4 addresses.
        ValueForm.Ip4 when IPAddress.TryParse(value, out var ip) && ip.AddressFamily == AddressFamily.InterNetwork && $"{ip}" == value =>
            ip.GetAddressBytes(),
        ValueForm.Ip6 when IPAddress.TryParse(value, out var ip) && ip.AddressFamily == AddressFamily.InterNetworkV6
            && !value.AsSpan().ContainsAny('%', '[') => ip.GetAddressBytes(),
        ValueForm.Port when ushort.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var port) =>
            new CanonicalWriter().U16(port).ToArray(),
        ValueForm.Name => Varint.Prefixed(System.Text.Encoding.UTF8.GetBytes(HostName(value))),
        ValueForm.Peer when PeerId.TryParse(value, out var peer) => Varint.Prefixed(peer.ToBytes()),
        ValueForm.Onion => OnionAddress.Encode(value),
        _ => null,
    };
}
