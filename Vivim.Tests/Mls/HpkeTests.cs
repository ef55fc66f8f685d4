using System.Security.Cryptography;
using System.Text.Json;
using NSec.Cryptography;
using SimpleBase;
using Vivim.Mls;
using Hpke = Vivim.Mls.Hpke;

namespace Vivim.Tests.Mls;

public sealed class HpkeTests
{
    private static readonly string[] SmallOrderPoints =
    [
        "0000000000000000000000000000000000000000000000000000000000000000",
        "0100000000000000000000000000000000000000000000000000000000000000",
        "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800",
        "5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157",
        "5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f11d7",
        "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
        "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
        "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
    ];

    /// <summary>Left out: the exports, and the messages after the first, which single-shot HPKE does not have.</summary>
    [Fact]
    public void Base_mode_with_AES_128_GCM_matches_RFC_9180()
    {
        Need.SharedFolder();
        var vector = Assert.Single(LoadCases(), vector => NameOf(vector) == "base/AES-128-GCM");
        var setup = vector.GetProperty("setup");
        var first = vector.GetList("encryptions")[0];

        var receiver = DhKem.DeriveKeyPair(setup.GetHex("ikmR"));
        using var ephemeralKey = DhKem.ImportPrivateKey(DhKem.DeriveKeyPair(setup.GetHex("ikmE")).PrivateKey);
        var (sharedSecret, kemOutput) = DhKem.Encapsulate(receiver.PublicKey, ephemeralKey);
        var key = new HpkeSchedule(setup.GetHex("info")).DeriveKey(sharedSecret);
        var sealedData = new HpkeCiphertext(kemOutput, key.Seal(first.GetHex("aad"), first.GetHex("pt")));

        Assert.Equal(setup.GetHex("skRm"), receiver.PrivateKey);
        Assert.Equal(setup.GetHex("pkRm"), receiver.PublicKey);
        Assert.Equal(setup.GetHex("enc"), kemOutput);
        Assert.Equal(setup.GetHex("shared_secret"), sharedSecret);
        Assert.Equal(setup.GetHex("key"), key.Key);
        Assert.Equal(setup.GetHex("base_nonce"), key.Nonce);
        Assert.Equal(first.GetHex("ct"), sealedData.Ciphertext);
        Assert.Equal(
            first.GetHex("pt"),
            Hpke.Open(receiver.PrivateKey, sealedData, setup.GetHex("info"), first.GetHex("aad")));
    }

    /// <summary>An HPKE message names neither its mode nor its AEAD, so these can only fail to open.</summary>
    [Fact]
    public void The_other_modes_and_AEADs_are_left_out_and_do_not_open()
    {
        Need.SharedFolder();
        string[] leftOut =
        [
            "psk/AES-128-GCM", "auth/AES-128-GCM", "auth_psk/AES-128-GCM",
            "base/ChaCha20Poly1305", "psk/ChaCha20Poly1305", "auth/ChaCha20Poly1305", "auth_psk/ChaCha20Poly1305",
            "base/export-only", "psk/export-only", "auth/export-only", "auth_psk/export-only",
        ];
        var others = LoadCases().Where(vector => NameOf(vector) != "base/AES-128-GCM").ToList();

        Assert.Equal(leftOut, others.Select(NameOf));
        foreach (var vector in others.Where(vector => !NameOf(vector).EndsWith("export-only", StringComparison.Ordinal)))
        {
            var setup = vector.GetProperty("setup");
            var first = vector.GetList("encryptions")[0];
            var sealedData = new HpkeCiphertext(setup.GetHex("enc"), first.GetHex("ct"));
            Refusal.Expect("cannot be decrypted", () =>
                Hpke.Open(setup.GetHex("skRm"), sealedData, setup.GetHex("info"), first.GetHex("aad")));
        }
    }

