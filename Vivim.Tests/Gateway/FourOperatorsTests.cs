using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Gateway;

/// <summary>Four independent operators each run a whole node in its own actor system.</summary>
public abstract class FourOperatorsTests : IAsyncLifetime
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-operators-");
    private protected readonly SigningKey[] keys = [.. Enumerable.Range(0, 4).Select(i => Person.KeyOf($"operator {i}"))];
    private protected readonly OperatorNode[] nodes;

    /// <param name="network">Null for the real transport.</param>
    private protected FourOperatorsTests(PeerNetwork? network)
    {
        var genesis = TestChain.GenesisWith(new ChainParameters { BlockIntervalMs = 250, EmptyBlockIntervalMs = 2_000 }) with
        {
            Validators = [.. keys.Select(key => new GenesisValidator(Did.OfKey(key.PublicKey).ToString(), 1))],
        };
        nodes = [.. keys.Select((key, i) => OperatorNode.Prepare(i, folder, network, genesis, key))];
        if (network is null) OperatorNode.ConnectAll(nodes);
    }

    public async ValueTask InitializeAsync() => await Task.WhenAll(nodes.Select(node => node.Start()));

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes) await node.DisposeAsync();
        folder.Delete(recursive: true);
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Each_takes_transactions_and_all_execute_the_same_chain()
    {
        var people = Enumerable.Range(0, 40).Select(i => new Person($"person {i}")).ToList();
        for (var i = 0; i < people.Count; i++) await nodes[i % 4].Submit(people[i].Register());
        await Committed(nodes, people);
        await AssertOneChain(nodes);
    }

    [Fact]
    public async Task Three_go_on_without_the_fourth_which_catches_up_when_it_is_back()
    {
        await Task.WhenAll(nodes.Select(node => node.Reaches(2)));
        await nodes[3].Stop();
        var before = (await nodes[0].Tip()).Height;
        var people = Enumerable.Range(0, 9).Select(i => new Person($"person {i}")).ToList();
        for (var i = 0; i < people.Count; i++) await nodes[i % 3].Submit(people[i].Register());
        await Committed(nodes[..3], people);
        var ahead = (await nodes[0].Reaches(before + 4)).Height;
        await nodes[3].Start();
        await nodes[3].Reaches(ahead);
        await Committed(nodes, people);
        await AssertOneChain(nodes);
    }

    [Fact]
    public async Task Halves_that_cannot_reach_each_other_commit_nothing_and_go_on_when_they_can()
    {
        await Task.WhenAll(nodes.Select(node => node.Reaches(1)));
        foreach (var (one, other) in new[] { (0, 2), (0, 3), (1, 2), (1, 3) }) await Cut(one, other);

        // A quorum needs a vote from before the cut, so only the next height can still be committed, however late.
        var last = (await Task.WhenAll(nodes.Select(node => node.Tip()))).Max(tip => tip.Height) + 1;
        var person = new Person("split");
        await nodes[0].Submit(person.Register());
        // No event marks a commit that never comes. Within 4 s, connected nodes commit a transaction and a block that certifies it.
        await Task.Delay(TimeSpan.FromSeconds(4));
        var later = await Task.WhenAll(nodes.Select(node => node.Tip()));
        Assert.All(later, tip => Assert.InRange(tip.Height, 1UL, last));
        Assert.All(nodes, node => Assert.Null(node.Chain.Find(person.Register().IdOn(TestChain.ChainId))));

        Heal();
        await Committed(nodes, [person]);
        await AssertOneChain(nodes);
    }

    /// <summary>Returns when nothing passes between two nodes any more, in either direction.</summary>
    private protected abstract Task Cut(int one, int other);

    private protected abstract void Heal();

    /// <summary>Checks what only this kind of network can tell: that no node has done anything wrong.</summary>
    private protected abstract void AssertHonest();

    private protected static async Task Committed(IReadOnlyList<OperatorNode> all, IReadOnlyList<Person> people)
    {
        foreach (var node in all)
        {
            foreach (var person in people) await node.Commits(person.Register());
        }
    }

    /// <summary>The nodes have the same blocks, each certified by a quorum, and no validator has said two things.</summary>
    private protected async Task AssertOneChain(IReadOnlyList<OperatorNode> all)
    {
        var tips = await Task.WhenAll(all.Select(node => node.Tip()));
        for (var height = 1UL; height <= tips.Min(tip => tip.Height); height++)
        {
            var records = all.Select(node => node.Chain.Read(height)!).ToList();
            Assert.Single(records.Select(record => Hash256.Of(record.Block)).Distinct());
            Assert.All(records, record => Assert.InRange(CommitCertificate.FromBytes(record.Certificate).Signatures.Count, 3, 4));
            Assert.All(records, record => Assert.Equal(records[0].Receipts, record.Receipts));
        }

        AssertHonest();
        Assert.All(all, node => Assert.Null(node.Fault));
    }
}
