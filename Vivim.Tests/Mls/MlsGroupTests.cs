using FsCheck;
using Vivim.Mls;

namespace Vivim.Tests.Mls;

public sealed class MlsGroupTests
{
    [Fact]
    public void A_creator_adds_a_member_and_both_send()
    {
        var identity = TestGroup.CreateIdentity();
        var created = MlsGroup.Create([1, 2, 3], identity);
        var secrets = KeyPackageSecrets.Deserialize(TestGroup.CreatePackage().Serialize());
        var package = KeyPackage.Decode(secrets.KeyPackage.Encode());

        var (alice, _, welcome) = created.Commit([package], []);
        var bob = MlsGroup.Join(welcome, [secrets])!;

        TestGroup.AssertSameEpoch(alice, bob);
        Assert.Equal([1, 2, 3], bob.GroupId);
        Assert.Equal(1UL, bob.Epoch);
        Assert.Equal(identity.Identity, bob.Members[0].Identity);
        Assert.Equal(new GroupMember(1, package.Identity, package.SignatureKey), bob.Self);
        Assert.Equal("hello"u8, bob.Decrypt(alice.Encrypt("hello"u8)).Data);
        Assert.Empty(alice.Decrypt(bob.Encrypt([])).Data);
    }

    [SeededProperty(4)]
    public void Random_adds_removes_and_restarts_keep_all_members_equal(DoNotSize<int> seed)
    {
        var random = new System.Random(seed.Item);
        var group = new TestGroup(random.Next(1, 7));
        for (var epoch = 0; epoch < 12; epoch++)
        {
            var committer = Pick();
            group.Restart(Pick());
            var removes = group.Leaves.Where(leaf => leaf != committer && random.Next(6) == 0).ToArray();
            group.Commit(committer, adds: random.Next(3), removes);
            group.Send(Pick());
        }

        int Pick() => group.Leaves[random.Next(group.Leaves.Count)];
    }

    [Fact]
    public void A_Welcome_is_opened_by_the_candidate_to_which_it_is_addressed()
    {
        var addressed = TestGroup.CreatePackage();
        var other = TestGroup.CreatePackage();
        var staged = new TestGroup(1)[0].Commit([addressed.KeyPackage], []);

        Assert.Null(MlsGroup.Join(staged.Welcome, [other]));
        TestGroup.AssertSameEpoch(staged.Next, MlsGroup.Join(staged.Welcome, [other, addressed]));
        Assert.Null(staged.Next.Commit([], []).Welcome);
    }

    [Fact]
    public void One_key_package_serves_several_groups()
    {
        var secrets = TestGroup.CreatePackage();
        foreach (var size in new[] { 1, 3 })
        {
            var staged = new TestGroup(size)[0].Commit([secrets.KeyPackage], []);
            TestGroup.AssertSameEpoch(staged.Next, MlsGroup.Join(staged.Welcome, [secrets]));
        }
    }

    [Fact]
    public void Of_two_commits_for_one_epoch_the_loser_follows_the_winner()
    {
        var group = new TestGroup(3);
        var before = group[1].Serialize();
        var winner = group[0].Commit([], []);
        var loser = group[1].Commit([TestGroup.CreatePackage().KeyPackage], [2]);

        var next = group[1].ProcessCommit(winner.Commit).Next!;

        Assert.Equal(before, group[1].Serialize());
        TestGroup.AssertSameEpoch(winner.Next, next);
        Refusal.Expect("for epoch 1", winner.Next, member => member.ProcessCommit(loser.Commit));
        Refusal.Expect("for epoch 1", next, member => member.ProcessCommit(winner.Commit));
        Refusal.Expect("cannot be decrypted", winner.Next, member => member.Decrypt(loser.Next.Encrypt([1])));
    }

    [Fact]
    public void A_removed_member_cannot_read_or_send_even_if_its_leaf_is_reused()
    {
        var group = new TestGroup(4);
        var removed = group[2];

        group.Commit(0, adds: 1, removes: [2]);

        var state = removed.State;
        var pretender = new MlsGroup(state with { Context = group[0].State.Context });
        Assert.NotEqual(removed.Self, group[2].Self);
        Refusal.Expect("for epoch 2", removed, member => member.Decrypt(group[0].Encrypt([1])));
        Refusal.Expect("for epoch 1", group[0], member => member.Decrypt(removed.Encrypt([1])));
        Refusal.Expect("cannot be decrypted", () => pretender.Decrypt(group[0].Encrypt([1])));
        Refusal.Expect("cannot be decrypted", () => group[0].Decrypt(pretender.Encrypt([1])));
        Assert.All(group[0].State.Tree.Nodes.OfType<Node>(), node => Assert.Null(state.Own.Keys.Find(node.EncryptionKey)));
    }

