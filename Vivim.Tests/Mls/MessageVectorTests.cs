using System.Text.Json;
using Vivim.Mls;

namespace Vivim.Tests.Mls;

/// <summary>Tests encodings and message protection, and accounts for every vector that is left out.</summary>
/// <remarks>
/// Left out, and refused by name below: the cases of cipher suite 3; the cases of psk_secret that have PSKs; in
/// messages, group_secrets (they hold PSKs) and the PSK, ReInit, ExternalInit and GroupContextExtensions proposals; in
/// message-protection, the commit (it holds a PSK proposal). Left out because nothing derives them: exporter,
/// exporter_secret, external_secret, external_pub and resumption_psk of key-schedule.
/// </remarks>
public sealed class MessageVectorTests
{
    [Fact]
    public void Every_vector_file_has_a_test()
    {
        Need.SharedFolder();
        string[] tested =
        [
            "crypto-basics", "deserialization", "key-schedule", "message-protection", "messages", "passive-client-random",
            "psk_secret", "secret-tree", "transcript-hashes", "tree-math", "tree-operations", "tree-validation", "treekem",
            "welcome",
        ];
        var files =
            Directory.GetFiles(SharedMaterial.PathOf("vectors/mls"), "*.json").Select(Path.GetFileNameWithoutExtension);

        Assert.Equal(tested, files.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_member_follows_every_epoch_of_passive_client_random()
    {
        Need.SharedFolder();
        var vector = Assert.Single(Vectors.LoadCases("passive-client-random"));
        var secrets = new KeyPackageSecrets(
            KeyPackage.Decode(vector.GetHex("key_package")),
            vector.GetHex("init_priv"),
            vector.GetHex("encryption_priv"),
            vector.GetHex("signature_priv"));

        var group = MlsGroup.Join(vector.GetHex("welcome"), [secrets])!;

        Assert.Equal(vector.GetHex("initial_epoch_authenticator"), group.EpochAuthenticator);
        foreach (var epoch in vector.GetList("epochs"))
        {
            foreach (var proposal in epoch.GetList("proposals")) group = KeepProposal(group, proposal.GetHex());
            group = group.ProcessCommit(epoch.GetHex("commit")).Next!;
            Assert.Equal(epoch.GetHex("epoch_authenticator"), group.EpochAuthenticator);
        }
    }

    [Fact]
    public void Vector_headers_match_deserialization()
    {
        Need.SharedFolder();
        foreach (var vector in Vectors.LoadCases("deserialization"))
        {
            Assert.Equal(
                vector.GetInt("length"),
                TlsReader.Decode(vector.GetHex("vlbytes_header"), (ref reader) => reader.ReadLength()));
            Assert.Equal(
                vector.GetHex("vlbytes_header"),
                TlsWriter.Encode(writer => writer.WriteLength(vector.GetInt("length"))));
        }
    }

    [Theory]
    [InlineData("4000", "not minimally encoded")]
    [InlineData("403f", "not minimally encoded")]
    [InlineData("80003fff", "not minimally encoded")]
    [InlineData("c000000000000001", "invalid prefix")]
    [InlineData("bfffffff00", "truncated")]
    [InlineData("40", "truncated")]
    [InlineData("010000", "bytes follow")]
    public void A_malformed_vector_is_refused(string encoding, string reason) =>
        Refusal.Expect(
            reason, () => TlsReader.Decode(Convert.FromHexString(encoding), (ref reader) => reader.ReadOpaque()));

    [Fact]
    public void The_supported_structures_of_messages_encode_as_they_were_decoded()
    {
        Need.SharedFolder();
        foreach (var vector in Vectors.LoadCases("messages"))
        {
            Check("mls_welcome", bytes => Welcome.Decode(bytes).Encode());
            Check("mls_key_package", bytes => KeyPackage.Decode(bytes).Encode());
            Check("mls_group_info", bytes =>
                MlsMessage.Encode(
                    WireFormat.GroupInfo, MlsMessage.Decode(bytes, WireFormat.GroupInfo, GroupInfo.Read).Write));
            Check("ratchet_tree", bytes => TlsWriter.Encode(TlsReader.Decode(bytes, RatchetTree.Read).Write));
            Check("add_proposal", bytes => TlsWriter.Encode(TlsReader.Decode(bytes, KeyPackage.Read).Write));
            Check("update_proposal", bytes => TlsWriter.Encode(TlsReader.Decode(bytes, LeafNode.Read).Write));
            Check("commit", bytes => TlsWriter.Encode(TlsReader.Decode(bytes, Commit.Read).Write));
            Check("public_message_application", bytes => PublicMessage.Decode(bytes).Encode());
            Check("public_message_proposal", bytes => PublicMessage.Decode(bytes).Encode());
            Check("public_message_commit", bytes => PublicMessage.Decode(bytes).Encode());
            Check("private_message", bytes => PrivateMessage.Decode(bytes).Encode());

            void Check(string name, Func<byte[], byte[]> recode) =>
                Assert.Equal(vector.GetHex(name), recode(vector.GetHex(name)));
        }
    }

    [Fact]
    public void The_removes_of_messages_decode_unless_their_random_index_fits_no_tree()
    {
        Need.SharedFolder();
        var removes = Vectors.LoadCases("messages").Select(vector => vector.GetHex("remove_proposal"));
        foreach (var remove in removes)
        {
            if (remove[0] < 0x80)
            {
                Assert.Equal(remove, TlsWriter.Encode(DecodeProposal(ProposalType.Remove, remove).Write)[2..]);
            }
            else Refusal.Expect("outside the tree", () => DecodeProposal(ProposalType.Remove, remove));
        }
    }

    [Fact]
    public void The_other_structures_of_messages_are_refused_by_name()
    {
        Need.SharedFolder();
        foreach (var vector in Vectors.LoadCases("messages"))
        {
            Refusal.Expect("not supported: PSK", () => TlsReader.Decode(vector.GetHex("group_secrets"), GroupSecrets.Read));
            Check("pre_shared_key_proposal", ProposalType.PreSharedKey, "PSK");
            Check("re_init_proposal", ProposalType.ReInit, "ReInit");
            Check("external_init_proposal", ProposalType.ExternalInit, "ExternalInit");
            Check("group_context_extensions_proposal", ProposalType.GroupContextExtensions, "GroupContextExtensions");

            void Check(string name, ProposalType type, string feature) =>
                Refusal.Expect($"not supported: {feature}", () => DecodeProposal(type, vector.GetHex(name)));
        }
    }

    [Fact]
    public void Cipher_suite_3_is_refused_by_name()
    {
        Need.SharedFolder();
        const string reason = "not supported: cipher suite 0x0003";
        var welcome = Assert.Single(Vectors.LoadCases("welcome", suite: 3));
        var epoch = Assert.Single(Vectors.LoadCases("key-schedule", suite: 3)).GetList("epochs")[0];

        Refusal.Expect(reason, () => KeyPackage.Decode(welcome.GetHex("key_package")));
        Refusal.Expect(reason, () => MlsGroup.Join(welcome.GetHex("welcome"), []));
        Refusal.Expect(reason, () => TlsReader.Decode(epoch.GetHex("group_context"), GroupContext.Read));
    }

    [Fact]
    public void The_messages_of_message_protection_are_unprotected()
    {
        Need.SharedFolder();
        var epoch = new ProtectionVector();

        Assert.Equal(
            epoch.Vector.GetHex("proposal"),
            TlsWriter.Encode(epoch.Unprotect(epoch.Vector.GetHex("proposal_pub")).Write));
        Assert.Equal(
            epoch.Vector.GetHex("proposal"),
            TlsWriter.Encode(epoch.Unprotect(epoch.Vector.GetHex("proposal_priv")).Write));
        Assert.Equal(
            epoch.Vector.GetHex("application"),
            ((ApplicationData)epoch.Unprotect(epoch.Vector.GetHex("application_priv"))).Data);
        Refusal.Expect("not supported: PSK", () => epoch.Unprotect(epoch.Vector.GetHex("commit_pub")));
        Refusal.Expect("not supported: PSK", () => epoch.Unprotect(epoch.Vector.GetHex("commit_priv")));
    }

    [Fact]
    public void The_contents_of_message_protection_are_protected()
    {
        Need.SharedFolder();
        var epoch = new ProtectionVector();
        var proposal = TlsReader.Decode(epoch.Vector.GetHex("proposal"), Proposal.Read);
        var data = new ApplicationData(epoch.Vector.GetHex("application"));

        Assert.Equal(epoch.Vector.GetHex("proposal_pub"), epoch.Protect(WireFormat.PublicMessage, proposal));
        Assert.Equal(proposal, epoch.Unprotect(epoch.Protect(WireFormat.PrivateMessage, proposal)));
        Assert.Equal(data.Data, ((ApplicationData)epoch.Unprotect(epoch.Protect(WireFormat.PrivateMessage, data))).Data);
        Refusal.Expect("must be in a PrivateMessage", () => epoch.Unprotect(epoch.Protect(WireFormat.PublicMessage, data)));
    }

    private static Proposal DecodeProposal(ProposalType type, byte[] body) =>
        TlsReader.Decode([0, (byte)type, .. body], Proposal.Read);

    /// <summary>The epoch of message-protection, in which leaf 1 of 2 sends.</summary>
    private sealed class ProtectionVector
    {
        private const int Sender = 1;

        public JsonElement Vector { get; } = Assert.Single(Vectors.LoadCases("message-protection"));

        private GroupContext Context => new(
            Vector.GetHex("group_id"),
            Vector.GetProperty("epoch").GetUInt64(),
            Vector.GetHex("tree_hash"),
            Vector.GetHex("confirmed_transcript_hash"),
            []);

        private SecretTree SecretTree => SecretTree.Create(Vector.GetHex("encryption_secret"), leafCount: 2);

        public byte[] Protect(WireFormat format, MessageBody body)
        {
            using var signer = new Signer(Vector.GetHex("signature_priv"));
            var signed =
                AuthenticatedContent.Sign(format, new(Context.GroupId, Context.Epoch, Sender, [], body), Context, signer);
            var key = SecretTree.TakeKey(Sender, body.ContentType);
            return format == WireFormat.PublicMessage
                ? PublicMessage.Protect(signed, Context, Vector.GetHex("membership_key")).Encode()
                : PrivateMessage.Protect(signed, key, Vector.GetHex("sender_data_secret")).Encode();
        }

        public MessageBody Unprotect(byte[] message)
        {
            var signed = MlsMessage.PeekWireFormat(message) == WireFormat.PublicMessage
                ? PublicMessage.Decode(message).Unprotect(Context, Vector.GetHex("membership_key"))
                : Decrypt(PrivateMessage.Decode(message));
            signed.VerifySignature(Vector.GetHex("signature_pub"), Context);
            return signed.Content.Body;
        }

        private AuthenticatedContent Decrypt(PrivateMessage message)
        {
            var senderData = message.DecryptSenderData(Context, Vector.GetHex("sender_data_secret"));
            var key = SecretTree.TakeKey(senderData.Sender, message.ContentType, senderData.Generation).Key;
            return message.DecryptContent(senderData, key);
        }
    }

    /// <summary>Gives a group a proposal from a message of its own, to which the vectors' commits refer.</summary>
    private static MlsGroup KeepProposal(MlsGroup group, byte[] message)
    {
        var (signed, state) = MessageProtection.Unprotect(group.State, message, ContentType.Proposal);
        var pending = new PendingProposal(signed.ComputeProposalReference(), signed.Content.Sender, (Proposal)signed.Content.Body);
        return new MlsGroup(state with { PendingProposals = state.PendingProposals.Add(pending) });
    }
}
