using Vivim.Mls;

namespace Vivim.Tests.Mls;

/// <summary>In a group of four, leaf 0 sends what <see cref="MlsGroup"/> would not, and leaf 3 receives it.</summary>
public sealed class CommitValidationTests
{
    private readonly TestGroup group = new(4);

    private Insider Sender => new(group[0]);

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public void A_commit_may_be_private_and_may_omit_its_path_if_it_only_adds(bool isPublic, bool hasPath)
    {
        var proposals = Insider.ByValue(new AddProposal(TestGroup.CreatePackage().KeyPackage));
        var (message, next) = Sender.Commit(
            proposals, isPublic ? WireFormat.PublicMessage : WireFormat.PrivateMessage, hasPath);
        var before = group[3].Serialize();

        TestGroup.AssertSameEpoch(next, group[3].ProcessCommit(message).Next);
        Assert.Equal(before, group[3].Serialize());
    }

    [Fact]
    public void A_commit_that_is_empty_or_removes_needs_a_path()
    {
        var add = new AddProposal(TestGroup.CreatePackage().KeyPackage);

        Expect("needs an update path", new Commit([], null));
        Expect("needs an update path", new Commit(Insider.ByValue(add, new RemoveProposal(1)), null));
    }

    [Fact]
    public void An_invalid_list_of_proposals_is_refused()
    {
        var add = new AddProposal(TestGroup.CreatePackage().KeyPackage);
        var ownUpdate = new UpdateProposal(Sender.SignLeaf(CreateUpdateLeaf()));

        Expect("cannot update the committer", new Commit(Insider.ByValue(ownUpdate), null));
        Expect("cannot remove the committer", new Commit(Insider.ByValue(new RemoveProposal(0)), null));
        Expect("not a member", new Commit(Insider.ByValue(new RemoveProposal(4)), null));
        Expect("more than once", new Commit(Insider.ByValue(new RemoveProposal(1), new RemoveProposal(1)), null));
        Expect("was not received", new Commit([new ProposalOrRef.ByReference(new byte[CipherSuite.HashSize])], null));
        Expect("same signature key", new Commit(Insider.ByValue(add, add), null));
    }

    [Fact]
    public void An_invalid_update_is_refused()
    {
        var leaf = CreateUpdateLeaf();

        Check("leaf's signature", Sender.SignLeaf(leaf, index: 1));
        Check("source Commit", Sender.SignLeaf(leaf with { Source = LeafNodeSource.Commit }));
        Check("reuses a key", Sender.SignLeaf(leaf with { EncryptionKey = Sender.Leaf.EncryptionKey }));
        Check("changing a member's identity", Sender.SignLeaf(leaf with { Identity = group[1].Self.Identity }));

        void Check(string reason, LeafNode update) =>
            Expect(reason, new Commit(Insider.ByValue(new UpdateProposal(update)), null));
    }

    [Fact]
    public void An_invalid_update_path_is_refused()
    {
        var path = CreatePath();
        var lower = path.Nodes[0];
        var root = path.Nodes[1];

        Check("leaf's signature", path with { Leaf = Sender.SignLeaf(path.Leaf, index: 1) });
        Check("source Update", WithLeaf(path.Leaf with { Source = LeafNodeSource.Update }));
        Check("changing a member's identity", WithLeaf(path.Leaf with { Identity = [1] }));
        Check("reuses a key", WithLeaf(path.Leaf with { EncryptionKey = Sender.Leaf.EncryptionKey }));
        Check("same encryption key", WithLeaf(path.Leaf with { EncryptionKey = root.EncryptionKey }));
        Check("parent hash", WithLeaf(path.Leaf with { ParentHash = [] }));
        Check("parent hash", WithRoot(root with { EncryptionKey = DhKem.GenerateKeyPair().PublicKey }));
        Check("reuses a key", WithRoot(root with { EncryptionKey = Sender.State.Tree.GetEncryptionKey(3) }));
        Check("small order", WithRoot(root with { EncryptionKey = new byte[32] }));
        Check("1 nodes instead of 2", path with { Nodes = [lower] });
        Check("wrong number of ciphertexts", path with { Nodes = [lower with { EncryptedPathSecrets = [] }, root] });
        Check(
            "cannot be decrypted", WithRoot(root with { EncryptedPathSecrets = [.. root.EncryptedPathSecrets.Reverse()] }));

        UpdatePath WithLeaf(LeafNode leaf) => path with { Leaf = Sender.SignLeaf(leaf) };
        UpdatePath WithRoot(UpdatePathNode node) => path with { Nodes = [lower, node] };
        void Check(string reason, UpdatePath changed) => Expect(reason, new Commit([], changed));
    }

