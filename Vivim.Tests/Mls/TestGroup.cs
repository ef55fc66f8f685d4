using System.Security.Cryptography;
using Vivim.Mls;

namespace Vivim.Tests.Mls;

/// <summary>All members of one group, with a delivery service that gives every commit to each of them.</summary>
internal sealed class TestGroup
{
    /// <summary>The real time, because ts-mls checks lifetimes against its clock.</summary>
    public static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private SortedDictionary<int, MlsGroup> members =
        new() { [0] = MlsGroup.Create(Guid.NewGuid().ToByteArray(), CreateIdentity()) };

    /// <summary>Creates a group whose first member has added the others in one commit.</summary>
    public TestGroup(int size)
    {
        if (size > 1) Commit(0, adds: size - 1);
    }

    public IReadOnlyList<int> Leaves => [.. members.Keys];

    public MlsGroup this[int leaf] => members[leaf];

    public static LeafIdentity CreateIdentity() =>
        new(RandomNumberGenerator.GetBytes(8), RandomNumberGenerator.GetBytes(32));

    public static KeyPackageSecrets CreatePackage(LeafIdentity? identity = null) =>
        KeyPackageSecrets.Create(identity ?? CreateIdentity(), Now.AddDays(-1), Now.AddDays(1));

    public StagedCommit Commit(int committer, int adds = 0, int[]? removes = null)
    {
        var packages = Enumerable.Range(0, adds).Select(_ => CreatePackage()).ToList();
        var staged = members[committer].Commit([.. packages.Select(package => package.KeyPackage)], removes ?? []);
        List<MlsGroup> next = [staged.Next, .. packages.Select(package => MlsGroup.Join(staged.Welcome, [package])!)];
        foreach (var leaf in Leaves.Except([committer]))
        {
            var processed = members[leaf].ProcessCommit(staged.Commit);
            Assert.Equal(members[committer].Self, processed.Sender);
            Assert.Equal(removes?.Contains(leaf) ?? false, processed.Next is null);
            if (processed.Next is not null) next.Add(processed.Next);
        }

        members = new(next.ToDictionary(member => member.Self.LeafIndex));
        Assert.All(next, member => AssertSameEpoch(staged.Next, member));
        return staged;
    }

    /// <summary>Sends a message, and asserts that every other member reads it.</summary>
    public void Send(int sender)
    {
        var data = RandomNumberGenerator.GetBytes(20);
        var message = members[sender].Encrypt(data);
        foreach (var leaf in Leaves.Except([sender]))
        {
            var received = members[leaf].Decrypt(message);
            Assert.Equal(members[sender].Self, received.Sender);
            Assert.Equal(data, received.Data);
        }
    }

    /// <summary>Replaces a member's group by its serialized copy.</summary>
    public void Restart(int leaf)
    {
        var serialized = members[leaf].Serialize();
        members[leaf] = MlsGroup.Deserialize(serialized);
        Assert.True(serialized.SequenceEqual(members[leaf].Serialize()));
    }

    public static void AssertSameEpoch(MlsGroup expected, MlsGroup? actual)
    {
        Assert.NotNull(actual);
        Assert.Equal(expected.GroupId, actual.GroupId);
        Assert.Equal(expected.Epoch, actual.Epoch);
        Assert.Equal(expected.EpochAuthenticator, actual.EpochAuthenticator);
        Assert.True(expected.Members.SequenceEqual(actual.Members));
    }
}
