using System.Buffers.Binary;
using System.IO.Hashing;
using System.Security.Cryptography;
using Vivim.Protocol.Encoding;

namespace Vivim.Transport.WebRtc.Stun;

/// <summary>The wire format of STUN (RFC 8489, sections 5 and 14).</summary>
internal static class StunCodec
{
    private const int HeaderBytes = 20;
    private const int AttributeHeaderBytes = 4;
    private const int IntegrityBytes = AttributeHeaderBytes + HMACSHA1.HashSizeInBytes;
    private const int FingerprintBytes = AttributeHeaderBytes + sizeof(uint);
    private const uint FingerprintMask = 0x5354554E;

    /// <summary>Tells STUN from DTLS on one port, by the first byte (RFC 7983).</summary>
    public static bool IsStun(ReadOnlySpan<byte> datagram) => datagram is [< 4, ..];

    /// <param name="key">Signs the message, and adds the fingerprint that ICE requires. Null for neither.</param>
    public static byte[] Encode(StunMessage message, byte[]? key = null)
    {
        var length = HeaderBytes + message.Attributes.Sum(one => AttributeHeaderBytes + Pad(one.Value.Length));
        var bytes = new byte[length + (key is null ? 0 : IntegrityBytes + FingerprintBytes)];
        BinaryPrimitives.WriteUInt16BigEndian(bytes, PackType(message.Method, message.Class));
        BinaryPrimitives.WriteUInt128BigEndian(bytes.AsSpan(4), message.Id);
        var offset = HeaderBytes;
        foreach (var (type, value) in message.Attributes) offset = WriteAttribute(bytes, offset, type, value);
        if (key is null)
        {
            SetLength(bytes, offset);
            return bytes;
        }

        // Each of the two covers a header whose length ends with that attribute.
        SetLength(bytes, offset + IntegrityBytes);
        offset = WriteAttribute(bytes, offset, StunAttribute.MessageIntegrity, Sign(key, bytes.AsSpan(0, offset)));
        SetLength(bytes, bytes.Length);
        Span<byte> fingerprint = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(fingerprint, ComputeFingerprint(bytes.AsSpan(0, offset)));
        WriteAttribute(bytes, offset, StunAttribute.Fingerprint, fingerprint);
        return bytes;
    }

    /// <exception cref="MalformedException">The bytes are no STUN message, or its fingerprint is wrong.</exception>
    public static StunMessage Decode(ReadOnlySpan<byte> bytes)
    {
        var message = DecodeHeader(bytes);
        for (var offset = HeaderBytes; offset < bytes.Length;)
        {
            var type = (StunAttribute)BinaryPrimitives.ReadUInt16BigEndian(bytes[offset..]);
            var length = BinaryPrimitives.ReadUInt16BigEndian(bytes[(offset + 2)..]);
            var rest = bytes[(offset + AttributeHeaderBytes)..];
            if (length > rest.Length) throw new MalformedException("a STUN attribute runs past its message");

            if (type == StunAttribute.Fingerprint)
            {
                CheckFingerprint(bytes[..offset], rest);
            }
            else if (message.Integrity is null)
            {
                // Whatever follows the integrity is not signed, so it is ignored.
                if (type == StunAttribute.MessageIntegrity)
                {
                    message.Integrity = ReadIntegrity(bytes[..offset], rest[..length]);
                }
                else
                {
                    message.Add(type, rest[..length].ToArray());
                }
            }

            offset += AttributeHeaderBytes + Pad(length);
        }

        return message;
    }

    /// <summary>Whether a received message was signed with a key.</summary>
    public static bool IsSignedWith(this StunMessage message, byte[] key) => message.Integrity is { } integrity
        && CryptographicOperations.FixedTimeEquals(Sign(key, integrity.Covered), integrity.Mac);

    private static StunMessage DecodeHeader(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderBytes || BinaryPrimitives.ReadUInt32BigEndian(bytes[4..]) != StunMessage.MagicCookie)
        {
            throw new MalformedException("the datagram has no STUN header");
        }

        if (bytes.Length % 4 != 0 || BinaryPrimitives.ReadUInt16BigEndian(bytes[2..]) != bytes.Length - HeaderBytes)
        {
            throw new MalformedException("a STUN message has another length than its datagram");
        }

        var type = BinaryPrimitives.ReadUInt16BigEndian(bytes);
        var method = (type & 0x000F) | ((type & 0x00E0) >> 1) | ((type & 0xFE00) >> 2);
        var kind = ((type >> 4) & 1) | ((type >> 7) & 2);
        return new StunMessage((StunMethod)method, (StunClass)kind, BinaryPrimitives.ReadUInt128BigEndian(bytes[4..]));
    }

    /// <summary>The two bits of the class lie between those of the method.</summary>
    private static ushort PackType(StunMethod method, StunClass kind)
    {
        var number = (int)method;
        var spread = (number & 0x000F) | ((number & 0x0070) << 1) | ((number & 0x3F80) << 2);
        return (ushort)(spread | (((int)kind & 1) << 4) | (((int)kind & 2) << 7));
    }

    private static StunIntegrity ReadIntegrity(ReadOnlySpan<byte> before, ReadOnlySpan<byte> mac)
    {
        var covered = before.ToArray();
        SetLength(covered, before.Length + IntegrityBytes);
        return new StunIntegrity(covered, mac.ToArray());
    }

    private static void CheckFingerprint(ReadOnlySpan<byte> before, ReadOnlySpan<byte> rest)
    {
        if (rest.Length != sizeof(uint) || BinaryPrimitives.ReadUInt32BigEndian(rest) != ComputeFingerprint(before))
        {
            throw new MalformedException("a STUN message has a wrong fingerprint");
        }
    }

    /// <returns>The offset of the next attribute.</returns>
    private static int WriteAttribute(Span<byte> bytes, int offset, StunAttribute type, ReadOnlySpan<byte> value)
    {
        BinaryPrimitives.WriteUInt16BigEndian(bytes[offset..], (ushort)type);
        BinaryPrimitives.WriteUInt16BigEndian(bytes[(offset + 2)..], (ushort)value.Length);
        value.CopyTo(bytes[(offset + AttributeHeaderBytes)..]);
        return offset + AttributeHeaderBytes + Pad(value.Length);
    }

    private static void SetLength(Span<byte> bytes, int end) =>
        BinaryPrimitives.WriteUInt16BigEndian(bytes[2..], (ushort)(end - HeaderBytes));

    private static int Pad(int length) => (length + 3) & ~3;

#pragma warning disable CA5350 // ICE and TURN prescribe it, and collisions of SHA-1 do not weaken an HMAC.
    private static byte[] Sign(byte[] key, ReadOnlySpan<byte> covered) => HMACSHA1.HashData(key, covered);
#pragma warning restore CA5350

    private static uint ComputeFingerprint(ReadOnlySpan<byte> bytes) =>
        Crc32.HashToUInt32(bytes) ^ FingerprintMask;
}
