using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Simulator.Oracle;
using Vivim.Simulator.Time;
using Vivim.Simulator.Transactions;
using static Vivim.Tests.Ledger.GovernedChain;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

public sealed class TokenTests
{
    private static readonly Person Rich = TestChain.ValidatorOf(0);
    private static readonly Person Ann = new("ann");

    private readonly GovernedChain chain = new();

    [Fact]
    public void A_transfer_moves_its_amount_and_the_treasury_gets_its_fee_even_if_it_fails()
    {
        Assert.Equal("PERSON_UNKNOWN", chain.Send(Rich, Transfer(Ann.Did, 5, fee: 2)));
        chain.Register("ann");
        Assert.Equal("OK", chain.Send(Rich, Transfer(Ann.Did, 5, fee: 1)));
        Assert.Equal("OK", chain.Send(Ann, Transfer(Ann.Did, 5)));

        Assert.Equal(
            (Funds - 8, 5UL, Funds + 3), (chain.GetBalance(Rich.KeyDid), chain.GetBalance(Ann.Did), chain.Treasury));
        Assert.Equal(5 * Funds, chain.SumTokens());
    }

    [Theory]
    [InlineData(0UL, 0UL, "MALFORMED")]
    [InlineData(ulong.MaxValue, 0UL, "MALFORMED")]
    [InlineData((ulong)long.MaxValue, ulong.MaxValue, "BALANCE_TOO_LOW")]
    [InlineData(1UL, ulong.MaxValue, "BALANCE_TOO_LOW")]
    [InlineData(Funds, 1UL, "BALANCE_TOO_LOW")]
    [InlineData(Funds - 1, 1UL, "OK")]
    public void An_impossible_amount_gets_a_reason(ulong amount, ulong fee, string expected) =>
        Assert.Equal(expected, chain.Send(Rich, Transfer(Ann.KeyDid, amount, fee)));

    [Fact]
    public void A_block_cannot_spend_a_balance_twice()
    {
        TransactionEnvelope[] transfers =
            [chain.Sign(Rich, Transfer(Ann.KeyDid, Funds)), chain.Sign(Rich, Transfer(Ann.KeyDid, 1), ahead: 1)];

        Assert.Single(chain.Chain.Assemble(transfers).Transactions);
        Assert.Contains(
            "BALANCE_TOO_LOW", chain.Chain.Ledger.Judge(
                chain.Chain.Make(transfers), static _ => false), StringComparison.Ordinal);
    }

    [Fact]
    public void Tokens_for_a_key_belong_to_the_person_that_it_registers()
    {
        chain.Send(Rich, Transfer(Ann.KeyDid, 5));
        Assert.Equal("SENDER_UNKNOWN", chain.Send(Ann, Transfer(Rich.KeyDid, 1)));

        chain.Register("ann");
        chain.Send(Rich, Transfer(Ann.KeyDid, 2));

        Assert.Equal((0UL, 7UL), (chain.GetBalance(Ann.KeyDid), chain.GetBalance(Ann.Did)));
    }

    [Fact]
    public void A_validator_cannot_spend_in_the_block_in_which_its_registration_moves_its_balance()
    {
        var candidates = new[] { Rich.Register(), chain.Sign(Rich, Transfer(Ann.KeyDid, 1), ahead: 1) };

        chain.Chain.Commit(chain.Chain.Assemble(candidates));

        Assert.Equal((Funds, 0UL), (chain.GetBalance(Rich.Did), chain.GetBalance(Ann.KeyDid)));
    }

    [Fact]
    public void A_device_can_neither_send_tokens_nor_pay_a_fee()
    {
        var owner = new Identity(chain.Chain, "owner", "rotation");
        chain.Send(Rich, Transfer(owner.Did, Viv));
        Assert.Equal("OK", owner.Send("owner", owner.Adding("phone")));
        var follow = new V1.Follow { Followee = $"{chain.Register("ann").Did}" };

        Assert.Equal("SIGNER_NOT_AUTHORIZED", owner.Send("phone", Transfer(Ann.Did, 1)));
        Assert.Equal("SIGNER_NOT_AUTHORIZED", owner.Send("phone", new() { Follow = follow, Fee = 1 }));
        Assert.Equal("OK", owner.Send("phone", new() { Follow = follow }));
    }

    [Fact]
    public void The_minimum_fee_leaves_following_and_voting_free()
    {
        var priced = new GovernedChain(terms: Terms with { MinFee = 10 });
        var proposal = Submit(Change("quotaActions", 500));

        Assert.Equal("FEE_TOO_LOW", priced.Send(Rich, Transfer(Ann.KeyDid, 1, fee: 9)));
        Assert.Equal("FEE_TOO_LOW", priced.Send(Rich, proposal));
        Assert.Equal("OK", priced.Send(Rich, new V1.TransactionBody(proposal) { Fee = 10 }));
        Assert.Equal("OK", priced.Vote(Rich, 1));
        var follow = new V1.Follow { Followee = $"{priced.Register("bob").Did}" };
        Assert.Equal("OK", priced.Send(priced.Register("ann"), new() { Follow = follow }));
    }

