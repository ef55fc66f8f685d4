using System.Diagnostics.CodeAnalysis;
using SimpleBase;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Peers;

/// <summary>
/// Identifies another node. A cluster member is named by its remoting address.
/// An outsider is named by its libp2p peer id: the multihash of its public key, in base58 (libp2p/specs, peer-ids).
/// </summary>
public readonly record struct PeerId(string Value)
{
    /// <summary>The longest libp2p peer id, in bytes.</summary>
    public const int MaxBytes = 2 + MaxInlinedKeyBytes;

    /// <summary>As a recipient: all members and all outsiders.</summary>
    public static readonly PeerId Everybody = new("*");

    /// <summary>As a recipient: all nodes of other operators.</summary>
    public static readonly PeerId Outsiders = new("*outsiders");

    /// <summary>As a recipient: all other nodes of the local cluster.</summary>
    public static readonly PeerId Members = new("*members");

    private const int MaxInlinedKeyBytes = 42;
    private const int MaxLength = 80;

    /// <summary>Whether this id names a node of the local cluster.</summary>
    public bool IsMember => Value.StartsWith("akka.tcp://", StringComparison.Ordinal);

    /// <summary>Whether this id names a group of nodes.</summary>
    public bool IsGroup => this == Everybody || this == Outsiders || this == Members;

    /// <summary>The protobuf fields of a libp2p key before an Ed25519 key's bytes: its type and length.</summary>
    private static ReadOnlySpan<byte> Ed25519Prefix => [0x08, 0x01, 0x12, PublicKey.Size];

    /// <summary>Version 1 and the codec libp2p-key.</summary>
    private static ReadOnlySpan<byte> CidPrefix => [0x01, 0x72];

    /// <summary>The id of a node with an Ed25519 key. It begins with <c>12D3KooW</c>.</summary>
    public static PeerId Of(in PublicKey key) => OfEncodedKey([.. Ed25519Prefix, .. key.Bytes]);

    /// <summary>The id of a key of any type, given in libp2p's protobuf encoding.</summary>
    public static PeerId OfEncodedKey(ReadOnlySpan<byte> key) => FromBytes(
        (key.Length <= MaxInlinedKeyBytes
            ? new Multihash(Multihash.Identity, key.ToArray())
            : new Multihash(Multihash.Sha256, Hash256.Of(key).Bytes.ToArray())).ToBytes());

    /// <summary>Reads the multihash of a libp2p peer id.</summary>
    /// <exception cref="MalformedException">The bytes are neither a short key nor the SHA-256 of a key.</exception>
    public static PeerId FromBytes(ReadOnlySpan<byte> bytes) =>
        Multihash.FromBytes(bytes) is { Code: Multihash.Identity, Digest.Length: > 0 and <= MaxInlinedKeyBytes }
            or { Code: Multihash.Sha256, Digest.Length: Hash256.Size }
            ? new PeerId(Base58.Bitcoin.Encode(bytes))
            : throw new MalformedException("a peer id is a short public key, or the SHA-256 of a public key");

    /// <summary>Reads a libp2p peer id in base58 (<c>12D3…</c>, <c>Qm…</c>), or as a CID in base32 (<c>bafz…</c>).</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out PeerId peer)
    {
        peer = default;
        // The base32 and base58 decoders throw on characters outside their tables.
        if (text is not { Length: > 1 and <= MaxLength } || !text.All(char.IsAsciiLetterOrDigit)) return false;
        Span<byte> bytes = stackalloc byte[MaxLength];
        try
        {
            if (text[0] != 'b') peer = Base58.Bitcoin.TryDecode(text, bytes, out var length) ? FromBytes(bytes[..length]) : default;
            else if (Base32.FileCoin.TryDecode(text.AsSpan(1), bytes, out var length) && bytes[..length].StartsWith(CidPrefix))
                peer = FromBytes(bytes[CidPrefix.Length..length]);
            return peer != default;
        }
        catch (MalformedException)
        {
            return false;
        }
    }

    /// <summary>The multihash of a libp2p peer id. Members and groups have none.</summary>
    public byte[] ToBytes() => Base58.Bitcoin.Decode(Value);

    /// <inheritdoc/>
    public override string ToString() => Value;
}
