using System.Numerics;
using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Keys;
using Vivim.Transport.Libp2p;
using Wire = Vivim.Transport.V1;

namespace Vivim.Tests.Transport.Keys;

public sealed class PeerRecordTests
{
    private static readonly Multiaddr Address = Multiaddr.Parse("/ip4/192.0.2.1/tcp/4001");

    [Fact]
    public void A_record_with_any_changed_byte_is_refused_and_so_is_the_record_of_another_peer()
    {
        using SigningKey key = SigningKey.Generate(), other = SigningKey.Generate();
        var envelope = PeerRecord.Seal(key, 7, [Address]);
        var message = new Wire.Identify { SignedPeerRecord = ByteString.CopyFrom(envelope) }.ToByteArray();

        Assert.Equal([Address], Identify.Read(PeerId.Of(key.PublicKey), message, null).Addresses);
        Assert.Throws<MalformedException>(() => Identify.Read(PeerId.Of(other.PublicKey), message, null));
        Assert.All(Enumerable.Range(0, envelope.Length), at => Assert.Throws<MalformedException>(() =>
            PeerRecord.Open([.. envelope[..at], (byte)(envelope[at] ^ 1), .. envelope[(at + 1)..]])));
    }

    [Fact]
    public void An_envelope_of_another_type_is_ignored_in_favour_of_the_plain_addresses()
    {
        var envelope = new Wire.SignedEnvelope { PayloadType = ByteString.CopyFromUtf8("/libp2p/routing-state-record") };
        var message = new Wire.Identify { SignedPeerRecord = envelope.ToByteString() };
        message.ListenAddrs.Add(ByteString.CopyFrom(Address.ToBytes()));
        Assert.Equal([Address], Identify.Read(new PeerId("peer"), message.ToByteArray(), null).Addresses);
    }

    [Theory]
    [InlineData(100, 1)]
    [InlineData(10_000, 0)]
    public void Unknown_addresses_are_skipped_but_not_without_end(int unknown, int found) => Assert.Equal(
        found, PeerRecord.KnownAddresses([.. Enumerable.Repeat(ByteString.Empty, unknown), ByteString.CopyFrom(Address.ToBytes())]).Count);

    [Fact]
    public void An_RSA_key_with_a_huge_exponent_verifies_nothing()
    {
        using var rsa = RSA.Create(2_048);
        var signature = rsa.SignData([1], HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var own = rsa.ExportParameters(includePrivateParameters: true);
        // Adding a multiple of the group's order gives an exponent that fits the same signatures.
        var (p, q) = (Number(own.P) - 1, Number(own.Q) - 1);
        var exponent = Number(own.Exponent) + (p * q / BigInteger.GreatestCommonDivisor(p, q));
        using var dear = RSA.Create(new RSAParameters { Modulus = own.Modulus, Exponent = exponent.ToByteArray(true, isBigEndian: true) });

        Assert.True(KeyOf(rsa).Verifies([1], signature));
        Assert.False(KeyOf(dear).Verifies([1], signature));

        static BigInteger Number(byte[]? bytes) => new(bytes, isUnsigned: true, isBigEndian: true);

        static PeerKey KeyOf(RSA key) => PeerKey.FromBytes(
            new Wire.EncodedKey { Type = Wire.KeyType.Rsa, Data = ByteString.CopyFrom(key.ExportSubjectPublicKeyInfo()) }.ToByteArray());
    }
}