    [Fact]
    public void A_chain_without_tokens_gets_them_once_when_two_thirds_approve_the_same_allocation()
    {
        var bare = new GovernedChain(hasTokens: false);
        var agreed = bare.Allocation;
        string Approve(int validator, TokenAllocation allocation) =>
            bare.Send(bare.Validators[validator], new() { ApproveAllocation = allocation.ToMessage() });

        Assert.Equal("NOT_AN_AUTHORITY", bare.Send(bare.Register("ann"), new() { ApproveAllocation = agreed.ToMessage() }));
        Assert.Equal("PARAMETER_INVALID", Approve(0, agreed with { Parameters = Terms with { EpochHeights = 0 } }));
        Assert.Equal("PARAMETER_INVALID", Approve(0, agreed with { Treasury = long.MaxValue }));
        Assert.Equal(
            ["OK", "OK", "OK"], [Approve(0, agreed), Approve(1, agreed), Approve(2, agreed with { Treasury = 1 })]);
        Assert.Equal("TOKENS_MISSING", bare.Send(Rich, Transfer(Ann.Did, 1)));
        Assert.Equal("FEE_NOT_ZERO", bare.Send(Rich, Transfer(Ann.Did, 1, fee: 1)));

        Assert.Equal("OK", Approve(2, agreed with { Accounts = [.. agreed.Accounts.Reverse()] }));

        Assert.Equal("OK", bare.Send(Rich, Transfer(Ann.Did, 1)));
        Assert.Equal("ALREADY_ALLOCATED", Approve(3, agreed));
        Assert.Equal(5 * Funds, bare.SumTokens());
    }

    /// <summary>The simulator's model knows what each receipt and balance must be.</summary>
    [SeededProperty(cases: 20)]
    public void Random_actions_keep_the_supply_and_agree_with_the_model(ulong seed)
    {
        var random = new SeededRandom(seed, stream: 0);
        var keys = chain.Validators.Select(validator => validator.Key.PublicKey).ToList();
        var governed = new GovernedChain(
            terms: Terms with { VotingMs = 6_000, ExpeditedVotingMs = 2_000, TimelockMs = 3_000 });
        var model = new GovernanceModel(governed.Chain.Genesis);
        var traffic = new GovernanceTraffic(model, keys, random);
        var members = keys.ConvertAll(key => new Member(key, 1));

        for (var height = 1; height <= 60; height++)
        {
            var time = governed.Chain.NextTimeMs;
            var block = governed.Chain.Assemble(
                random.Shuffled(governed.Validators).Select(
                    sender => governed.Sign(sender, traffic.Draw(sender.Key.PublicKey, time))));
            model.Check(block, _ => members, governed.Chain.Commit(block).Receipts, governed.Chain.Ledger.State.Get);
        }

        Assert.NotEmpty(model.Outcomes);
        Assert.Equal(5 * Funds, governed.SumTokens());
    }

    /// <summary>Unlike the model's traffic, this has people who register meanwhile, and amounts at the edges.</summary>
    [SeededProperty(cases: 20)]
    public void Extreme_amounts_make_no_rule_throw_and_keep_the_supply(int seed)
    {
        var random = new Random(seed);
        var governed = new GovernedChain(
            terms: Terms with { VotingMs = 3_000, ExpeditedVotingMs = 1_000, TimelockMs = 1_000 });
        Person[] people = [.. governed.Validators, Ann, new("bob")];
        Did[] accounts = [.. people.SelectMany(person => new[] { person.Did, person.KeyDid })];
        ulong[] numbers = [0, 0, 1, 1, 2, 3, Viv, 90 * Viv, Funds / 2, Funds, uint.MaxValue, long.MaxValue, ulong.MaxValue];
        V1.VoteChoice[] choices = [V1.VoteChoice.Yes, V1.VoteChoice.Yes, V1.VoteChoice.Yes, V1.VoteChoice.Veto];
        T Pick<T>(IReadOnlyList<T> items) => items[random.Next(items.Count)];
        V1.TransactionBody Draw(Person sender) => random.Next(12) switch
        {
            0 when random.Next(8) == 0 => new() { RegisterIdentity = sender.Registration().RegisterIdentity },
            < 3 => Transfer(Pick(accounts), Pick(numbers), random.Next(2) == 0 ? 0 : Pick(numbers)),
            3 => Submit(Budget(Pick(accounts), Pick(numbers)), Pick(numbers)),
            4 => Submit(Change(Pick(ParameterRegistry.All).Name, Pick(numbers), Pick(numbers))),
            5 => Submit(new() { Cancel = new() { ProposalId = Pick(numbers) } }),
            6 => Submit(new() { Upgrade = new() { Version = (uint)Pick(numbers) + 1, Height = Pick(numbers) } }),
            < 10 => new() { VoteOnProposal = new() { ProposalId = (ulong)random.Next(6), Choice = Pick(choices) } },
            _ => new() { ExecuteProposal = new() { ProposalId = (ulong)random.Next(6) } },
        };

        for (var height = 1; height <= 40; height++)
        {
            var signed = people.SelectMany(
                sender => Enumerable.Range(0, 3).Select(ahead => governed.Sign(sender, Draw(sender), (ulong)ahead)));
            governed.Chain.Commit(
                governed.Chain.Assemble(signed.Where(envelope => Transaction.TryDecode(envelope, out _, out _))));
        }

        Assert.Equal(5 * Funds, governed.SumTokens());
    }
}
