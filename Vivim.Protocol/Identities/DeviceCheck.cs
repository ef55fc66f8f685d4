using System.Globalization;
using System.Numerics;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Identities;

/// <summary>The digits that both devices show of a request, so that a swapped one is noticed (docs/spec/keys.md).</summary>
public static class DeviceCheck
{
    private const int Digits = 25;
    private const int GroupSize = 5;

    /// <summary>Derives the check of a device's key for a did:vivim, in groups of five digits.</summary>
    public static string Derive(in Did identity, in PublicKey key)
    {
        var input = new CanonicalWriter().Text("vivim/device-check/v1").Hash(identity.Identifier).Raw(key.Bytes);
        var hash = Hash256.Of(input.ToArray());
        var number = new BigInteger(hash.Bytes, isUnsigned: true, isBigEndian: true) % BigInteger.Pow(10, Digits);
        var digits = number.ToString(CultureInfo.InvariantCulture).PadLeft(Digits, '0');
        return string.Join(' ', digits.Chunk(GroupSize).Select(group => new string(group)));
    }
}
