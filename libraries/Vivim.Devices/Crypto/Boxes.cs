using Google.Protobuf;
using Vivim.Mls;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Crypto;

/// <summary>An X25519 key pair that opens sealed boxes.</summary>
internal sealed record OpeningKey(byte[] PublicKey, byte[] PrivateKey);

/// <summary>Encrypts what does not go through MLS. A box opens only in an entry of its circle and its sender.</summary>
internal static class Boxes
{
    private const string Domain = "vivim/box/v1";

    /// <summary>Encrypts once, and seals the key to each X25519 key. It skips keys of small order.</summary>
    public static SealedBox Seal(string circle, string sender, ReadOnlySpan<byte> plaintext, IEnumerable<byte[]> recipients) =>
        Seal(BuildContext(circle, sender), plaintext, recipients);

    /// <summary>Seals a box that belongs to no circle. It opens only with the same context.</summary>
    public static SealedBox Seal(byte[] context, ReadOnlySpan<byte> plaintext, IEnumerable<byte[]> recipients)
    {
        var key = Aead.GenerateKey();
        var box = new SealedBox { Ciphertext = Aead.Encrypt(key.Span, plaintext, context) };
        foreach (var recipient in recipients)
        {
            try
            {
                var (kemOutput, ciphertext) = Hpke.Seal(recipient, context, [], key.Span);
                box.Keys.Add(new RecipientKey
                {
                    Recipient = Aead.Identify(recipient),
                    KemOutput = ByteString.CopyFrom(kemOutput),
                    Ciphertext = ByteString.CopyFrom(ciphertext),
                });
            }
            catch (MlsException)
            {
                // One member's useless key must not silence the circle.
            }
        }

        return box;
    }

    /// <returns>Null if the box is sealed to none of the keys.</returns>
    /// <exception cref="MalformedException">The box has been altered.</exception>
    /// <exception cref="MlsException">Its key has been altered.</exception>
    public static byte[]? Open(EntryBody entry, SealedBox box, IEnumerable<OpeningKey> keys) =>
        Open(BuildContext(entry.Circle, entry.Sender), box, keys);

    /// <inheritdoc cref="Open(EntryBody, SealedBox, IEnumerable{OpeningKey})"/>
    public static byte[]? Open(byte[] context, SealedBox box, IEnumerable<OpeningKey> keys)
    {
        foreach (var key in keys)
        {
            var id = Aead.Identify(key.PublicKey);
            if (box.Keys.FirstOrDefault(one => one.Recipient == id) is not { } own) continue;
            var wrapped = new HpkeCiphertext(own.KemOutput.ToByteArray(), own.Ciphertext.ToByteArray());
            return Aead.Decrypt(Hpke.Open(key.PrivateKey, wrapped, context, []), box.Ciphertext.Span, context);
        }

        return null;
    }

    /// <summary>Encrypts with an audience's key.</summary>
    public static KeyedBox Lock(string circle, string sender, ReadOnlySpan<byte> plaintext, ByteString key) => new()
    {
        KeyId = Aead.Identify(key.Span),
        Ciphertext = Aead.Encrypt(key.Span, plaintext, BuildContext(circle, sender)),
    };

    /// <returns>Null if the box has none of the keys.</returns>
    /// <exception cref="MalformedException">The box has been altered.</exception>
    public static byte[]? Unlock(EntryBody entry, KeyedBox box, IEnumerable<ByteString> keys) =>
        keys.FirstOrDefault(key => Aead.Identify(key.Span) == box.KeyId) is { } found
            ? Aead.Decrypt(found.Span, box.Ciphertext.Span, BuildContext(entry.Circle, entry.Sender))
            : null;

    private static byte[] BuildContext(string circle, string sender) =>
        new CanonicalWriter().Text(Domain).Text(circle).Text(sender).ToArray();
}
