using Vivim.Ledger;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Transactions;
using Vivim.Simulator.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

/// <summary>
/// Each rules-version has a chain that is kept as files. A change of what it replays to changes the rules of every chain there is.
/// tests/golden-chain/README.md says when one may be written anew.
/// </summary>
public sealed class GoldenChainTests
{
    private static readonly ChainParameters Parameters = TestChain.Parameters with
    {
        QuotaWindowHeights = 5,
        QuotaActions = 20,
        MaxRegistrations = 12,
    };

    private static readonly GoldenChain[] ByVersion = [new("golden-chain", MakeVersion1()), new("golden-chain-2", MakeVersion2())];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_golden_chain_is_executed_to_the_same_roots(int version)
    {
        var golden = ByVersion[version - 1];
        var (verifier, expected) = (new ChainVerifier(golden.ReadGenesis()), golden.ReadRoots());
        Assert.InRange(expected.Length, 12, 1_000);
        foreach (var roots in expected)
        {
            var actual = GoldenChain.Execute(verifier, golden.ReadBlock(roots.Height));
            Assert.Equal(roots with { Receipts = [] }, actual with { Receipts = [] });
            Assert.Equal(roots.Receipts, actual.Receipts);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_golden_chain_would_be_made_the_same_today(int version)
    {
        var golden = ByVersion[version - 1];
        Assert.Equal(golden.Made[0].Block.Header.Parent, golden.ReadGenesis().Hash);
        Assert.All(golden.Made, made =>
        {
            var (block, certificate) = golden.ReadBlock(made.Block.Header.Height);
            Assert.Equal(block.ToBytes(), made.Block.ToBytes());
            Assert.Equal(certificate.ToBytes(), made.Certificate.ToBytes());
        });
    }

    [Fact]
    public void The_golden_chain_holds_every_outcome_an_empty_block_evidence_and_changes_of_the_validators()
    {
        var (roots, made) = (ByVersion[0].ReadRoots(), ByVersion[0].Made);
        Assert.Superset(Enum.GetValues<ReceiptCode>().Where(code => code <= ReceiptCode.AlreadyApproved)
            .Select(code => UpperSnakeCase.Of(code.ToString())).ToHashSet(), roots.SelectMany(r => r.Receipts).ToHashSet());
        Assert.Contains(roots, r => r.Receipts.Count == 0);
        Assert.Contains(made, one => one.Block.Evidence.Count > 0);
        Assert.Equal(3, made.Select(one => one.Block.Header.NextValidatorSetHash).Distinct().Count());
        Assert.InRange(roots.Sum(r => r.Receipts.Count), 60, 1_000);
    }

    [Fact]
    public void The_second_golden_chain_holds_every_action_of_keys_posts_and_moderation()
    {
        var held = ByVersion[1].Made.SelectMany(one => one.Block.Transactions)
            .Select(envelope => TestChain.Decode(envelope).Action.GetType().Name);

        Assert.Superset(
            Enum.GetValues<V1.TransactionBody.ActionOneofCase>()
                .Where(action => action >= V1.TransactionBody.ActionOneofCase.KeyOperation)
                .Where(action => action <= V1.TransactionBody.ActionOneofCase.Appeal)
                .Select(action => $"{action}Action").ToHashSet(),
            held.ToHashSet());
    }

    /// <summary>Plays the simulator's stories side by side. Each block has the next step of each story.</summary>
    private static TestChain MakeVersion2()
    {
        var chain = new TestChain(rulesVersion: 2, chainId: Traffic.ChainId);
        var steps = PostStory.Write().Prepend(TheftStory.Write())
            .SelectMany(story => story.Steps.Where(step => step.Code is not null).Index());
        foreach (var block in steps.GroupBy(step => step.Index, step => step.Item))
        {
            var receipts = chain.Commit([.. block.Select(step => step.Transaction.Envelope)]).Receipts;
            Assert.Equal(block.Select(step => step.Code), receipts.Select(receipt => (ReceiptCode?)receipt.Code));
        }

        return chain;
    }

    private static TestChain MakeVersion1()
    {
        var chain = new TestChain(Parameters, validators: TestChain.Validators(5));
        Person[] people = [.. Enumerable.Range(0, 12).Select(i => new Person($"golden {i}"))];
        var nonces = new ulong[people.Length];

        chain.Commit([.. people.Take(8).Select(p => p.Register())]);
        chain.Commit(
            people[0].Register(nonce: 1),
            people[1].Register(nonce: 1, variant: 1),
            Follow(0, 1),
            Follow(0, 1),
            Follow(0, 0),
            Follow(1, 11),
            Unfollow(2, 3));
        chain.Commit();
        chain.Commit([.. Enumerable.Range(1, 7).Select(i => Follow(i, 0)), .. Enumerable.Range(2, 6).Select(i => Follow(1, i))]);
        chain.Commit([.. people.Skip(8).Select(p => p.Register())]);
        chain.Commit(Unfollow(0, 1), Follow(0, 1), Unfollow(0, 1), Unfollow(0, 1));
        chain.Commit([.. Enumerable.Range(8, 4).SelectMany(i => new[] { Follow(i, 0), Follow(0, i) })]);
        chain.Commit();
        chain.Commit([.. Enumerable.Range(1, 7).Select(i => Unfollow(i, 0))]);
        chain.Commit([.. Enumerable.Range(0, 20).Select(_ => Follow(3, 3))]);
        chain.Commit(people[11].Register(nonce: 1, variant: 2), Follow(11, 10), Unfollow(11, 9));
        chain.Commit();
        ChangeValidators(chain);
        return chain;

        TransactionEnvelope Follow(int follower, int followee) => people[follower].Follow(people[followee].Did, nonces[follower]++);

        TransactionEnvelope Unfollow(int follower, int followee) => people[follower].Unfollow(people[followee].Did, nonces[follower]++);
    }

    /// <summary>Takes in a sixth validator, with every way to fail, then jails the fifth.</summary>
    private static void ChangeValidators(TestChain chain)
    {
        Person[] validators = [.. Enumerable.Range(0, 6).Select(TestChain.ValidatorOf)];
        var proposal = validators[0].Propose(validators[5], 2, 0);
        chain.Commit(proposal, validators[1].Approve(validators[0], proposal, 0), validators[2].Approve(
            validators[0], proposal, 0), validators[1].Approve(validators[0], proposal, 1),
            validators[3].Approve(validators[2], proposal, 0), validators[4].Propose(validators[4], 1, 0));
        chain.Commit(validators[3].Approve(validators[0], proposal, 1), validators[2].Propose(validators[0], 0, 1));
        chain.Commit();
        chain.Commit(chain.Make([validators[4].Equivocate(14, 2, VoteType.Precommit)]));
        for (var i = 0; i < 4; i++) chain.Commit();
    }
}
