using System.Text.Json;
using Vivim.Mls;

namespace Vivim.Tests.Mls;

public sealed class KeyScheduleVectorTests
{
    [Fact]
    public void Labeled_derivations_match_crypto_basics()
    {
        Need.SharedFolder();
        var vector = Assert.Single(Vectors.LoadCases("crypto-basics"));
        var hash = vector.GetProperty("ref_hash");
        var expand = vector.GetProperty("expand_with_label");
        var derive = vector.GetProperty("derive_secret");
        var tree = vector.GetProperty("derive_tree_secret");
        var generation = tree.GetProperty("generation").GetUInt32();

        Assert.Equal(hash.GetHex("out"), CipherSuite.RefHash(hash.GetLabel(), hash.GetHex("value")));
        Assert.Equal(
            expand.GetHex("out"),
            CipherSuite.ExpandWithLabel(
                expand.GetHex("secret"), expand.GetLabel(), expand.GetHex("context"), expand.GetInt("length")));
        Assert.Equal(derive.GetHex("out"), CipherSuite.DeriveSecret(derive.GetHex("secret"), derive.GetLabel()));
        Assert.Equal(
            tree.GetHex("out"),
            CipherSuite.DeriveTreeSecret(tree.GetHex("secret"), tree.GetLabel(), generation, tree.GetInt("length")));
    }

    [Fact]
    public void Labeled_signatures_and_encryption_match_crypto_basics()
    {
        Need.SharedFolder();
        var vector = Assert.Single(Vectors.LoadCases("crypto-basics"));
        var sign = vector.GetProperty("sign_with_label");
        var encrypt = vector.GetProperty("encrypt_with_label");
        using var signer = new Signer(sign.GetHex("priv"));
        var hpke = CipherSuite.SetUpHpke(encrypt.GetLabel(), encrypt.GetHex("context"));
        var theirs = new HpkeCiphertext(encrypt.GetHex("kem_output"), encrypt.GetHex("ciphertext"));
        var ours = hpke.Seal(encrypt.GetHex("pub"), [], encrypt.GetHex("plaintext"));

        Assert.Equal(sign.GetHex("signature"), signer.Sign(sign.GetLabel(), sign.GetHex("content")));
        Assert.True(Signer.Verify(sign.GetHex("pub"), sign.GetLabel(), sign.GetHex("content"), sign.GetHex("signature")));
        Assert.Equal(encrypt.GetHex("plaintext"), hpke.Open(encrypt.GetHex("priv"), theirs, []));
        Assert.Equal(encrypt.GetHex("plaintext"), hpke.Open(encrypt.GetHex("priv"), ours, []));
    }

    [Fact]
    public void Every_epoch_matches_key_schedule()
    {
        Need.SharedFolder();
        var vector = Assert.Single(Vectors.LoadCases("key-schedule"));
        var initSecret = vector.GetHex("initial_init_secret");
        foreach (var (number, epoch) in vector.GetList("epochs").Index())
        {
            var context = new GroupContext(
                vector.GetHex("group_id"), (ulong)number, epoch.GetHex("tree_hash"), epoch.GetHex(
                    "confirmed_transcript_hash"), []);
            var joinerSecret = KeySchedule.DeriveJoinerSecret(initSecret, epoch.GetHex("commit_secret"), context);
            var schedule = new KeySchedule(joinerSecret, epoch.GetHex("psk_secret"));
            var epochSecret = schedule.DeriveEpochSecret(context);
            var secrets = EpochSecrets.Derive(epochSecret);

            Assert.Equal(epoch.GetHex("group_context"), context.Encode());
            Assert.Equal(epoch.GetHex("joiner_secret"), joinerSecret);
            Assert.Equal(epoch.GetHex("welcome_secret"), schedule.DeriveWelcomeSecret());
            Assert.Equal(epoch.GetHex("encryption_secret"), EpochSecrets.DeriveEncryptionSecret(epochSecret));
            Assert.Equal(epoch.GetHex("confirmation_key"), EpochSecrets.DeriveConfirmationKey(epochSecret));
            Assert.Equal(epoch.GetHex("sender_data_secret"), secrets.SenderDataSecret);
            Assert.Equal(epoch.GetHex("membership_key"), secrets.MembershipKey);
            Assert.Equal(epoch.GetHex("epoch_authenticator"), secrets.EpochAuthenticator);
            Assert.Equal(epoch.GetHex("init_secret"), secrets.InitSecret);
            initSecret = secrets.InitSecret;
        }
    }

