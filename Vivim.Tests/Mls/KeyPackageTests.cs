using Vivim.Mls;

namespace Vivim.Tests.Mls;

public sealed class KeyPackageTests
{
    private const ushort Grease = 0x2A2A;

    private static readonly Extension GreaseExtension = new((ExtensionType)Grease, [1, 2]);

    [Fact]
    public void A_package_is_valid_for_its_lifetime_which_commits_do_not_check()
    {
        var start = TestGroup.Now.AddYears(-1);
        var end = start.AddDays(1);
        var secrets = KeyPackageSecrets.Create(TestGroup.CreateIdentity(), start, end);
        var package = secrets.KeyPackage;

        package.Validate(start);
        package.Validate(end);

        Refusal.Expect("has not begun", () => package.Validate(start.AddSeconds(-1)));
        Refusal.Expect("has expired", () => package.Validate(end.AddSeconds(1)));
        Assert.NotNull(MlsGroup.Join(new TestGroup(1)[0].Commit([package], []).Welcome, [secrets]));
    }

    [Fact]
    public void A_package_lasts_at_most_367_days()
    {
        var start = TestGroup.Now.AddDays(-1);
        var endless = Insider.CreatePackage(leaf => leaf with { Lifetime = new Lifetime(0, ulong.MaxValue) });

        Create(TestGroup.Now.AddDays(365)).Validate(TestGroup.Now);
        Create(start.AddDays(367)).Validate(TestGroup.Now);

        Refusal.Expect("longer than 367 days", () => Create(start.AddDays(367).AddSeconds(1)).Validate(TestGroup.Now));
        Refusal.Expect("longer than 367 days", () => endless.Validate(TestGroup.Now));

        KeyPackage Create(DateTimeOffset end) =>
            KeyPackageSecrets.Create(TestGroup.CreateIdentity(), start, end).KeyPackage;
    }

    [Fact]
    public void A_package_needs_a_seed_of_32_bytes_and_a_lifetime()
    {
        Refusal.Expect("32 bytes", () => TestGroup.CreatePackage(new LeafIdentity([1], new byte[31])));
        Refusal.Expect("ends before", () =>
            KeyPackageSecrets.Create(TestGroup.CreateIdentity(), TestGroup.Now, TestGroup.Now.AddDays(-1)));
    }

    [Fact]
    public void The_init_key_opens_what_is_sealed_to_it()
    {
        var secrets = TestGroup.CreatePackage();

        Assert.Equal([1], Hpke.Open(secrets.InitPrivateKey, Hpke.Seal(secrets.KeyPackage.InitKey, [], [], [1]), [], []));
    }

    [Fact]
    public void GREASE_and_unknown_extensions_are_tolerated()
    {
        var capabilities = new Capabilities([1, Grease], [Grease, 1], [Grease], [Grease], [Grease, 1]);
        var package = Insider.CreatePackage(
            leaf => leaf with { Capabilities = capabilities, Extensions = [GreaseExtension, new(ExtensionType.ApplicationId, [0])] },
            extensions: [GreaseExtension]);
        var group = new TestGroup(2);

        var staged = group[0].Commit([KeyPackage.Decode(package.Encode())], []);

        TestGroup.AssertSameEpoch(staged.Next, group[1].ProcessCommit(staged.Commit).Next);
    }

    [Fact]
    public void An_invalid_package_is_neither_valid_nor_added_nor_accepted_in_a_commit()
    {
        var group = new TestGroup(2);
        var key = DhKem.GenerateKeyPair().PublicKey;
        var encoded = TestGroup.CreatePackage().KeyPackage.Encode();
        encoded[^1] ^= 1;

        Check("key package's signature", KeyPackage.Decode(encoded));
        Check("leaf's signature", Insider.CreatePackage(leaf => leaf with { SignatureKey = group[0].Self.SignatureKey }));
        Check("source Update", Insider.CreatePackage(leaf => leaf with { Source = LeafNodeSource.Update }));
        Check("init key equals", Insider.CreatePackage(leaf => leaf with { EncryptionKey = key }, initKey: key));
        Check("small order", Insider.CreatePackage(leaf => leaf, initKey: new byte[32]));
        Check("small order", Insider.CreatePackage(leaf => leaf with { EncryptionKey = new byte[32] }));
        Check("32 bytes", Insider.CreatePackage(leaf => leaf with { EncryptionKey = [9] }));
        Check("its own extension 0x2A2A", Insider.CreatePackage(leaf => leaf with { Extensions = [GreaseExtension] }));
        Check("protocol version 1", With(Capabilities.Own with { Versions = [2] }));
        Check("cipher suite 0x0001", With(Capabilities.Own with { CipherSuites = [3] }));
        Check("basic credentials", With(Capabilities.Own with { Credentials = [2] }));

        static KeyPackage With(Capabilities capabilities) =>
            Insider.CreatePackage(leaf => leaf with { Capabilities = capabilities });

        void Check(string reason, KeyPackage package)
        {
            var commit = new Insider(group[0]).Send(new Commit(Insider.ByValue(new AddProposal(package)), null));
            Assert.False(group[0].CanAdd(package));
            Refusal.Expect(reason, () => package.Validate(TestGroup.Now));
            Refusal.Expect(reason, group[0], member => member.Commit([package], []));
            Refusal.Expect(reason, group[1], member => member.ProcessCommit(commit));
        }
    }

    [Fact]
    public void A_package_with_an_encryption_key_of_the_tree_is_not_added()
    {
        var group = new TestGroup(2)[0];
        var package = Insider.CreatePackage(leaf => leaf with { EncryptionKey = group.State.Tree.GetEncryptionKey(2) });

        Assert.False(group.CanAdd(package));
        Refusal.Expect("same encryption key", group, member => member.Commit([package], []));
    }

    [Theory]
    [InlineData(1, 2, "not supported: protocol version 2")]
    [InlineData(3, 3, "expected wire format KeyPackage, but found Welcome")]
    [InlineData(5, 2, "not supported: protocol version 2")]
    [InlineData(7, 2, "not supported: cipher suite 0x0002")]
    [InlineData(108, 2, "not supported: X.509 credentials")]
    [InlineData(108, 9, "not supported: credential type 0x0009")]
    public void Other_versions_suites_and_credentials_are_refused_by_name(int offset, byte value, string reason)
    {
        var encoded = TestGroup.CreatePackage().KeyPackage.Encode();
        encoded[offset] = value;

        Refusal.Expect(reason, () => KeyPackage.Decode(encoded));
    }

    [Fact]
    public void Repeated_or_too_many_extensions_are_refused()
    {
        Extension[] many = [.. Enumerable.Range(1_000, 257).Select(type => new Extension((ExtensionType)type, []))];

        Refusal.Expect("two extensions of one type", () => Recode([GreaseExtension, GreaseExtension]));
        Refusal.Expect("more than 256 items", () => Recode(many));

        static void Recode(Extension[] extensions) =>
            KeyPackage.Decode(Insider.CreatePackage(leaf => leaf, extensions: extensions).Encode());
    }
}