    [Fact]
    public void A_path_secret_must_match_the_public_keys()
    {
        var staged = group[0].Commit([], []);
        var path = ((Commit)PublicMessage.Decode(staged.Commit).Signed.Content.Body).Path!;
        var context = Sender.State.Context.IncrementEpoch() with { TreeHash = staged.Next.State.Context.TreeHash };
        var hpke = CipherSuite.SetUpHpke("UpdatePathNode"u8, context.Encode());

        path.Nodes[1].EncryptedPathSecrets[1] = hpke.Seal(
            Sender.State.Tree.GetLeaf(3).EncryptionKey, [], CipherSuite.CreateSecret());

        Expect("does not match the public key of node 3", new Commit([], path));
    }

    [Fact]
    public void The_confirmation_tag_and_the_membership_tag_are_checked()
    {
        var outsider =
            PublicMessage.Protect(Sender.Sign(new Commit([], null)), Sender.State.Context, CipherSuite.CreateSecret());

        Expect("confirmation tag", new Commit([], CreatePath()));
        Refusal.Expect("membership tag", group[3], member => member.ProcessCommit(outsider.Encode()));
    }

    [Fact]
    public void A_member_cannot_send_as_another_or_use_up_its_keys()
    {
        var forger = new MlsGroup(Sender.State with { Own = Sender.State.Own with { Index = 1 } });
        var stranger = new Insider(new MlsGroup(Sender.State with { Own = Sender.State.Own with { Index = 9 } }));

        Refusal.Expect("message's signature", group[3], member => member.Decrypt(forger.Encrypt([1])));
        Refusal.Expect("message's signature", group[3], member => member.ProcessCommit(forger.Commit([], []).Commit));
        Refusal.Expect(
            "leaf 9, is not a member", group[3], member => member.ProcessCommit(stranger.Send(new Commit([], null))));
        group.Send(1);
    }

    [Fact]
    public void Padding_must_be_zero()
    {
        var signed = Sender.Sign(new ApplicationData([1]), WireFormat.PrivateMessage);
        byte[] content = [.. TlsWriter.Encode(signed.Content.Body.Write), .. TlsWriter.Encode(signed.WriteAuthData)];

        Refusal.Expect(
            "padding", group[3], member => member.Decrypt(Sender.Encrypt(signed.Content, [.. content, 0, 1, 0])));
        Assert.Equal([1], group[3].Decrypt(Sender.Encrypt(signed.Content, [.. content, 0, 0, 0])).Data);
    }

    [Theory]
    [InlineData(2, "external senders")]
    [InlineData(3, "external proposals")]
    [InlineData(4, "external commits")]
    public void Senders_from_outside_are_refused_by_name(byte senderType, string feature)
    {
        var message = group[0].Commit([], []).Commit;
        message[4 + 1 + group[0].GroupId.Length + sizeof(ulong)] = senderType;

        Refusal.Expect($"not supported: {feature}", group[3], member => member.ProcessCommit(message));
    }

    [Theory]
    [InlineData(4, "PSK")]
    [InlineData(5, "ReInit")]
    [InlineData(6, "ExternalInit")]
    [InlineData(7, "GroupContextExtensions")]
    [InlineData(0x0A0A, "proposal type 0x0A0A")]
    public void Other_proposals_are_refused_by_name(ushort type, string feature)
    {
        var proposal = new OtherProposal(type);

        Expect($"not supported: {feature}", new Commit(Insider.ByValue(proposal), null));
    }

    private void Expect(string reason, Commit commit) =>
        Refusal.Expect(reason, group[3], member => member.ProcessCommit(Sender.Send(commit)));

    private LeafNode CreateUpdateLeaf() => Sender.Leaf.Renew(DhKem.GenerateKeyPair().PublicKey, LeafNodeSource.Update, []);

    private UpdatePath CreatePath() =>
        ((Commit)PublicMessage.Decode(group[0].Commit([], []).Commit).Signed.Content.Body).Path!;

    private sealed record OtherProposal(ushort Type) : Proposal
    {
        public override void Write(TlsWriter writer) => writer.WriteUInt16(Type);

        public override void Validate(RatchetTree tree, LeafPosition sender) => throw new NotSupportedException();
    }
}
