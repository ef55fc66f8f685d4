using System.Security.Cryptography;
using SimpleBase;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Peers;

/// <summary>
/// The key of a node's onion service. It is derived from the peer key, so it lasts as long as the peer id does, and its
/// address is known before Tor runs. Tor learns nothing of the peer key from it.
/// </summary>
public sealed class OnionKey
{
    /// <summary>The port of every node's onion service. It exists only inside Tor, so it never collides.</summary>
    public const int Port = 4001;

    private const byte Version = 3;

    private readonly byte[] seed;

    /// <summary>Derives the onion key of a node.</summary>
    /// <exception cref="PlatformNotSupportedException">The system has no SHA-3, which an onion address needs.</exception>
    public OnionKey(SigningKey peerKey)
    {
        ArgumentNullException.ThrowIfNull(peerKey);
        if (!SHA3_256.IsSupported)
        {
            throw new PlatformNotSupportedException("an onion address needs SHA-3, which this system lacks");
        }

        seed = peerKey.DeriveSeed("vivim/onion-key/1"u8.ToArray());
        using var key = new SigningKey(seed);
        // Tor's rend-spec, "Encoding onion addresses".
        var checksum = SHA3_256.HashData([.. ".onion checksum"u8, .. key.PublicKey.Bytes, Version]);
        ServiceId = Base32.FileCoin.Encode([.. key.PublicKey.Bytes, checksum[0], checksum[1], Version], padding: false);
    }

    /// <summary>The service's name, without <c>.onion</c>.</summary>
    public string ServiceId { get; }

    /// <summary>The address at which peers dial the service.</summary>
    public Multiaddr Address => Multiaddr.Parse($"/onion3/{ServiceId}:{Port}");

    /// <summary>Returns the secret as Tor takes it: the clamped scalar and the prefix of RFC 8032 §5.1.5.</summary>
    public byte[] ExportExpanded()
    {
        var expanded = SHA512.HashData(seed);
        expanded[0] &= 0b1111_1000;
        expanded[31] &= 0b0111_1111;
        expanded[31] |= 0b0100_0000;
        return expanded;
    }
}