    [Fact]
    public void The_last_member_goes_on_alone_and_adds_again()
    {
        var group = new TestGroup(5);

        group.Commit(4, removes: [0, 1, 2, 3]);
        group.Commit(4);
        group.Commit(4, adds: 1);
        group.Commit(0, removes: [4]);

        Assert.Equal([0], group.Leaves);
        Assert.Equal(1, group[0].State.Tree.LeafCount);
    }

    [Fact]
    public void A_replayed_or_overtaken_message_is_refused_also_after_a_restart()
    {
        var group = new TestGroup(2);
        var first = group[0].Encrypt([1]);
        var second = group[0].Encrypt([2]);

        Assert.Equal([2], group[1].Decrypt(second).Data);
        group.Restart(0);
        group.Restart(1);

        Refusal.Expect("generation 1 is a replay", group[1], member => member.Decrypt(second));
        Refusal.Expect("generation 0 is a replay", group[1], member => member.Decrypt(first));
        group.Send(0);
    }

    [Fact]
    public void A_message_may_skip_10000_generations_and_no_more()
    {
        var group = new TestGroup(2);
        var state = group[0].State;
        var sender =
            new MlsGroup(state with { SecretTree = state.SecretTree.TakeKey(0, ContentType.Application, 9_999).Remainder });
        var atLimit = sender.Encrypt([1]);
        var beyond = sender.Encrypt([2]);

        Refusal.Expect("skips more than 10000", group[1], member => member.Decrypt(beyond));
        Assert.Equal([1], group[1].Decrypt(atLimit).Data);
        Assert.Equal([2], group[1].Decrypt(beyond).Data);
    }

    [Fact]
    public void A_message_with_any_byte_altered_is_refused_and_consumes_nothing()
    {
        var group = new TestGroup(2);
        var message = group[0].Encrypt([7]);
        var commit = group[0].Commit([], []).Commit;

        Assert.All(AlterEachByte(message), altered => Assert.Throws<MlsException>(() => group[1].Decrypt(altered)));
        Assert.All(AlterEachByte(commit), altered => Assert.Throws<MlsException>(() => group[1].ProcessCommit(altered)));
        Assert.Equal([7], group[1].Decrypt(message).Data);

        static IEnumerable<byte[]> AlterEachByte(byte[] bytes) =>
            bytes.Select((value, index) => (byte[])[.. bytes[..index], (byte)(value ^ 1), .. bytes[(index + 1)..]]);
    }

    [Fact]
    public void A_message_of_the_wrong_group_kind_or_sender_is_refused()
    {
        var group = new TestGroup(2);
        var message = group[0].Encrypt([1]);
        var staged = group[0].Commit([TestGroup.CreatePackage().KeyPackage], []);

        Refusal.Expect("another group", new TestGroup(2)[1], member => member.Decrypt(message));
        Refusal.Expect("expected content type Commit", group[1], member => member.ProcessCommit(message));
        Refusal.Expect("expected content type Application", group[1], member => member.Decrypt(staged.Commit));
        Refusal.Expect("found Welcome", group[1], member => member.ProcessCommit(staged.Welcome));
        Refusal.Expect("its own message", group[0], member => member.Decrypt(message));
        Refusal.Expect("its own message", group[0], member => member.ProcessCommit(staged.Commit));
    }

    [Fact]
    public void Messages_are_padded_to_64_bytes_and_have_a_random_reuse_guard()
    {
        var sender = new TestGroup(1)[0];
        var saved = sender.Serialize();

        var sizes =
            Enumerable.Range(0, 130).Select(size => CiphertextOf(sender.Encrypt(new byte[size])).Length - AeadKey.TagSize);

        Assert.Equal([128, 192, 256], sizes.Distinct());
        Assert.NotEqual(
            CiphertextOf(MlsGroup.Deserialize(saved).Encrypt([1])),
            CiphertextOf(MlsGroup.Deserialize(saved).Encrypt([1])));

        static byte[] CiphertextOf(byte[] message) => PrivateMessage.Decode(message).Ciphertext;
    }

