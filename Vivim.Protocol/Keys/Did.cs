using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using SimpleBase;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Keys;

/// <summary>How a DID is resolved.</summary>
public enum DidMethod : byte
{
    /// <summary><c>did:key</c>: an Ed25519 public key that resolves to itself.</summary>
    Key = 1,

    /// <summary><c>did:vivim</c>: registered on chain; its identifier is the hash of the registration.</summary>
    Vivim = 2,
}

/// <summary>
/// A decentralised identifier, which has exactly one spelling. <c>did:key:z6Mk…</c> is the multibase base58btc of 0xed01 and the key (W3C
/// did:key). <c>did:vivim:b…</c> is the multibase base32 of the registration's 32-byte hash.
/// </summary>
public readonly record struct Did(DidMethod Method, Hash256 Identifier)
{
    /// <summary>The maximum length of a DID's text, in characters.</summary>
    public const int MaxLength = 64;

    /// <summary>Size of the canonical encoding in bytes: the method, then the identifier.</summary>
    public const int Size = 1 + Hash256.Size;

    private const string KeyPrefix = "did:key:z";
    private const string VivimPrefix = "did:vivim:b";
    private const string RegistrationDomain = "vivim/did/v1";

    private static readonly SearchValues<char> SpellingCharacters =
        SearchValues.Create(":0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    private static ReadOnlySpan<byte> Ed25519Multicodec => [0xed, 0x01];

    /// <summary>The did:key of a public key.</summary>
    public static Did OfKey(in PublicKey key) => new(DidMethod.Key, new Hash256(key.Bytes));

    /// <summary>The DID that a registration creates: the hash of the <c>RegisterIdentity</c> message as it was sent.</summary>
    public static Did OfRegistration(ReadOnlySpan<byte> registration) =>
        new(DidMethod.Vivim, Hash256.Of(new CanonicalWriter().Text(RegistrationDomain).Raw(registration).Written));

    /// <summary>The key of a <c>did:key</c>.</summary>
    /// <exception cref="InvalidOperationException">The DID is not a did:key.</exception>
    public PublicKey Key =>
        Method == DidMethod.Key ? new PublicKey(Identifier.Bytes) : throw new InvalidOperationException($"{this} is not a did:key");

    /// <summary>Reads a did:key or a did:vivim. Each has exactly one spelling.</summary>
    /// <exception cref="FormatException">The text is not the canonical spelling of a did:key or did:vivim.</exception>
    public static Did Parse(string text) =>
        TryParse(text, out var did) ? did : throw new FormatException(
            $"'{(text.Length > MaxLength ? text[..MaxLength] + "…" : text)}' is not a did:key (Ed25519) or did:vivim");

    /// <summary>As <see cref="Parse"/>, but returns false instead of throwing.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out Did did)
    {
        did = default;
        if (text is null || text.Length > MaxLength) return false;

        // The base32 and base58 decoders throw on characters outside their tables.
        if (text.AsSpan().ContainsAnyExcept(SpellingCharacters)) return false;
        if (text.StartsWith(KeyPrefix, StringComparison.Ordinal)) return TryDecodeKey(text, out did);
        return text.StartsWith(VivimPrefix, StringComparison.Ordinal) && TryDecodeVivim(text, out did);
    }

    /// <summary>Parses a did:key, and returns its key.</summary>
    public static bool TryParseKey([NotNullWhen(true)] string? text, out PublicKey key)
    {
        var isKey = TryParse(text, out var did) && did.Method == DidMethod.Key;
        key = isKey ? did.Key : default;
        return isKey;
    }

    private static bool TryDecodeKey(string text, out Did did)
    {
        did = default;
        Span<byte> bytes = stackalloc byte[MaxLength];
        if (!Base58.Bitcoin.TryDecode(text.AsSpan(KeyPrefix.Length), bytes, out var written)) return false;
        if (written != Ed25519Multicodec.Length + PublicKey.Size || !bytes.StartsWith(Ed25519Multicodec)) return false;
        did = new Did(DidMethod.Key, new Hash256(bytes[Ed25519Multicodec.Length..written]));
        return did.ToString() == text;
    }

    private static bool TryDecodeVivim(string text, out Did did)
    {
        did = default;
        Span<byte> bytes = stackalloc byte[MaxLength];
        if (!Base32.FileCoin.TryDecode(text.AsSpan(VivimPrefix.Length), bytes, out var written) || written != Hash256.Size) return false;
        did = new Did(DidMethod.Vivim, new Hash256(bytes[..written]));
        Span<char> canonical = stackalloc char[MaxLength];
        return Base32.FileCoin.TryEncode(bytes[..written], canonical, padding: false, out var length)
            && text.AsSpan(VivimPrefix.Length).SequenceEqual(canonical[..length]);
    }

    /// <summary>The canonical spelling, which <see cref="Parse"/> reads.</summary>
    public override string ToString() => Method switch
    {
        DidMethod.Key => KeyPrefix + Base58.Bitcoin.Encode([.. Ed25519Multicodec, .. Identifier.Bytes]),
        DidMethod.Vivim => VivimPrefix + Base32.FileCoin.Encode(Identifier.Bytes, padding: false),
        _ => "did:?",
    };

    /// <summary>Writes 33 bytes: the method and the identifier.</summary>
    public void Encode(CanonicalWriter writer) => writer.U8((byte)Method).Hash(Identifier);

    /// <summary>Reads what <see cref="Encode"/> wrote.</summary>
    /// <exception cref="MalformedException">An unknown method.</exception>
    public static Did Decode(ref CanonicalReader reader)
    {
        var method = (DidMethod)reader.U8();
        if (method is not (DidMethod.Key or DidMethod.Vivim))
            throw new MalformedException($"{(byte)method} at {reader.Position - 1} is not a DID method");
        return new Did(method, reader.Hash());
    }
}
