using Vivim.Mls;

namespace Vivim.Tests.Mls;

/// <summary>A valid Welcome in parts, which a test changes before they are hashed, signed and encrypted.</summary>
/// <remarks>
/// The tree has 8 members. Leaves 2 and 4 have committed, and then leaf 0 has added leaf 6, which is unmerged at node 11.
/// Node 13 is the only blank node.
/// </remarks>
internal sealed class WelcomeDraft
{
    private static readonly Lazy<(GroupState, KeyPackageSecrets, byte[]?)> Original = new(CreateOriginal);

    private readonly GroupState state;
    private readonly KeyPackageSecrets newMember;

    public WelcomeDraft()
    {
        (state, newMember, PathSecret) = Original.Value;
        Context = state.Context;
        Nodes = [.. state.Tree.Nodes];
    }

    public GroupContext Context { get; set; }

    public List<Node?> Nodes { get; }

    public byte[]? PathSecret { get; set; }

    public Func<GroupInfo, GroupInfo> BeforeSigning { get; set; } = info => info;

    public Func<GroupInfo, GroupInfo> AfterSigning { get; set; } = info => info;

    public byte[] EncodeTree() =>
        TlsWriter.Encode(writer => writer.WriteList(Nodes, node => writer.WriteOptional(node, present =>
    {
        writer.WriteByte((byte)present.Type);
        present.Write(writer);
    })));

    public void Change<T>(int index, Func<T, T> change)
        where T : Node => Nodes[index] = change((T)Nodes[index]!);

    public MlsGroup? Join() => Join(EncodeTree());

    public MlsGroup? Join(byte[] encodedTree)
    {
        var context = Context with { TreeHash = TlsReader.Decode(encodedTree, RatchetTree.Read).Hash() };
        var schedule = new KeySchedule(CipherSuite.CreateSecret());
        var tag =
            GroupState.StartEpoch(context, state.Tree, state.Own, schedule.DeriveEpochSecret(context)).ConfirmationTag;
        using var signer = new Signer(state.Own.SignatureSeed);
        var info =
            new GroupInfo(context, [new Extension(ExtensionType.RatchetTree, encodedTree)], tag, state.Own.Index, []);
        var welcome =
            Welcome.Create(AfterSigning(BeforeSigning(info).Sign(signer)), schedule, [(newMember.KeyPackage, PathSecret)]);
        return MlsGroup.Join(welcome.Encode(), [newMember]);
    }

    private static (GroupState, KeyPackageSecrets, byte[]?) CreateOriginal()
    {
        var group = new TestGroup(8);
        group.Commit(2, removes: [6]);
        group.Commit(4);
        var package = TestGroup.CreatePackage();
        var staged = group[0].Commit([package.KeyPackage], []);
        var secrets = Welcome.Decode(staged.Welcome).DecryptSecrets(package.KeyPackage, package.InitPrivateKey)!;
        return (staged.Next.State, package, secrets.PathSecret);
    }
}
