using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Transactions;
using Vivim.Simulator.Transactions;

namespace Vivim.Tests.Ledger.Golden;

/// <summary>Makes the golden chains of the actions of versions 1 and 2.</summary>
internal static class SocialStories
{
    private static readonly ChainParameters Parameters = TestChain.Parameters with
    {
        QuotaWindowHeights = 5,
        QuotaActions = 20,
        MaxRegistrations = 12,
    };

    /// <summary>Plays the simulator's stories side by side. Each block has the next step of each story.</summary>
    public static TestChain MakePosts(uint rulesVersion)
    {
        var chain = new TestChain(rulesVersion: rulesVersion, chainId: Traffic.ChainId);
        var steps = PostStory.Write(rulesVersion).Prepend(TheftStory.Write(rulesVersion))
            .SelectMany(story => story.Steps.Where(step => step.Code is not null).Index());
        foreach (var block in steps.GroupBy(step => step.Index, step => step.Item))
        {
            var receipts = chain.Commit([.. block.Select(step => step.Transaction.Envelope)]).Receipts;
            Assert.Equal(block.Select(step => step.Code), receipts.Select(receipt => (ReceiptCode?)receipt.Code));
        }

        return chain;
    }

    public static TestChain MakeFollows()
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