    [Fact]
    public void An_epoch_without_PSKs_matches_psk_secret()
    {
        Need.SharedFolder();
        var vector = Assert.Single(Vectors.LoadCases("psk_secret"), vector => vector.GetList("psks").Count == 0);
        var joinerSecret = CipherSuite.CreateSecret();

        Assert.Equal(
            new KeySchedule(joinerSecret, vector.GetHex("psk_secret")).DeriveWelcomeSecret(),
            new KeySchedule(joinerSecret).DeriveWelcomeSecret());
    }

    [Fact]
    public void Every_key_matches_secret_tree()
    {
        Need.SharedFolder();
        foreach (var vector in Vectors.LoadCases("secret-tree"))
        {
            var sender = vector.GetProperty("sender_data");
            AssertKey(sender, "", SenderData.DeriveKey(sender.GetHex("sender_data_secret"), sender.GetHex("ciphertext")));

            var leaves = vector.GetList("leaves");
            var tree = SecretTree.Create(vector.GetHex("encryption_secret"), leaves.Count);
            foreach (var (leaf, generations) in leaves.Index())
            {
                foreach (var expected in generations.EnumerateArray())
                {
                    var generation = (uint)expected.GetInt("generation");
                    var application = tree.TakeKey(leaf, ContentType.Application, generation);
                    var handshake = application.Remainder.TakeKey(leaf, ContentType.Commit, generation);
                    AssertKey(expected, "application_", application.Key);
                    AssertKey(expected, "handshake_", handshake.Key);
                    tree = handshake.Remainder;
                }
            }
        }
    }

    [Fact]
    public void A_commit_matches_transcript_hashes()
    {
        Need.SharedFolder();
        var vector = Assert.Single(Vectors.LoadCases("transcript-hashes"));
        var reader = new TlsReader(vector.GetHex("authenticated_content"));
        var format = (WireFormat)reader.ReadUInt16();
        var content = FramedContent.Read(ref reader);
        var commit = AuthenticatedContent.ReadAuthData(ref reader, format, content);

        var confirmed = TranscriptHash.ComputeConfirmed(vector.GetHex("interim_transcript_hash_before"), commit);

        Assert.Equal(vector.GetHex("confirmed_transcript_hash_after"), confirmed);
        Assert.Equal(commit.ConfirmationTag, CipherSuite.Mac(vector.GetHex("confirmation_key"), confirmed));
        Assert.Equal(
            vector.GetHex("interim_transcript_hash_after"),
            TranscriptHash.ComputeInterim(confirmed, commit.ConfirmationTag));
    }

    [Fact]
    public void A_new_member_opens_welcome()
    {
        Need.SharedFolder();
        var vector = Assert.Single(Vectors.LoadCases("welcome"));
        var package = KeyPackage.Decode(vector.GetHex("key_package"));
        var welcome = Welcome.Decode(vector.GetHex("welcome"));

        package.ValidateExceptLifetime();
        var schedule = new KeySchedule(welcome.DecryptSecrets(package, vector.GetHex("init_priv"))!.JoinerSecret);
        var info = welcome.DecryptGroupInfo(schedule);
        info.VerifySignature(vector.GetHex("signer_pub"));

        var confirmationKey = EpochSecrets.DeriveConfirmationKey(schedule.DeriveEpochSecret(info.Context));
        Assert.Equal(info.ConfirmationTag, CipherSuite.Mac(confirmationKey, info.Context.ConfirmedTranscriptHash));
    }

    private static void AssertKey(JsonElement expected, string prefix, AeadKey actual)
    {
        Assert.Equal(expected.GetHex($"{prefix}key"), actual.Key);
        Assert.Equal(expected.GetHex($"{prefix}nonce"), actual.Nonce);
    }
}
