using System.Security.Cryptography;
using NSec.Cryptography;
using Vivim.Protocol.Encoding;

namespace Vivim.Transport.Noise;

/// <summary>
/// The handshake Noise_XX_25519_ChaChaPoly_SHA256 (The Noise Protocol Framework, revision 34, §5 and §7.5).
/// The initiator writes the first and the third message. A deterministic core.
/// </summary>
internal sealed class NoiseCore : IDisposable
{
    private const int KeyBytes = 32;

    /// <summary>§7.5: <c>-> e</c>, <c>&lt;- e, ee, s, es</c>, <c>-> s, se</c>.</summary>
    private static readonly Token[][] Pattern = [[Token.E], [Token.E, Token.Ee, Token.S, Token.Es], [Token.S, Token.Se]];

    private readonly bool isInitiator;
    private readonly Key staticKey;
    private readonly Key ephemeralKey;
    private byte[] remoteEphemeral = [];
    private byte[] chainingKey;
    private CipherState? cipher;
    private int messages;

    /// <param name="staticKey">An X25519 key. The caller disposes of both keys.</param>
    /// <param name="ephemeralKey">An X25519 key that no other handshake uses.</param>
    public NoiseCore(bool isInitiator, ReadOnlySpan<byte> prologue, Key staticKey, Key ephemeralKey)
    {
        (this.isInitiator, this.staticKey, this.ephemeralKey) = (isInitiator, staticKey, ephemeralKey);
        // §5.2: a name of exactly 32 bytes is not hashed.
        chainingKey = Hash = "Noise_XX_25519_ChaChaPoly_SHA256"u8.ToArray();
        MixHash(prologue);
    }

    private enum Token
    {
        E,
        S,
        Ee,
        Es,
        Se,
    }

    /// <summary>The hash of the handshake so far.</summary>
    public byte[] Hash { get; private set; }

    /// <summary>The other side's static key, once its message has been read.</summary>
    public byte[] RemoteStatic { get; private set; } = [];

    public static byte[] PublicOf(Key key) => key.PublicKey.Export(KeyBlobFormat.RawPublicKey);

    /// <summary>Writes the next message (§5.3, WriteMessage).</summary>
    public byte[] Write(ReadOnlySpan<byte> payload)
    {
        var message = new CanonicalWriter();
        foreach (var token in Pattern[messages++])
        {
            if (token == Token.E) message.Raw(MixHash(PublicOf(ephemeralKey)));
            else if (token == Token.S) message.Raw(EncryptAndHash(PublicOf(staticKey)));
            else MixKey(token);
        }

        return message.Raw(EncryptAndHash(payload)).ToArray();
    }

    /// <summary>Reads the next message (§5.3, ReadMessage).</summary>
    /// <returns>Its payload.</returns>
    /// <exception cref="MalformedException">The message is cut off, has a weak key, or cannot be decrypted.</exception>
    public byte[] Read(ReadOnlySpan<byte> message)
    {
        var reader = new CanonicalReader(message);
        foreach (var token in Pattern[messages++])
        {
            if (token == Token.E) remoteEphemeral = MixHash(reader.Raw(KeyBytes)).ToArray();
            else if (token == Token.S) RemoteStatic = DecryptAndHash(reader.Raw(KeyBytes + CipherState.TagBytes));
            else MixKey(token);
        }

        return DecryptAndHash(reader.Raw(reader.Remaining));
    }

    /// <summary>The ciphers for all that follows the third message (§5.2, Split).</summary>
    public (CipherState Sending, CipherState Receiving) Split()
    {
        var keys = Derive([]);
        var (first, second) = (new CipherState(keys.AsSpan(..KeyBytes)), new CipherState(keys.AsSpan(KeyBytes..)));
        return isInitiator ? (first, second) : (second, first);
    }

    public void Dispose() => cipher?.Dispose();

    private static byte[] Agree(Key own, byte[] remote)
    {
        var (x25519, export) = (KeyAgreementAlgorithm.X25519, KeyExportPolicies.AllowPlaintextExport);
        using var secret = NSec.Cryptography.PublicKey.TryImport(x25519, remote, KeyBlobFormat.RawPublicKey, out var key) && key is not null
            ? x25519.Agree(own, key, new SharedSecretCreationParameters { ExportPolicy = export })
            : null;
        return secret?.Export(SharedSecretBlobFormat.RawSharedSecret) ?? throw new MalformedException("an X25519 key has small order");
    }

    private ReadOnlySpan<byte> MixHash(ReadOnlySpan<byte> data)
    {
        Hash = SHA256.HashData([.. Hash, .. data]);
        return data;
    }

    /// <summary>A token's first letter names the initiator's key, and its second letter the responder's.</summary>
    private void MixKey(Token token)
    {
        var keys = Derive(
            token == Token.Ee ? Agree(ephemeralKey, remoteEphemeral)
            : token == Token.Es == isInitiator ? Agree(ephemeralKey, RemoteStatic)
            : Agree(staticKey, remoteEphemeral));
        cipher?.Dispose();
        (chainingKey, cipher) = (keys[..KeyBytes], new CipherState(keys.AsSpan(KeyBytes..)));
    }

    /// <summary>§4.3, with two outputs.</summary>
    private byte[] Derive(byte[] input) =>
        HKDF.Expand(HashAlgorithmName.SHA256, HMACSHA256.HashData(chainingKey, input), 2 * KeyBytes);

    private ReadOnlySpan<byte> EncryptAndHash(ReadOnlySpan<byte> plaintext)
    {
        if (cipher is null) return MixHash(plaintext);
        var ciphertext = new byte[plaintext.Length + CipherState.TagBytes];
        cipher.Encrypt(plaintext, ciphertext, Hash);
        return MixHash(ciphertext);
    }

    private byte[] DecryptAndHash(ReadOnlySpan<byte> ciphertext)
    {
        var text = ciphertext.ToArray();
        var length = cipher?.Decrypt(text, Hash) ?? text.Length;
        MixHash(ciphertext);
        return text[..length];
    }
}
