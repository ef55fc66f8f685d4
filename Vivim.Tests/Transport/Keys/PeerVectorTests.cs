using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Keys;
using Wire = Vivim.Transport.V1;

namespace Vivim.Tests.Transport.Keys;

/// <summary>Keys, ids and addresses against the vectors of their specifications.</summary>
public sealed class PeerVectorTests
{
    private const string SomePeer = "QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N";

    [Fact]
    public void Multihashes_match_the_public_vectors()
    {
        Need.SharedFolder();
        var rows = File.ReadLines(SharedMaterial.PathOf("vectors/multihash/test_cases.csv")).Skip(1).Select(row => row.Split(',')).ToList();
        Assert.Equal(260, rows.Count);
        Assert.All(rows, row =>
        {
            var bytes = Convert.FromHexString(row[3]);
            var multihash = Multihash.FromBytes(bytes);
            var code = row[0] switch { "sha1" => 0x11, "sha2-256" => Multihash.Sha256, "sha2-512" => 0x13, _ => 0x14 };
            Assert.Equal((code, int.Parse(row[1]) / 8), (multihash.Code, multihash.Digest.Length));
            Assert.Equal(bytes, multihash.ToBytes());
            if (code == Multihash.Sha256) Assert.True(SHA256.HashData(Encoding.ASCII.GetBytes(row[2])).StartsWith(multihash.Digest.Span));
        });
    }

    [Fact]
    public void Keys_of_all_four_types_verify_what_their_private_vectors_sign_and_have_their_ids()
    {
        Need.SharedFolder();
        var keys = JsonNode.Parse(File.ReadAllText(SharedMaterial.PathOf("vectors/libp2p/peer-id-keys.json")))!["keys"]!;
        (string Name, string Prefix)[] types = [("ED25519", "12D3KooW"), ("secp256k1", "16Uiu2"), ("ECDSA", "Qm"), ("rsa", "Qm")];
        Assert.All(types, type =>
        {
            var encoded = Convert.FromHexString((string)keys[$"{type.Name} public key"]!);
            var secret = Wire.EncodedKey.Parser.ParseFrom(Convert.FromHexString((string)keys[$"{type.Name} private key"]!));
            var (key, signature) = (PeerKey.FromBytes(encoded), Sign(secret, [1, 2, 3]));

            Assert.Equal(encoded, key.Bytes.ToByteArray());
            Assert.True(key.Verifies([1, 2, 3], signature));
            Assert.False(key.Verifies([1, 2, 4], signature));
            Assert.False(key.Verifies([1, 2, 3], signature.AsSpan(1)));
            byte[] multihash = type.Prefix == "Qm" ? [0x12, 32, .. SHA256.HashData(encoded)] : [0, (byte)encoded.Length, .. encoded];
            Assert.Equal(multihash, key.Id.ToBytes());
            Assert.StartsWith(type.Prefix, key.Id.Value, StringComparison.Ordinal);
            Assert.True(PeerId.TryParse(key.Id.Value, out var parsed) && parsed == key.Id);
        });
    }

    /// <summary>The example of libp2p/specs, peer-ids, "String representation".</summary>
    [Fact]
    public void A_peer_id_as_a_CID_names_the_same_peer()
    {
        Assert.True(PeerId.TryParse("bafzbeie5745rpv2m6tjyuugywy4d5ewrqgqqhfnf445he3omzpjbx5xqxe", out var peer));
        Assert.Equal(SomePeer, peer.Value);
    }

    [Fact]
    public void Multiaddrs_match_the_public_vectors()
    {
        Need.SharedFolder();
        var cases = JsonNode.Parse(File.ReadAllText(SharedMaterial.PathOf("vectors/libp2p/multiaddr.json")))!["cases"]!.AsArray();
        Assert.NotEmpty(cases);
        Assert.All(cases, one =>
        {
            var (text, packed) = ((string)one!["string"]!, Convert.FromHexString((string)one["packed"]!));
            Assert.Equal(packed, Multiaddr.Parse(text).ToBytes());
            Assert.True(Multiaddr.TryFromBytes(packed, out var address));
            Assert.Equal(text, $"{address}");
        });
    }

