using Vivim.Chain.Pool;
using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Tests.Ledger;

/// <summary>A chain that takes 32 registrations in 10 heights, so that each one by work makes the next twice as dear.</summary>
public sealed class RegistrationPriceTests
{
    private static readonly ChainParameters Priced = new() { RegistrationWorkBits = 1, MaxRegistrations = 32, QuotaWindowHeights = 10 };
    private static readonly Person Validator = new("validator");
    private static readonly Person[] People = [.. Enumerable.Range(0, 102).Select(i => new Person($"person {i}"))];

    private readonly TestChain chain = new(Priced, rulesVersion: 2);

    private Hash256 Anchor => chain.Ledger.Tip.System.Work.Anchor;

    [Fact]
    public void Work_grows_dearer_within_a_block_takes_half_a_window_at_most_and_is_cheap_again_in_the_next()
    {
        Assert.Single(chain.Assemble(People[..3].Select(person => person.Pay(person.Work(Anchor, 1)))).Transactions);
        chain.Commit([Invite(100, 0), .. People[..16].Select((person, i) => person.Pay(person.Work(Anchor, 1 + i)))]);

        var late = People[16].Pay(People[16].Work(Anchor, 1));
        Assert.Equal(RefusalReason.RegistrationsExceeded, Refusal(late));
        Assert.Null(Refusal(People[100].Pay(null)));
        CommitUpTo(9);
        Assert.Null(Refusal(late));
    }

    [Fact]
    public void Work_pays_for_one_transaction_of_one_identity_and_for_a_hundred_heights_at_most()
    {
        chain.Commit([.. People[10..18].Select((person, i) => person.Pay(person.Work(Anchor, 1 + i)))]);
        var work = People[0].Work(Anchor, 10);
        TransactionEnvelope[] unpaid =
            [People[0].Register(), People[0].Pay(null), People[1].Pay(work), People[0].Pay(work, 1),
                People[0].Pay(People[0].Work(default, 10))];
        Assert.All(unpaid, envelope => Assert.Equal(RefusalReason.RegistrationUnpaid, Refusal(envelope)));

        CommitUpTo(98);
        Assert.Null(Refusal(People[0].Pay(work)));
        Assert.False(chain.Ledger.HasUncertifiedState);
        CommitUpTo(99);
        Assert.Equal(RefusalReason.RegistrationUnpaid, Refusal(People[0].Pay(work)));
    }

    [Fact]
    public void A_validator_has_a_hundred_invitations_in_each_window_and_each_pays_once()
    {
        var receipts = chain.Commit([.. Enumerable.Range(0, 101).Select(i => Invite(i, (ulong)i)), Invite(0, 101)]).Receipts;
        Assert.Equal(
            [ReceiptCode.Ok, ReceiptCode.NoInvitationLeft, ReceiptCode.KeyNotNew], receipts.Skip(99).Select(receipt => receipt.Code));
        Assert.Equal(RefusalReason.SenderUnknown, Refusal(People[0].Invite(People[0].KeyDid, People[101], 0)));

        Assert.Equal(People[0].Did, chain.Commit(People[0].Pay(null)).Events[0].Actor);
        Assert.Equal(RefusalReason.RegistrationUnpaid, Refusal(People[0].Pay(null, nonce: 1)));
        CommitUpTo(29);
        Assert.Equal(99UL, chain.Commit(Invite(100, 102)).Events[0].Detail?.Amount);
    }

    [Theory]
    [InlineData(99_999, 0)]
    [InlineData(100_000, 1)]
    [InlineData(900_000, 3)]
    public void A_person_earns_invitations_slowly_and_holds_three_at_most(ulong ageHeights, int invitations)
    {
        var person = People[0];
        chain.Commit(person.Pay(person.Work(Anchor, 1)));
        var block = new BlockEffects(chain.Ledger.State, chain.Ledger.Tip with { Height = ageHeights }, chain.Make());

        var codes = People[1..6].Select(other => block.Rules.Execute(TestChain.Decode(person.Invite(person.Did, other, 0)), block));

        Assert.Equal(invitations, codes.Count(code => code == ReceiptCode.Ok));
    }