    [Fact]
    public void A_message_opens_only_with_its_key_info_and_aad()
    {
        var keys = DhKem.GenerateKeyPair();
        var sealedData = Hpke.Seal(keys.PublicKey, "info"u8, "aad"u8, "text"u8);

        Assert.Equal("text"u8, Hpke.Open(keys.PrivateKey, sealedData, "info"u8, "aad"u8));
        Assert.NotEqual(sealedData.KemOutput, Hpke.Seal(keys.PublicKey, "info"u8, "aad"u8, "text"u8).KemOutput);
        Refusal.Expect("cannot be decrypted", () =>
            Hpke.Open(DhKem.GenerateKeyPair().PrivateKey, sealedData, "info"u8, "aad"u8));
        Refusal.Expect("cannot be decrypted", () => Hpke.Open(keys.PrivateKey, sealedData, "other"u8, "aad"u8));
        Refusal.Expect("cannot be decrypted", () => Hpke.Open(keys.PrivateKey, sealedData, "info"u8, "other"u8));
        Refusal.Expect("32 bytes", () => Hpke.Open(new byte[31], sealedData, "info"u8, "aad"u8));
        Refusal.Expect("32 bytes", () => Hpke.Seal(new byte[33], [], [], []));
    }

    [Fact]
    public void Keys_of_small_order_are_refused_as_libsodium_refuses_them()
    {
        var x25519 = KeyAgreementAlgorithm.X25519;
        using var key = Key.Create(x25519);
        foreach (var point in SmallOrderPoints.Select(Convert.FromHexString))
        {
            Assert.Null(x25519.Agree(key, PublicKey.Import(x25519, point, KeyBlobFormat.RawPublicKey)));
            Refusal.Expect("small order", () => Hpke.Seal(point, [], [], []));
            Refusal.Expect("small order", () => Hpke.Open(new byte[32], new HpkeCiphertext(point, new byte[16]), [], []));
        }
    }

    [Fact]
    public void Ed25519_keys_convert_as_in_the_did_key_vectors()
    {
        Need.SharedFolder();
        var vectors = Vectors.Load("did-key/ed25519-x25519.json").EnumerateObject().Select(entry => entry.Value).ToList();

        Assert.NotEmpty(vectors);
        foreach (var vector in vectors)
        {
            var converted = EdwardsKeys.ToX25519PublicKey(ReadPublicKey(vector.GetProperty("verificationKeyPair")));
            var privateKey = SHA512.HashData(vector.GetHex("seed"))[..32];

            Assert.Equal(ReadPublicKey(vector.GetProperty("keyAgreementKeyPair")), converted);
            Assert.Equal("text"u8, Hpke.Open(privateKey, Hpke.Seal(converted, [], [], "text"u8), [], []));
        }
    }

    [Theory]
    [InlineData("01", "32 bytes")]
    [InlineData("0200000000000000000000000000000000000000000000000000000000000000", "not a point")]
    [InlineData("f0ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f", "not a point")]
    [InlineData("0100000000000000000000000000000000000000000000000000000000000000", "small order")]
    [InlineData("0000000000000000000000000000000000000000000000000000000000000080", "small order")]
    [InlineData("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a", "small order")]
    public void An_invalid_Ed25519_key_is_not_converted(string key, string reason) =>
        Refusal.Expect(reason, () => EdwardsKeys.ToX25519PublicKey(Convert.FromHexString(key)));

    private static List<JsonElement> LoadCases() => Vectors.Load("hpke/rfc9180-x25519.json").GetList("cases");

    private static string NameOf(JsonElement vector)
    {
        string[] modes = ["base", "psk", "auth", "auth_psk"];
        var setup = vector.GetProperty("setup");
        var aead = setup.GetProperty("aead_id").GetString() switch
        {
            "1" => "AES-128-GCM",
            "3" => "ChaCha20Poly1305",
            "65535" => "export-only",
            var id => id,
        };
        return $"{modes[int.Parse(setup.GetProperty("mode").GetString()!)]}/{aead}";
    }

    private static byte[] ReadPublicKey(JsonElement keyPair) => keyPair.TryGetProperty("publicKeyJwk", out var jwk)
        ? System.Buffers.Text.Base64Url.DecodeFromChars(jwk.GetProperty("x").GetString())
        : Base58.Bitcoin.Decode(keyPair.GetProperty("publicKeyBase58").GetString());
}