    [Fact]
    public void The_secrets_behind_a_message_key_leave_the_serialized_state_when_it_is_used()
    {
        var group = new TestGroup(2);
        var encryptionSecret = TlsWriter.Encode(group[0].State.SecretTree.Write)[6..^1];
        var leafSecret = CipherSuite.ExpandWithLabel(encryptionSecret, "tree"u8, "left"u8, 32);
        var used = new Ratchet(CipherSuite.DeriveSecret(leafSecret, "application"u8), 0);

        group.Send(0);

        foreach (var leaf in group.Leaves)
        {
            Assert.True(Holds(group[leaf], used.Advance().Secret));
            Assert.DoesNotContain(
                [encryptionSecret, leafSecret, used.Secret, used.DeriveKey().Key],
                secret => Holds(group[leaf], secret));
        }
    }

    [Fact]
    public void The_next_epoch_keeps_neither_replaced_private_keys_nor_old_secrets()
    {
        var group = new TestGroup(2);
        var old = group[1].State;
        byte[][] publicKeys = [old.Tree.GetEncryptionKey(1), old.Tree.GetEncryptionKey(2)];
        byte[][] secrets =
            [old.Secrets.InitSecret, old.Secrets.SenderDataSecret, .. publicKeys.Select(key => old.Own.Keys.Find(key)!.PrivateKey)];
        Assert.All(secrets, secret => Assert.True(Holds(group[1], secret)));

        group.Commit(1);

        Assert.DoesNotContain(secrets, secret => Holds(group[1], secret));
    }

    [Fact]
    public void A_client_is_added_again_only_by_the_commit_that_removes_it()
    {
        var identity = TestGroup.CreateIdentity();
        var first = TestGroup.CreatePackage(identity);
        var second = TestGroup.CreatePackage(identity);
        var creator = new TestGroup(1)[0];
        var group = creator.Commit([first.KeyPackage], []).Next;

        Assert.True(creator.CanAdd(second.KeyPackage));
        Assert.False(group.CanAdd(second.KeyPackage));
        Refusal.Expect("same signature key", creator, member => member.Commit([first.KeyPackage, second.KeyPackage], []));
        Refusal.Expect("same signature key", group, member => member.Commit([second.KeyPackage], []));
        var staged = group.Commit([second.KeyPackage], [1]);
        TestGroup.AssertSameEpoch(staged.Next, MlsGroup.Join(staged.Welcome, [first, second]));
    }

    [Theory]
    [InlineData(new[] { 0 }, "cannot remove the committer")]
    [InlineData(new[] { 1, 1 }, "more than once")]
    [InlineData(new[] { 3 }, "not a member")]
    [InlineData(new[] { -1 }, "not a member")]
    [InlineData(new[] { int.MaxValue }, "not a member")]
    public void An_invalid_remove_is_not_committed(int[] removes, string reason) =>
        Refusal.Expect(reason, new TestGroup(3)[0], member => member.Commit([], removes));

    [Fact]
    public void A_group_holds_1000_members_and_no_more()
    {
        var packages = Enumerable.Range(0, 1_000).Select(_ => TestGroup.CreatePackage()).ToList();
        var staged = new TestGroup(1)[0].Commit([.. packages.Skip(1).Select(package => package.KeyPackage)], []);
        var last = MlsGroup.Deserialize(MlsGroup.Join(staged.Welcome, [packages[^1]])!.Serialize());

        Assert.Equal(1_000, last.Members.Count);
        Assert.Equal([1], last.Decrypt(staged.Next.Encrypt([1])).Data);
        Assert.False(last.CanAdd(packages[0].KeyPackage));
        Refusal.Expect("at most 1000 members", () => last.Commit([packages[0].KeyPackage], []));
    }

    [Fact]
    public void Changing_an_array_that_was_passed_or_returned_does_not_change_the_group()
    {
        var identity = TestGroup.CreateIdentity();
        byte[] groupId = [1];
        var group = MlsGroup.Create(groupId, identity);
        var before = group.Serialize();

        byte[][] arrays =
            [groupId, identity.Identity, identity.SignatureSeed, group.GroupId, group.EpochAuthenticator, group.Self.Identity];
        Array.ForEach(arrays, Array.Clear);

        Assert.Equal(before, group.Serialize());
    }

    [Fact]
    public void A_state_of_another_format_version_is_refused()
    {
        Refusal.Expect("format version 2", () => MlsGroup.Deserialize([0, 2, .. new TestGroup(1)[0].Serialize()[2..]]));
        Refusal.Expect("format version 2", () =>
            KeyPackageSecrets.Deserialize([0, 2, .. TestGroup.CreatePackage().Serialize()[2..]]));
    }

    private static bool Holds(MlsGroup group, byte[] secret) => group.Serialize().AsSpan().IndexOf(secret) >= 0;
}
