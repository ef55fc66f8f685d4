using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Mls;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.V1;
using static Vivim.Tests.Social.Messaging.Vectors.Cast;

namespace Vivim.Tests.Social.Messaging.Vectors;

/// <summary>Boxes of Alice. They are built here from the specification, since a device's own are random.</summary>
internal static class BoxVectors
{
    private const string Altered = "altered";

    private static readonly string Circle = DeriveId("circle");
    private static readonly byte[] Context =
        new CanonicalWriter().Text("vivim/box/v1").Text(Circle).Text(Alice.Did).ToArray();

    private static readonly byte[] Key = Derive("box key");
    private static readonly byte[] Plaintext = "Your move"u8.ToArray();

    public static List<BoxVector> MakeSealed()
    {
        var box = new SealedBox { Keys = { SealKey(Bob, Key), SealKey(Carol, Key) }, Ciphertext = Encrypt(Plaintext) };
        var unopened = new BoxVector("", Circle, Alice.Did, box.ToByteArray(), Bob.Seed);
        return
        [
            unopened with { Name = "the first recipient", Plaintext = Plaintext },
            unopened with { Name = "the second recipient", Key = Carol.Seed, Plaintext = Plaintext },
            unopened with { Name = "somebody else", Key = Dave.Seed },
            unopened with { Name = "a replay in another circle", Circle = DeriveId("other"), Error = Altered },
            unopened with { Name = "a replay by another sender", Sender = Dave.Did, Error = Altered },
            Alter("an altered ciphertext", one => one.Ciphertext = FlipLastBit(one.Ciphertext)),
            Alter("an altered key", one => one.Keys[0].Ciphertext = FlipLastBit(one.Keys[0].Ciphertext)),
            Alter("a KEM output of small order", one => one.Keys[0].KemOutput = Zeros(32)),
            Alter("a short KEM output", one => one.Keys[0].KemOutput = Zeros(31)),
            Alter("a key of 16 bytes", one => one.Keys[0] = SealKey(Bob, Key[..16])),
        ];

        BoxVector Alter(string name, Action<SealedBox> change)
        {
            var altered = box.Clone();
            change(altered);
            return unopened with { Name = name, Box = altered.ToByteArray(), Error = Altered };
        }
    }

    public static List<BoxVector> MakeKeyed()
    {
        var unopened = new BoxVector("", Circle, Alice.Did, Wrap(Encrypt(Plaintext)), Key);
        return
        [
            unopened with { Name = "a holder of the key", Plaintext = Plaintext },
            unopened with { Name = "an empty plaintext", Box = Wrap(Encrypt([])), Plaintext = [] },
            unopened with { Name = "another key", Key = Derive("other key") },
            unopened with { Name = "a replay in another circle", Circle = DeriveId("other"), Error = Altered },
            unopened with { Name = "a replay by another sender", Sender = Dave.Did, Error = Altered },
            unopened with { Name = "an altered ciphertext", Box = Wrap(FlipLastBit(Encrypt(Plaintext))), Error = Altered },
            unopened with { Name = "less than a nonce and a tag", Box = Wrap(Zeros(27)), Error = Altered },
        ];

        static byte[] Wrap(ByteString ciphertext) =>
            new KeyedBox { KeyId = Identify(Key), Ciphertext = ciphertext }.ToByteArray();
    }

    private static ByteString Identify(byte[] key) => ByteString.CopyFrom(SHA256.HashData(key), 0, 8);

    private static ByteString Encrypt(byte[] plaintext)
    {
        var nonce = SHA256.HashData(plaintext)[..12];
        var ciphertext = new byte[plaintext.Length];
        var tag = new byte[16];
        using var cipher = new AesGcm(Key, tag.Length);
        cipher.Encrypt(nonce, plaintext, ciphertext, tag, Context);
        return ByteString.CopyFrom([.. nonce, .. ciphertext, .. tag]);
    }

    private static RecipientKey SealKey(Actor recipient, byte[] key)
    {
        var publicKey = EdwardsKeys.ToX25519PublicKey(recipient.Key.PublicKey.Bytes);
        using var ephemeralKey = DhKem.ImportPrivateKey(Derive($"{key.Length} bytes for {recipient.Name}"));
        var (sharedSecret, kemOutput) = DhKem.Encapsulate(publicKey, ephemeralKey);
        return new RecipientKey
        {
            Recipient = Identify(publicKey),
            KemOutput = ByteString.CopyFrom(kemOutput),
            Ciphertext = ByteString.CopyFrom(new HpkeSchedule(Context).DeriveKey(sharedSecret).Seal([], key)),
        };
    }
}
