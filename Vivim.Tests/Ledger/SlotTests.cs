using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Elections;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Simulator.Oracle;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

/// <summary>What rules-version 5 measures in slots. A slot of these chains lasts 250 ms, or about 12 of the fastest blocks.</summary>
public sealed class SlotTests
{
    private const long Floor = ChainTip.BlockFloorMs;

    private static readonly ChainParameters Quick = new() { BlockIntervalMs = 250, QuotaWindowHeights = 10 };
    private static readonly Person Ann = new("ann"), Bob = new("bob");

    [Theory]
    [InlineData(4, true)]
    [InlineData(5, false)]
    public void A_block_below_the_floor_is_invalid_from_version_5(uint version, bool isValid)
    {
        var chain = new TestChain(Quick, rulesVersion: version);
        chain.Commit();
        var block = chain.Make();
        var hasty = block with { Header = block.Header with { TimeMs = chain.Ledger.Tip.TimeMs + Floor - 1 } };

        Assert.Equal(isValid, chain.Ledger.Judge(hasty, _ => false) is null);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Slots_follow_the_model_and_never_outrun_the_heights_or_the_time(int seed)
    {
        var random = new Random(seed);
        var values = new MemoryStateStore();
        GenesisValidator[] validators = [.. TestChain.Validators(3).Select((one, i) => one with { Power = 1_000UL + (ulong)i })];
        var parameters = Quick with { MaxEvidenceAge = 600 };
        var chain = new TestChain(parameters, values: values, rulesVersion: 5, validators: validators);
        var model = new SlotModel();
        var nonce = 0UL;
        for (var i = 0; i < 400; i++)
        {
            chain.NextTimeMs = chain.Ledger.Tip.TimeMs + (random.Next(10) == 0 ? random.Next(20, 40_000) : random.Next(20, 90));
            var block = random.Next(2) == 0 ? chain.Make() : chain.Make(Invite(nonce++));
            chain.Commit(block);
            model.Add(block, parameters.BlockIntervalMs);

            var tip = chain.Ledger.Tip;
            Assert.Equal(model.GetSlot(tip.Height + 1), tip.NextSlot);
            Assert.InRange(tip.NextSlot, 1UL, Math.Min(tip.Height + 1, 2 + (ulong)((tip.TimeMs - TestChain.GenesisTime) / 250)));
            var past = (ulong)random.Next(1, (int)tip.NextSlot);
            var first = tip.System.Marks.GetFirstHeight(past);
            Assert.True(model.GetSlot(first - 1) < past && model.GetSlot(first) + 1 >= past, $"slot {past} begins near {first}");
        }

        var reopened = new NodeLedger(chain.Genesis, chain.Chain, values, Ed25519Scheme.Instance).Tip;
        Assert.Equal(chain.Ledger.Tip.NextSlot, reopened.NextSlot);
        Assert.Equal(Turns(chain.Ledger.Tip), Turns(reopened));

        static IEnumerable<PublicKey> Turns(ChainTip tip) => Enumerable.Range(0, 9).Select(round => tip.Proposers.Proposer((uint)round));
    }

    [Fact]
    public void A_lone_transaction_takes_two_blocks_and_then_the_state_rests()
    {
        var chain = new TestChain(rulesVersion: 5);
        chain.Commit();
        chain.CommitAfter(30_000, Ann.Register());
        var slot = chain.Ledger.Tip.NextSlot;

        Assert.Empty(chain.CommitAfter(Floor).Changes);
        for (var i = 0; i < 50; i++) Assert.Empty(chain.CommitAfter(30_000).Changes);
        Assert.Equal(slot + 50, chain.Ledger.Tip.NextSlot);
    }

    [Fact]
    public void A_quota_lasts_for_its_window_of_slots_however_many_blocks_come()
    {
        var chain = new TestChain(Quick with { QuotaActions = 1 }, rulesVersion: 5);
        chain.Commit(Ann.Register(), Bob.Register());
        chain.CommitAfter(Floor, Ann.Follow(Bob.Did, 0));
        var next = Ann.Unfollow(Bob.Did, 1, expiry: 1_000);

        chain.HurryTo(9);
        var refusal = Check(chain, next);
        Assert.Equal(("QUOTA_EXCEEDED", chain.NextHeight + 1), (refusal?.Code, refusal?.Metadata.RetryHeight));
        Assert.InRange(chain.NextHeight, 70UL, 110UL);

        chain.HurryTo(10);
        Assert.Null(Check(chain, next));
    }

    [Fact]
    public void A_transaction_lasts_until_both_its_height_and_its_slot_have_passed_and_a_halt_takes_one_slot()
    {
        var chain = new TestChain(Quick, rulesVersion: 5);
        var byHeight = Bob.Register(expiry: 6);
        var bySlot = Ann.Sign(new V1.TransactionBody(Ann.Registration()) { ExpiryHeight = 6, ExpirySlot = 6 });

        chain.HurryTo(4);
        chain.CommitAfter(Floor);
        chain.CommitAfter(86_400_000);
        Assert.Equal("EXPIRED", Check(chain, byHeight)?.Code);
        chain.HurryTo(6);
        Assert.Null(Check(chain, bySlot));
        chain.HurryTo(7);
        Assert.Equal("EXPIRED", Check(chain, bySlot)?.Code);

        Assert.Equal("MALFORMED", Check(new TestChain(rulesVersion: 4), bySlot)?.Code);
        var far = Ann.Sign(new V1.TransactionBody(Ann.Registration()) { ExpirySlot = ulong.MaxValue });
        Assert.Equal("EXPIRY_TOO_FAR", Check(chain, far)?.Code);
    }

    [Fact]
    public void Work_for_a_registration_stays_valid_for_fifty_slots_of_the_fastest_blocks()
    {
        var chain = new TestChain(Quick with { RegistrationWorkBits = 2 }, rulesVersion: 5);
        var body = V1.TransactionBody.Parser.ParseFrom(Ann.Pay(Ann.Work(chain.Ledger.Tip.System.Work.Anchor, 2)).Body.Span);
        body.ExpiryHeight = 5_000;
        var paid = Ann.Sign(body);

        chain.HurryTo(99);
        Assert.Null(Check(chain, paid));
        chain.HurryTo(100);
        Assert.Equal("REGISTRATION_UNPAID", Check(chain, paid)?.Code);
    }

    [Fact]
    public void A_device_ends_at_its_time_and_an_older_chain_says_how_to_get_that()
    {
        var chain = new TestChain(Quick, rulesVersion: 5);
        var ann = new Identity(chain, "ann", "ann");
        var bob = new Identity(chain, "bob", "bob");
        var adding = ann.Adding("phone");
        adding.AddDevice.Device.Name = "device";
        adding.AddDevice.Device.EndMs = chain.NextTimeMs + 2_000;
        Assert.Equal("OK", ann.Send("ann", adding));
        var follow = new V1.TransactionBody { Follow = new() { Followee = $"{bob.Did}" } };

        while (chain.Ledger.Tip.TimeMs + Floor < adding.AddDevice.Device.EndMs) chain.CommitAfter(Floor);
        Assert.Null(Check(chain, ann.Sign("phone", follow)));
        chain.CommitAfter(Floor);
        Assert.Equal("SIGNER_NOT_AUTHORIZED", Check(chain, ann.Sign("phone", follow))?.Code);

        var older = new TestChain(rulesVersion: 4);
        Assert.Contains("activate-rules 5", Check(older, new Identity(older, "ann", "ann").Sign("ann", adding))?.Message);
    }

    [Fact]
    public void Stake_is_not_released_while_a_vote_that_it_has_backed_can_be_punished()
    {
        var chain = new StakedChain(rulesVersion: 5);
        var holder = chain.Fund("holder", 100 * GovernedChain.Viv);
        var offender = chain.Validators[3];
        chain.Expect("OK", holder, StakedChain.Delegate(offender, 100 * GovernedChain.Viv));
        chain.Chain.HurryTo(9);
        chain.Expect("OK", holder, StakedChain.Undelegate(offender));
        chain.Chain.HurryTo(13);
        var lastBacked = offender.Equivocate(chain.Chain.NextHeight);

        chain.Chain.HurryTo(23);
        Assert.Null(chain.Chain.Ledger.EvidenceProblem(lastBacked));
        Assert.NotEqual("OK", chain.Send(holder, StakedChain.Withdraw()));

        chain.Chain.HurryTo(24);
        Assert.NotNull(chain.Chain.Ledger.EvidenceProblem(lastBacked));
        chain.Expect("OK", holder, StakedChain.Withdraw());
    }

    [Fact]
    public void Haste_earns_no_rewards_and_a_flood_of_blocks_without_a_rival_costs_it_nothing()
    {
        var terms = StakedChain.StakeTerms with { IssuancePpb = 10_000, EpochHeights = 8 };
        var chain = new StakedChain(terms: terms, rulesVersion: 5);
        var rival = chain.Validators[3].Key.PublicKey;
        var rewards = 0;
        while (chain.Chain.Ledger.Tip.NextSlot <= 8)
        {
            if (chain.Chain.NextHeight % 10 == 0) chain.Chain.Absent.Clear();
            else chain.Chain.Absent.Add(rival);
            var transfer = chain.Sign(chain.Validators[0], GovernedChain.Transfer(Did.OfKey(TestChain.Validator.PublicKey), 1));
            rewards += chain.Chain.CommitAfter(Floor, transfer).Events.Count(one => one.Type == LedgerEventType.RewardsIssued);
        }

        Assert.InRange(chain.Chain.NextHeight, 300UL, 400UL);
        Assert.Equal(4, rewards);
        Assert.All(Participation.Read(chain.State).Values, record => Assert.Equal((7U, 7U), (record.Signed, record.Counted)));
    }

    [Fact]
    public void Retention_keeps_slots_and_beyond_the_marks_goes_by_block_time()
    {
        var chain = new TestChain(Quick with { MaxEvidenceAge = 10 }, rulesVersion: 5);
        List<ulong> firstHeights = [0];
        for (var slot = 1UL; slot <= 560; slot++)
        {
            while (chain.Ledger.Tip.NextSlot < slot) chain.CommitAfter(125);
            firstHeights.Add(chain.NextHeight);
        }

        chain.Ledger.KeepSlots(540);
        Assert.InRange(chain.Chain.Heights().Oldest, firstHeights[18], firstHeights[20]);
        chain.Ledger.KeepSlots(100);
        Assert.Equal(firstHeights[460], chain.Chain.Heights().Oldest);
    }

    private static TransactionEnvelope Invite(ulong nonce)
    {
        var validator = TestChain.ValidatorOf(0);
        return validator.Invite(validator.KeyDid, Ann, nonce);
    }

    private static Refusal? Check(TestChain chain, TransactionEnvelope envelope) =>
        new InclusionRules(chain.Ledger.State, chain.Ledger.Tip).TryInclude(TestChain.Decode(envelope));
}
