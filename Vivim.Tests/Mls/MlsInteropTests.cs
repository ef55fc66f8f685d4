using System.Text;
using Vivim.Faults.Peers;
using Vivim.Mls;

namespace Vivim.Tests.Mls;

/// <summary>Shares a group between our members and clients of ts-mls, which have names.</summary>
/// <remarks>
/// ts-mls 1.6.4 refuses a Welcome, even its own, unless all non-blank nodes above an unmerged leaf have equal lists of
/// unmerged leaves. RFC 9420 §12.4.3.1 asks for less, so only our members join the trees in which the lists differ.
/// It also misses its own removal if the same commit refills its leaf, so that happens only to our members.
/// The web app's clients have patches for these faults, so their groups may take any shape.
/// </remarks>
[SoakTest(SoakPart.Scenarios)]
public sealed class MlsInteropTests : IDisposable
{
    private readonly PeerProcess tsMls;
    private readonly List<string> theirs = [];
    private List<MlsGroup> ours = [];
    private int lastClient;

    public MlsInteropTests()
    {
        Need.NodeJs();
        tsMls = new PeerProcess(Interop.Node, Repository.PathOfScript("interop", "mls.mjs"));
    }

    public void Dispose() => tsMls.Dispose();

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task Both_sides_add_update_remove_and_send_whoever_creates_the_group(bool weCreate, bool isPublic)
    {
        await CreateGroup(weCreate);

        await CommitTheirs("ada", isPublic, addOurs: 2, addTheirs: ["bo"]);
        await CommitOurs(ours[1], addOurs: 1, addTheirs: ["cy", "di"]);
        await CommitTheirs("cy", isPublic);
        await CommitOurs(ours[^1]);
        await CommitOurs(ours[0], removes: [LeafOf("bo")]);
        await CommitTheirs("di", isPublic, removes: [ours[1].Self.LeafIndex]);
        await CommitTheirs("ada", isPublic, addTheirs: ["ed"]);
        await CommitTheirs("ed", isPublic, addOurs: 3);
        await CommitTheirs("ed", isPublic, addOurs: 1, removes: [ours[1].Self.LeafIndex]);
        await CommitOurs(ours[^1], addOurs: 1, removes: [ours[2].Self.LeafIndex]);
        await CommitTheirs("ada", isPublic, removes: [LeafOf("cy")]);
        await CommitOurs(ours[^1], removes: [LeafOf("di"), ours[0].Self.LeafIndex]);

        Assert.Equal(["ada", "ed"], theirs);
        Assert.Equal(5, ours.Count);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task The_web_app_stays_in_a_group_whose_oldest_members_leave(int seed)
    {
        Need.ClientLibrary();
        var random = new Random(seed);
        List<GroupMember> byAge = [];
        await tsMls.Ask("useWebApp", new { });
        await CreateGroup(weCreate: seed % 2 == 0);
        await Step(addOurs: 1, addTheirs: 1, []);
        await Step(random.Next(1, 3), random.Next(1, 3), []);

        // Without its first four leaves, the tree's left half is empty, and no path has the root.
        while (byAge.Count(member => member.LeafIndex < 4) is > 0 and var left)
        {
            await Step(0, 0, [.. byAge.Take(random.Next(1, left + 1))]);
        }

        Assert.Null(ours[0].State.Tree.Nodes[7]);
        await CommitOurs(ours[random.Next(ours.Count)]);
        await CommitTheirs(theirs[random.Next(theirs.Count)], isPublic: true);

        for (var step = 0; step < 6; step++)
        {
            // The youngest member of each side stays.
            var mayLeave = byAge.Except([byAge.Last(IsOurs), byAge.Last(member => !IsOurs(member))]);
            var leaving = mayLeave.Where((_, age) => random.Next(age < 2 ? 2 : 6) == 0).ToList();
            await Step(random.Next(2), random.Next(2), leaving);
        }

        bool IsOurs(GroupMember member) => ours.Exists(one => one.Self == member);

        async Task Step(int addOurs, int addTheirs, List<GroupMember> leaving)
        {
            var staying = ours[0].Members.Except(leaving).ToList();
            var committer = staying[random.Next(staying.Count)];
            string[] names = [.. Enumerable.Range(0, addTheirs).Select(_ => $"web {++lastClient}")];
            int[] removes = [.. leaving.Select(member => member.LeafIndex)];
            if (ours.Find(one => one.Self == committer) is { } own) await CommitOurs(own, addOurs, names, removes);
            else await CommitTheirs(Encoding.UTF8.GetString(committer.Identity), isPublic: true, addOurs, names, removes);
            byAge = [.. byAge.Except(leaving).Union(ours[0].Members)];
        }
    }

    private int LeafOf(string name) =>
        ours[0].Members.Single(member => member.Identity.SequenceEqual(Encoding.UTF8.GetBytes(name))).LeafIndex;

    /// <summary>Creates a group of one of ours and "ada".</summary>
    private async Task CreateGroup(bool weCreate)
    {
        byte[] groupId = [1, 2, 3];
        if (weCreate)
        {
            ours.Add(MlsGroup.Create(groupId, TestGroup.CreateIdentity()));
            await CommitOurs(ours[0], addTheirs: ["ada"]);
            return;
        }

        await tsMls.Ask("createKeyPackage", new { name = "ada" });
        await tsMls.Ask("createGroup", new { name = "ada", groupId });
        theirs.Add("ada");
        await CommitTheirs("ada", isPublic: false, addOurs: 1);
    }

    private async Task<(List<KeyPackageSecrets> Ours, List<KeyPackage> All)> CreatePackages(int count, string[] names)
    {
        var secrets = Enumerable.Range(0, count).Select(_ => TestGroup.CreatePackage()).ToList();
        var packages = secrets.ConvertAll(secret => secret.KeyPackage);
        foreach (var name in names)
        {
            packages.Add(KeyPackage.Decode((await tsMls.Ask("createKeyPackage", new { name })).GetBytesFromBase64()));
            packages[^1].Validate(TestGroup.Now);
        }

        return (secrets, packages);
    }

    private async Task CommitOurs(MlsGroup committer, int addOurs = 0, string[]? addTheirs = null, int[]? removes = null)
    {
        var (secrets, packages) = await CreatePackages(addOurs, addTheirs ?? []);
        var staged = committer.Commit(packages, removes ?? []);
        await DeliverCommit(theirSender: null, staged.Commit, removes ?? [], staged.Next);
        await Welcome(staged.Welcome, secrets, addTheirs ?? []);
    }

    private async Task CommitTheirs(
        string name, bool isPublic, int addOurs = 0, string[]? addTheirs = null, int[]? removes = null)
    {
        removes ??= [];
        var (secrets, packages) = await CreatePackages(addOurs, addTheirs ?? []);
        var sent =
            await tsMls.Ask("commit", new { name, isPublic, adds = packages.Select(package => package.Encode()), removes });
        await DeliverCommit(name, sent.GetProperty("commit").GetBytesFromBase64(), removes);
        var welcome = sent.TryGetProperty("welcome", out var text) ? text.GetBytesFromBase64() : null;
        await Welcome(welcome, secrets, addTheirs ?? []);
    }

    private async Task DeliverCommit(string? theirSender, byte[] message, int[] removes, MlsGroup? ourSender = null)
    {
        foreach (var name in theirs.Where(name => name != theirSender).ToList())
        {
            await tsMls.Ask("receive", new { name, message });
            var isRemoved =
                (await tsMls.Ask("describe", new { name })).GetProperty("status").GetString() == "removedFromGroup";
            Assert.Equal(removes.Contains(LeafOf(name)), isRemoved);
            if (isRemoved) theirs.Remove(name);
        }

        var next =
            ours.ConvertAll(member => member.Self == ourSender?.Self ? ourSender : member.ProcessCommit(message).Next);
        Assert.Equal(ours.Select(member => removes.Contains(member.Self.LeafIndex)), next.Select(member => member is null));
        ours = [.. next.OfType<MlsGroup>()];
    }

    /// <summary>Lets the new members join, and checks the epoch.</summary>
    private async Task Welcome(byte[]? welcome, List<KeyPackageSecrets> secrets, string[] names)
    {
        ours.AddRange(secrets.Select(secret => MlsGroup.Join(welcome, [secret])!));
        foreach (var name in names)
        {
            await tsMls.Ask("join", new { name, welcome });
            theirs.Add(name);
        }

        await AssertSameEpoch();
        await ExchangeMessages();
    }

    private async Task AssertSameEpoch()
    {
        Assert.Equal(ours.Count + theirs.Count, ours[0].Members.Count);
        Assert.All(ours, member => TestGroup.AssertSameEpoch(ours[0], member));
        foreach (var name in theirs)
        {
            var state = await tsMls.Ask("describe", new { name });
            Assert.Equal(ours[0].Epoch, state.GetProperty("epoch").GetUInt64());
            Assert.Equal(ours[0].EpochAuthenticator, state.GetProperty("authenticator").GetBytesFromBase64());
        }
    }

    /// <summary>Every member sends twice, and every member of the other implementation reads it.</summary>
    private async Task ExchangeMessages()
    {
        foreach (var data in new[] { "hello"u8.ToArray(), new byte[300] })
        {
            foreach (var message in ours.Select(member => member.Encrypt(data)))
            {
                foreach (var name in theirs)
                {
                    Assert.Equal(data, (await tsMls.Ask("receive", new { name, message })).GetBytesFromBase64());
                }
            }

            foreach (var name in theirs)
            {
                var message = (await tsMls.Ask("send", new { name, data })).GetBytesFromBase64();
                foreach (var received in ours.Select(member => member.Decrypt(message)))
                {
                    Assert.Equal(LeafOf(name), received.Sender.LeafIndex);
                    Assert.Equal(data, received.Data);
                }
            }
        }
    }
}
