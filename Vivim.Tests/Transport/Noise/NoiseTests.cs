using System.Text.Json.Nodes;
using Google.Protobuf;
using NSec.Cryptography;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Keys;
using Vivim.Transport.Noise;
using Wire = Vivim.Transport.V1;

namespace Vivim.Tests.Transport.Noise;

public sealed class NoiseTests
{
    [Fact]
    public void The_handshake_and_the_messages_after_it_match_the_public_vector()
    {
        Need.SharedFolder();
        var path = SharedMaterial.PathOf("vectors/noise/noise_xx_25519_chachapoly_sha256.json");
        var vector = JsonNode.Parse(File.ReadAllText(path))!["vectors"]![0]!;
        using Key initStatic = KeyOf(Hex(vector, "init_static")), initEphemeral = KeyOf(Hex(vector, "init_ephemeral"));
        using Key respStatic = KeyOf(Hex(vector, "resp_static")), respEphemeral = KeyOf(Hex(vector, "resp_ephemeral"));
        using var initiator = new NoiseCore(isInitiator: true, Hex(vector, "init_prologue"), initStatic, initEphemeral);
        using var responder = new NoiseCore(isInitiator: false, Hex(vector, "resp_prologue"), respStatic, respEphemeral);
        NoiseCore[] cores = [initiator, responder];
        var messages = vector["messages"]!.AsArray().Select(one => (Plain: Hex(one!, "payload"), Cipher: Hex(one!, "ciphertext"))).ToList();
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(messages[i].Cipher, cores[i % 2].Write(messages[i].Plain));
            Assert.Equal(messages[i].Plain, cores[1 - (i % 2)].Read(messages[i].Cipher));
        }

        Assert.All(cores, core => Assert.Equal(Hex(vector, "handshake_hash"), core.Hash));
        var ciphers = cores.Select(core => core.Split()).ToList();
        Assert.Equal(6, messages.Count);
        for (var i = 3; i < messages.Count; i++)
        {
            var bytes = new byte[messages[i].Cipher.Length];
            ciphers[i % 2].Sending.Encrypt(messages[i].Plain, bytes);
            Assert.Equal(messages[i].Cipher, bytes);
            var length = ciphers[1 - (i % 2)].Receiving.Decrypt(bytes);
            Assert.Equal(messages[i].Plain, bytes[..length]);
        }

        static byte[] Hex(JsonNode node, string name) => Convert.FromHexString((string)node[name]!);
    }

    [Fact]
    public void A_payload_proves_its_peer_only_with_the_static_key_that_the_peer_has_signed()
    {
        using SigningKey victim = SigningKey.Generate(), impostor = SigningKey.Generate();
        byte[] own = [.. Enumerable.Repeat((byte)1, 32)], other = [.. Enumerable.Repeat((byte)2, 32)];
        var key = PeerKey.Of(victim.PublicKey).Bytes;
        var genuine = PayloadOf(key, own, signed => victim.Sign(signed).Bytes.ToArray());

        Assert.Equal(PeerId.Of(victim.PublicKey), NoiseSecurity.Verify(genuine, own).Peer);
        Assert.Throws<MalformedException>(() => NoiseSecurity.Verify(genuine, other));
        var forged = PayloadOf(key, other, signed => impostor.Sign(signed).Bytes.ToArray());
        Assert.Throws<MalformedException>(() => NoiseSecurity.Verify(forged, other));
    }

    [Fact]
    public async Task A_replayed_message_ends_the_stream()
    {
        var message = await Encrypted([1, 2, 3]);
        await using var stream = StreamOver(new ScriptedStream([.. message, .. message]));
        Assert.Equal(3, await stream.ReadAsync(new byte[10]));
        await Assert.ThrowsAsync<MalformedException>(() => stream.ReadAsync(new byte[10]).AsTask());
    }

    internal static Key KeyOf(byte[] secret) => Key.Import(KeyAgreementAlgorithm.X25519, secret, KeyBlobFormat.RawPrivateKey);

    internal static byte[] PayloadOf(ByteString identityKey, byte[] staticKey, Func<byte[], byte[]> sign) => new Wire.NoisePayload
    {
        IdentityKey = identityKey,
        IdentitySig = ByteString.CopyFrom(sign([.. "noise-libp2p-static-key:"u8, .. staticKey])),
        Extensions = new Wire.NoiseExtensions { StreamMuxers = { "/yamux/1.0.0" } },
    }.ToByteArray();

    /// <summary>Encrypts with a key of zeros in both directions.</summary>
    internal static NoiseStream StreamOver(Stream inner) => new(inner, new CipherState(new byte[32]), new CipherState(new byte[32]));

    internal static async Task<byte[]> Encrypted(byte[] plaintext)
    {
        var wire = new ScriptedStream([]);
        await using var stream = StreamOver(wire);
        await stream.WriteAsync(plaintext);
        return [.. wire.Written];
    }
}
