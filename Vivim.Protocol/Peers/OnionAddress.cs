using System.Globalization;
using SimpleBase;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Peers;

/// <summary>The value of <c>/onion3</c> in a multiaddr: 56 letters of base32, a colon and a port.</summary>
internal static class OnionAddress
{
    private const int NameBytes = 35;
    private const int NameLength = 56;

    /// <exception cref="MalformedException">The bytes end early, or name port 0.</exception>
    public static string Read(ref CanonicalReader reader)
    {
        var name = Base32.FileCoin.Encode(reader.Raw(NameBytes), padding: false);
        var port = reader.U16();
        return port > 0 ? $"{name}:{port}" : throw new MalformedException("an onion service has no port 0");
    }

    /// <summary>Also reads a name that ends in <c>.onion</c>, as Tor prints it.</summary>
    /// <returns>Null if the text is no such value.</returns>
    public static byte[]? Encode(string value)
    {
        if (value.ToLowerInvariant().Split(':') is not [var host, var digits]) return null;
        var name = host.EndsWith(".onion", StringComparison.Ordinal) ? host[..^".onion".Length] : host;
        if (name.Length != NameLength || !name.All(letter => letter is (>= 'a' and <= 'z') or (>= '2' and <= '7')))
        {
            return null;
        }

        return ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0
            ? new CanonicalWriter().Raw(Base32.FileCoin.Decode(name)).U16(port).ToArray()
            : null;
    }
}
