using System.Text;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Discovery.Mdns;

/// <summary>What a packet says about libp2p's service.</summary>
/// <param name="IsQuery">Whether it asks for all peers.</param>
/// <param name="Addresses">Those in its answers, each ending in a peer id.</param>
internal sealed record MdnsPacket(bool IsQuery, IReadOnlyList<Multiaddr> Addresses);

/// <summary>The few DNS messages (RFC 1035, RFC 6762) of libp2p's mDNS (libp2p/specs, discovery/mdns.md).</summary>
internal static class MdnsCodec
{
    /// <summary>The largest packet (RFC 6762 §17).</summary>
    public const int MaxBytes = 9_000;

    private const string Service = "_p2p._udp.local";
    private const string AddressPrefix = "dnsaddr=";
    private const ushort ResponseFlag = 0x8000;
    private const ushort AuthoritativeFlag = 0x0400;
    private const ushort PointerType = 12;
    private const ushort TextType = 16;
    private const ushort InternetClass = 1;
    private const uint TimeToLive = 120;
    private const int MaxAddresses = 8;
    private const int MaxNameSteps = 128;

    public static byte[] EncodeQuery() =>
        WriteHeader(flags: 0, questions: 1, answers: 0, additionals: 0)
            .Raw(EncodeName(Service)).U16(PointerType).U16(InternetClass)
            .ToArray();

    /// <param name="instance">A random label that names this node.</param>
    /// <param name="addresses">Each ends in this node's id.</param>
    public static byte[] EncodeAnswer(string instance, IEnumerable<Multiaddr> addresses)
    {
        var name = $"{instance}.{Service}";
        var texts = addresses.Select(address => $"{AddressPrefix}{address}").Where(text => text.Length <= byte.MaxValue)
            .Take(MaxAddresses).ToList();
        var writer = WriteHeader(ResponseFlag | AuthoritativeFlag, questions: 0, answers: 1, (ushort)texts.Count);
        WriteRecord(writer, Service, PointerType, EncodeName(name));
        foreach (var text in texts) WriteRecord(writer, name, TextType, EncodeText(text));
        return writer.ToArray();
    }

    /// <summary>Skips the records of other services, and addresses that this program does not know.</summary>
    /// <exception cref="MalformedException">The bytes are no DNS message.</exception>
    public static MdnsPacket Decode(ReadOnlySpan<byte> packet)
    {
        var reader = new CanonicalReader(packet);
        reader.U16();
        var isResponse = (reader.U16() & ResponseFlag) != 0;
        int questions = reader.U16();
        var records = reader.U16() + reader.U16() + reader.U16();
        var isQuery = false;
        for (var i = 0; i < questions; i++)
        {
            var isService = ReadName(packet, ref reader).Equals(Service, StringComparison.OrdinalIgnoreCase);
            isQuery |= reader.U16() == PointerType && isService && !isResponse;
            reader.U16();
        }

        var addresses = new List<Multiaddr>();
        for (var i = 0; i < records && isResponse; i++)
        {
            var isInstance = ReadName(packet, ref reader).EndsWith($".{Service}", StringComparison.OrdinalIgnoreCase);
            var type = reader.U16();
            reader.Raw(sizeof(ushort) + sizeof(uint));
            var data = reader.Raw(reader.U16());
            if (isInstance && type == TextType) ReadAddresses(data, addresses);
        }

        return new MdnsPacket(isQuery, addresses);
    }

    private static CanonicalWriter WriteHeader(ushort flags, ushort questions, ushort answers, ushort additionals) =>
        new CanonicalWriter().U16(0).U16(flags).U16(questions).U16(answers).U16(0).U16(additionals);

    private static void WriteRecord(CanonicalWriter writer, string name, ushort type, byte[] data) =>
        writer.Raw(EncodeName(name)).U16(type).U16(InternetClass).U32(TimeToLive).U16((ushort)data.Length).Raw(data);

    private static byte[] EncodeName(string name) => [.. name.Split('.').SelectMany(EncodeText), 0];

    private static byte[] EncodeText(string text) => [(byte)text.Length, .. Encoding.ASCII.GetBytes(text)];

    /// <summary>A name may go on at an earlier place in the packet, and a hostile one may go round in a circle.</summary>
    private static string ReadName(ReadOnlySpan<byte> packet, ref CanonicalReader reader)
    {
        var labels = new List<string>();
        var at = reader;
        var hasJumped = false;
        for (var step = 0; step < MaxNameSteps; step++)
        {
            var length = at.U8();
            var target = length >= 0xC0 ? ((length & 0x3F) << 8) | at.U8() : -1;
            if (length is > 0 and < 0xC0) labels.Add(Encoding.ASCII.GetString(at.Raw(length)));
            if (!hasJumped) reader = at;
            if (length == 0) return string.Join('.', labels);
            if (target < 0) continue;
            hasJumped = true;
            at = new CanonicalReader(packet);
            at.Raw(target);
        }

        throw new MalformedException("a name has no end");
    }

    private static void ReadAddresses(ReadOnlySpan<byte> data, List<Multiaddr> addresses)
    {
        var reader = new CanonicalReader(data);
        while (reader.Remaining > 0 && addresses.Count < 4 * MaxAddresses)
        {
            var text = Encoding.ASCII.GetString(reader.Raw(reader.U8()));
            if (!text.StartsWith($"{AddressPrefix}/ip4/", StringComparison.Ordinal)) continue;
            try
            {
                addresses.Add(PeerFile.ParseLine(text[AddressPrefix.Length..]));
            }
            catch (FormatException)
            {
                // Another implementation's transport.
            }
        }
    }
}