    [Fact]
    public void Each_known_protocol_has_the_code_and_the_size_of_the_public_table()
    {
        Need.SharedFolder();
        var table = File.ReadLines(SharedMaterial.PathOf("vectors/libp2p/multiaddr-protocols.csv")).Skip(1)
            .Select(row => row.Split(',', StringSplitOptions.TrimEntries)).Where(row => row.Length > 2).ToDictionary(row => row[2]);
        string[] samples =
        [
            "/ip4/192.0.2.1", "/ip6/2001:db8::1", "/tcp/1", "/udp/65535", "/dns/a.example", "/dns4/a.example", "/dns6/a.example",
            $"/p2p/{SomePeer}", "/p2p-circuit", "/tls", "/quic-v1", "/ws", "/wss",
            "/http", "/sni/a.example", "/onion3/vww6ybal4bd7szmgncyruucpgfkqahzddi37ktceo3ah7ngmcopnpyyd:1234",
        ];
        Assert.All(samples, sample =>
        {
            var (row, address) = (table[sample.Split('/')[1]], Multiaddr.Parse(sample));
            var reader = new CanonicalReader(address.ToBytes());
            Assert.Equal(int.Parse(row[0]), Varint.Read(ref reader));
            var size = row[1] == "V" ? Varint.Read(ref reader) : int.Parse(row[1]) / 8;
            Assert.Equal((size, sample), (reader.Remaining, $"{address}"));
        });
    }

    [Fact]
    public void An_onion_address_is_read_as_Tor_prints_it_and_needs_its_whole_name_and_a_port()
    {
        const string Name = "vww6ybal4bd7szmgncyruucpgfkqahzddi37ktceo3ah7ngmcopnpyyd";

        Assert.Equal($"/onion3/{Name}:80", $"{Multiaddr.Parse($"/onion3/{Name.ToUpperInvariant()}.onion:80")}");
        Assert.All(
            [Name, $"{Name}:0", $"{Name}:65536", $"{Name[1..]}:80", $"{Name[1..]}1:80"],
            value => Assert.Throws<FormatException>(() => Multiaddr.Parse($"/onion3/{value}")));
    }

    /// <summary>Other operators have the address in their files, so no release may derive another one.</summary>
    [Fact]
    public void The_onion_address_of_a_peer_key_never_changes()
    {
        using var key = new SigningKey(new byte[SigningKey.SeedSize]);

        Assert.Equal("/onion3/bkloaqhyxlnd63l2d3yiti3ywgednjerx5pflfkdzkuxwxykioyiy2yd:4001", $"{new OnionKey(key).Address}");
    }

    [Fact]
    public void No_binary_address_is_accepted_whose_text_is_too_long_to_be_read_again()
    {
        var circuit = Multiaddr.Parse("/p2p-circuit").ToBytes();
        Assert.False(Multiaddr.TryFromBytes([.. Enumerable.Range(0, 100).SelectMany(_ => circuit)], out _));
    }

    private static byte[] Sign(Wire.EncodedKey secret, byte[] message)
    {
        if (secret.Type == Wire.KeyType.Ed25519)
        {
            using var key = new SigningKey(secret.Data.Span[..SigningKey.SeedSize]);
            return key.Sign(message).Bytes.ToArray();
        }

        if (secret.Type == Wire.KeyType.Rsa)
        {
            using var rsa = RSA.Create();
            rsa.ImportRSAPrivateKey(secret.Data.Span, out _);
            return rsa.SignData(message, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        }

        using var ecdsa = ECDsa.Create();
        if (secret.Type == Wire.KeyType.Ecdsa) ecdsa.ImportECPrivateKey(secret.Data.Span, out _);
        else ecdsa.ImportParameters(new ECParameters { Curve = ECCurve.CreateFromValue("1.3.132.0.10"), D = secret.Data.ToByteArray() });
        return ecdsa.SignData(message, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
    }
}