    /// <summary>The last id commits to the stored forms of price, work, anchor and invitation. A new id means new rules.</summary>
    [Fact]
    public void A_priced_chain_keeps_its_id()
    {
        chain.Commit(Invite(100, 0), People[0].Pay(People[0].Work(Anchor, 1)));
        chain.Commit(People[100].Pay(null));
        CommitUpTo(52);

        Assert.Equal("03b54d26dc8ea9e9a8eb06d1b7af8c6b", chain.Stored().Last().Block.Id.ToString()[..32]);
    }

    [Fact]
    public void Version_1_has_no_form_for_a_price() =>
        Assert.Throws<BrokenInvariantException>(() => GenesisState.Of(chain.Genesis with { RulesVersion = 1 }));

    [Fact]
    public void The_pool_follows_a_limit_that_fell_while_it_was_down()
    {
        var (tip, waiting) = (PoolTip.Of(chain.Ledger), TestChain.Decode(Invite(3, 0)));
        var lowered = tip.Terms with { Parameters = Priced with { MaxTransactionBytes = (uint)waiting.Envelope.Body.Length - 1 } };
        var pool = new PoolCore(TestChain.ChainId, new PoolLimits(100, 1 << 20), tip with { Terms = lowered });

        pool.Recover(waiting, AccountRecord.Empty, sequenceNr: 1);

        Assert.Equal(RefusalReason.TooLarge, Assert.Single(pool.EndRecovery()).Reason);
    }

    [Fact]
    public void The_pool_follows_price_and_parameters_and_drops_what_is_outbid()
    {
        var pool = new PoolCore(TestChain.ChainId, new PoolLimits(100, 1 << 20), PoolTip.Of(chain.Ledger));
        var (cheap, dear) = (People[0].Pay(People[0].Work(Anchor, 1)), People[1].Pay(People[1].Work(Anchor, 2)));
        Assert.True(Admit(cheap).Admit && Admit(dear).Admit);

        chain.Commit(People[2].Pay(People[2].Work(Anchor, 1)));
        var tip = PoolTip.Of(chain.Ledger);
        pool.OnCommitted(tip, new Dictionary<Did, ulong>());
        Assert.Equal(cheap.IdOn(TestChain.ChainId), Assert.Single(pool.DropRuledOut()).TransactionId);

        pool.OnCommitted(
            tip with { Terms = tip.Terms with { Parameters = Priced with { MaxExpiryAhead = 5 } } }, new Dictionary<Did, ulong>());
        Assert.Equal(RefusalReason.ExpiryTooFar, Assert.Single(pool.DropRuledOut()).Reason);
        Assert.Equal(RefusalReason.ExpiryTooFar, Admit(Invite(3, 0)).Refusal?.Reason);

        Admission Admit(TransactionEnvelope envelope) =>
            pool.Admit(TestChain.Decode(envelope), new(AccountRecord.Empty, envelope.Signer, true));
    }

    [Fact]
    public void Work_that_waits_keeps_no_invited_key_out_of_the_pool()
    {
        chain.Commit(Invite(100, 0));
        var pool = new PoolCore(TestChain.ChainId, new PoolLimits(100, 1 << 20), PoolTip.Of(chain.Ledger));
        var sent = People[..5].Select(person => person.Pay(person.Work(Anchor, 1))).Append(People[100].Pay(null)).Select(TestChain.Decode);

        var admitted =
            sent.Select(one => pool.Admit(one, new SenderStates(chain.Ledger.State, chain.Ledger.Tip).Of(one)).Admit);

        Assert.Equal([true, true, true, true, false, true], admitted.ToList());
    }

    /// <summary>The counter was found with Python's hashlib, from docs/spec/rules.md.</summary>
    [Fact]
    public void Work_is_hashed_as_the_specification_says() =>
        Assert.Equal(
            42126UL, new RegistrationWork(Hash256.Of("a"u8), 0).CountOn(new(DidMethod.Vivim, Hash256.Of("b"u8)), 7, 14, default)?.Counter);

    private static TransactionEnvelope Invite(int person, ulong nonce) => Validator.Invite(Validator.KeyDid, People[person], nonce);

    private RefusalReason? Refusal(TransactionEnvelope envelope) =>
        new InclusionRules(chain.Ledger.State, chain.Ledger.Tip).TryInclude(TestChain.Decode(envelope))?.Reason;

    private void CommitUpTo(ulong height)
    {
        while (chain.Ledger.Tip.Height < height) chain.Commit();
    }
}
