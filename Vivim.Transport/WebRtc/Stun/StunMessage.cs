using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Vivim.Transport.WebRtc.Stun;

/// <summary>The methods of STUN (RFC 8489) and TURN (RFC 8656) that ICE needs.</summary>
internal enum StunMethod
{
    Binding = 1,
    Allocate = 3,
    Refresh = 4,
    Send = 6,
    Data = 7,
    CreatePermission = 8,
}

/// <summary>The part that a message plays in its transaction.</summary>
internal enum StunClass
{
    Request,
    Indication,
    Success,
    Error,
}

/// <summary>The attributes that this program reads or writes.</summary>
internal enum StunAttribute
{
    Username = 0x0006,
    MessageIntegrity = 0x0008,
    ErrorCode = 0x0009,
    Lifetime = 0x000D,
    XorPeerAddress = 0x0012,
    Data = 0x0013,
    Realm = 0x0014,
    Nonce = 0x0015,
    XorRelayedAddress = 0x0016,
    RequestedTransport = 0x0019,
    XorMappedAddress = 0x0020,
    Priority = 0x0024,
    UseCandidate = 0x0025,
    Fingerprint = 0x8028,
    IceControlled = 0x8029,
    IceControlling = 0x802A,
}

/// <summary>The integrity attribute of a received message, with the bytes that it covers.</summary>
internal sealed record StunIntegrity(byte[] Covered, byte[] Mac);

/// <summary>A STUN message. A reader of an attribute returns null if it is absent or malformed.</summary>
/// <param name="id">The transaction id. Only its low 96 bits count.</param>
internal sealed class StunMessage(StunMethod method, StunClass kind, UInt128 id)
{
    public const uint MagicCookie = 0x2112A442;

    private const byte Ip4Family = 1;
    private const byte Ip6Family = 2;

    public StunMethod Method => method;

    public StunClass Class => kind;

    /// <summary>The magic cookie followed by the transaction id, as in the header.</summary>
    public UInt128 Id { get; } = ((UInt128)MagicCookie << 96) | (id << 32 >> 32);

    /// <summary>Without the integrity and the fingerprint, which <see cref="StunCodec"/> handles.</summary>
    public List<(StunAttribute Type, byte[] Value)> Attributes { get; } = [];

    /// <summary>Null unless the message was received with one.</summary>
    public StunIntegrity? Integrity { get; set; }

    /// <summary>The code of an error, such as 401, or 0.</summary>
    public int ErrorCode =>
        Find(StunAttribute.ErrorCode) is [_, _, var hundreds, var rest, ..] ? ((hundreds & 7) * 100) + rest : 0;

    public StunMessage Add(StunAttribute type, byte[] value)
    {
        Attributes.Add((type, value));
        return this;
    }

    public StunMessage Add(StunAttribute type, string text) => Add(type, Encoding.UTF8.GetBytes(text));

    public StunMessage Add(StunAttribute type, uint number)
    {
        var value = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(value, number);
        return Add(type, value);
    }

    public StunMessage Add(StunAttribute type, IPEndPoint address)
    {
        var family = address.Address.AddressFamily == AddressFamily.InterNetwork ? Ip4Family : Ip6Family;
        byte[] value = [0, family, (byte)(address.Port >> 8), (byte)address.Port, .. address.Address.GetAddressBytes()];
        return Add(type, Mask(value));
    }

    public byte[]? Find(StunAttribute type) => Attributes.Find(attribute => attribute.Type == type).Value;

    public string? FindText(StunAttribute type) => Find(type) is { } value ? Encoding.UTF8.GetString(value) : null;

    public uint? FindNumber(StunAttribute type) =>
        Find(type) is { Length: sizeof(uint) } value ? BinaryPrimitives.ReadUInt32BigEndian(value) : null;

    public IPEndPoint? FindAddress(StunAttribute type)
    {
        var masked = Find(type);
        if (masked is not ([_, Ip4Family, ..] and { Length: 8 } or [_, Ip6Family, ..] and { Length: 20 })) return null;
        var value = Mask([.. masked]).AsSpan();
        return new IPEndPoint(new IPAddress(value[4..]), BinaryPrimitives.ReadUInt16BigEndian(value[2..]));
    }

    /// <summary>
    /// Addresses travel XORed with the header, because some NATs rewrite any bytes that look like theirs.
    /// </summary>
    private byte[] Mask(byte[] address)
    {
        Span<byte> mask = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(mask, Id);
        address[2] ^= mask[0];
        address[3] ^= mask[1];
        for (var i = 4; i < address.Length; i++) address[i] ^= mask[i - 4];
        return address;
    }
}
