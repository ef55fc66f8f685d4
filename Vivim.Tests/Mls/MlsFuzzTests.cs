using FsCheck;
using Vivim.Mls;

namespace Vivim.Tests.Mls;

/// <summary>
/// Mutates the input of every decoder, and allows no exception but <see cref="MlsException"/>. What is signed or
/// encrypted is also mutated before that, as a member could. The seed fixes the mutations, but keys are always fresh.
/// </summary>
public sealed class MlsFuzzTests
{
    private static readonly TestGroup Group = new(4);
    private static readonly KeyPackageSecrets Package = TestGroup.CreatePackage();
    private static readonly StagedCommit Staged = Group[0].Commit([Package.KeyPackage], [1]);
    private static readonly Insider Sender = new(Group[0]);

    [SeededProperty(200)]
    public void A_mutated_key_package_is_refused(DoNotSize<int> seed) =>
        AssertRefused(Package.KeyPackage.Encode(), seed, bytes => KeyPackage.Decode(bytes).Validate(TestGroup.Now));

    [SeededProperty(200)]
    public void A_mutated_message_is_refused(DoNotSize<int> seed)
    {
        AssertRefused(Staged.Commit, seed, bytes => Group[3].ProcessCommit(bytes));
        AssertRefused(Copy(0).Encrypt([1, 2, 3]), seed, bytes => Copy(3).Decrypt(bytes));
    }

    [SeededProperty]
    public void A_mutated_Welcome_is_refused_or_addressed_to_nobody(DoNotSize<int> seed) =>
        AssertRefused(
            Staged.Welcome!,
            seed,
            bytes => _ = MlsGroup.Join(bytes, [Package]) ?? throw new MlsException("not addressed"));

    [SeededProperty]
    public void A_commit_that_is_mutated_and_then_signed_is_refused(DoNotSize<int> seed)
    {
        var commit = TlsWriter.Encode(PublicMessage.Decode(Staged.Commit).Signed.Content.Body.Write);

        AssertRefused(commit, seed, bytes => Group[3].ProcessCommit(Sender.Send(new RawBody(ContentType.Commit, bytes))));
    }

    [SeededProperty]
    public void A_tree_that_is_mutated_and_then_signed_is_refused(DoNotSize<int> seed)
    {
        var draft = new WelcomeDraft();

        AssertRefused(draft.EncodeTree(), seed, bytes => draft.Join(bytes));
    }

    [SeededProperty]
    public void A_mutated_HPKE_ciphertext_is_refused(DoNotSize<int> seed)
    {
        var sealedData = TlsWriter.Encode(Hpke.Seal(Package.KeyPackage.InitKey, [], [], [1, 2, 3]).Write);

        AssertRefused(
            sealedData,
            seed,
            bytes => Hpke.Open(Package.InitPrivateKey, TlsReader.Decode(bytes, HpkeCiphertext.Read), [], []));
    }

    [SeededProperty(200)]
    public void What_a_Welcome_or_a_PrivateMessage_encrypts_decodes_canonically_or_is_refused(DoNotSize<int> seed)
    {
        using var signer = new Signer(Sender.State.Own.SignatureSeed);

        Check(CommitBuilder.CreateGroupInfo(Sender.State, signer).Write, bytes => TlsReader.Decode(bytes, GroupInfo.Read).Write);
        Check(
            new GroupSecrets(new byte[32], new byte[32]).Write, bytes => TlsReader.Decode(bytes, GroupSecrets.Read).Write);
        Check(new SenderData(1, 2, new byte[4]).Write, bytes => TlsReader.Decode(bytes, SenderData.Read).Write);

        void Check(Action<TlsWriter> write, Func<byte[], Action<TlsWriter>> decode)
        {
            var mutated = Mutate(TlsWriter.Encode(write), seed);
            AssertOnlyMlsException(() => Assert.Equal(mutated, TlsWriter.Encode(decode(mutated))));
        }
    }

    [SeededProperty(60)]
    public void A_mutated_group_state_fails_only_with_MlsException_when_it_is_loaded_and_used(DoNotSize<int> seed)
    {
        var member = Copy(3);
        var sender = Copy(0);
        member.Decrypt(sender.Encrypt([1]));
        var mutated = Mutate(member.Serialize(), seed);

        AssertOnlyMlsException(() => MlsGroup.Deserialize(mutated).Encrypt([1]));
        AssertOnlyMlsException(() => MlsGroup.Deserialize(mutated).Decrypt(sender.Encrypt([1])));
        AssertOnlyMlsException(() => MlsGroup.Deserialize(mutated).ProcessCommit(Staged.Commit));
        AssertOnlyMlsException(() => MlsGroup.Deserialize(mutated).Commit([], [1]));
    }

    [SeededProperty]
    public void Mutated_keys_fail_only_with_MlsException(DoNotSize<int> seed)
    {
        AssertOnlyMlsException(
            () => MlsGroup.Join(Staged.Welcome, [KeyPackageSecrets.Deserialize(Mutate(Package.Serialize(), seed))]));
        AssertOnlyMlsException(() => EdwardsKeys.ToX25519PublicKey(Mutate(Package.KeyPackage.SignatureKey, seed)));
    }

    private static MlsGroup Copy(int leaf) => new(Group[leaf].State);

    private static byte[] Mutate(byte[] bytes, DoNotSize<int> seed) => Mutation.Of(bytes, new System.Random(seed.Item));

    private static void AssertRefused(byte[] valid, DoNotSize<int> seed, Action<byte[]> receive)
    {
        var mutated = Mutate(valid, seed);
        if (!mutated.SequenceEqual(valid)) Assert.Throws<MlsException>(() => receive(mutated));
    }

    private static void AssertOnlyMlsException(Action action)
    {
        var exception = Record.Exception(action);
        Assert.True(exception is null or MlsException, $"{exception}");
    }

    private sealed record RawBody(ContentType Type, byte[] Bytes) : MessageBody
    {
        public override ContentType ContentType => Type;

        public override void Write(TlsWriter writer) => writer.WriteBytes(Bytes);
    }
}
