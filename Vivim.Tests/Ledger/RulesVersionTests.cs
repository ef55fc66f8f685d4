using Google.Protobuf;
using Vivim.Chain.Consensus;
using Vivim.Chain.Pool;
using Vivim.Ledger;
using Vivim.Ledger.Events;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger;

/// <summary>How a chain goes from one rules-version to the next, and what version 2 changes beside the price of a registration.</summary>
public sealed class RulesVersionTests
{
    private static readonly Person[] Authorities = [.. Enumerable.Range(0, 5).Select(TestChain.ValidatorOf)];
    private static readonly Person Ann = new("ann"), Bob = new("bob");

    [Fact]
    public void The_newest_rules_have_every_receipt_code() =>
        Assert.Equal(Enum.GetValues<ReceiptCode>().Max(), ExecutionRules.For(ExecutionRules.Newest, height: 1).LastReceiptCode);

    [Fact]
    public void An_action_that_the_rules_lack_is_not_admitted_not_assembled_and_makes_a_block_invalid()
    {
        var chain = new TestChain(validators: TestChain.Validators(4));
        var pool = new PoolCore(TestChain.ChainId, new PoolLimits(100, 1 << 20), PoolTip.Of(chain.Ledger));
        foreach (var later in new[] { Authorities[0].Invite(Authorities[0].KeyDid, Ann, 0), Ann.Pay(null) }.Select(TestChain.Decode))
        {
            var sender = new SenderStates(chain.Ledger.State, chain.Ledger.Tip).Of(later);
            Assert.Equal(RefusalReason.UnknownAction, pool.Admit(later, sender).Refusal?.Reason);
            Assert.Empty(chain.Assemble([later.Envelope]).Transactions);
            Assert.Contains(
                "UNKNOWN_ACTION", chain.Ledger.Judge(chain.Make(later.Envelope), static _ => false), StringComparison.Ordinal);
        }
    }

    /// <summary>The last id commits to every state, receipt and event before it. Whoever changes it has changed the rules.</summary>
    [Fact]
    public void A_chain_crosses_an_activation_and_replays_to_the_same_id()
    {
        var chain = Crossing();
        var verifier = new ChainVerifier(chain.Genesis);
        var results = Enumerable.Range(1, 7).Select(height => verifier.Add(chain.Chain.Read((ulong)height)!)).ToList();

        Assert.Equal([1U, 1, 1, 1, 1, 2, 2], chain.Stored().Select(stored => stored.Block.Header.RulesVersion));
        Assert.Equal(2, results[0].Receipts.Count(receipt => receipt.Code == ReceiptCode.ActivationImpossible));
        Assert.Equal(
            [3UL], results.SelectMany(result => result.Events).Where(e => e.Type == LedgerEventType.RulesScheduled).Select(e => e.Height));
        Assert.Equal((112, 2 * 160), (chain.Chain.ReadEvents(5)!.Length, chain.Chain.ReadEvents(6)!.Length));
        Assert.Equal(results[5].Events, StoredEvents.Decode(chain.Chain.ReadEvents(6)));
        Assert.Equal("7e58002806c26e0dc4ede04de9dde1ef7f4e4f4323ca540ec93c170845311883", verifier.BlockId.ToString());
    }

    [Fact]
    public void A_program_without_the_version_commits_the_last_old_block_works_on_no_new_one_and_goes_on_after_its_upgrade()
    {
        var (chain, blocks, values) = (Crossing(), new MemoryChainStore(), new MemoryStateStore());
        var old = new NodeLedger(chain.Genesis, blocks, values, Ed25519Scheme.Instance, newestRules: 1);
        foreach (var stored in chain.Stored().Take(5)) old.Commit(stored.Block, stored.Certificate, static _ => false);
        var (next, certificate) = chain.Stored().ElementAt(5);

        Assert.Throws<RulesVersionUnknownException>(() => old.Assemble([], [], 0, 0, next.Header.Proposer));
        Assert.Throws<RulesVersionUnknownException>(() => old.Judge(next, static _ => false));
        Assert.Throws<RulesVersionUnknownException>(() => old.Commit(next, certificate, static _ => false));
        new NodeLedger(chain.Genesis, blocks, values, Ed25519Scheme.Instance).Commit(next, certificate, static _ => false);
    }

    [Fact]
    public void Execution_knows_the_time_and_the_parents_signers_and_an_attempt_that_fails_leaves_no_trace()
    {
        var chain = Crossing();
        var next = chain.Make() with { ParentCertificate = chain.CertificateOf(chain.Stored().Last().Block, missing: 0) };
        var block = new BlockEffects(chain.Ledger.State, chain.Ledger.Tip, next);
        Assert.Equal(next.Header.TimeMs, block.TimeMs);
        Assert.Equal(Enumerable.Range(1, 3).Select(i => block.Authorities[i]), block.ParentSigners);

        block.Attempt(() =>
        {
            block.State.Set([1], [1]);
            block.Attempt(() =>
            {
                block.State.Set([1], null);
                block.State.Set([2], [2]);
                block.Emit(LedgerEventType.Followed, Ann.Did, Bob.Did, default);
                block.Schedule(block.Change(Ann.Key.PublicKey, 1)!);
                return ReceiptCode.SelfFollow;
            });
            return ReceiptCode.Ok;
        });

        Assert.Equal([1], Assert.Single(block.State.Changes).Value!);
        Assert.Equal((0, 4), (block.Events.Count, block.Scheduled.Count));
    }

    [Theory]
    [InlineData(2, 32, true)]
    [InlineData(2, 33, false)]
    [InlineData(3, 64, true)]
    public void A_long_reaction_needs_version_3(uint version, int bytes, bool isIncluded)
    {
        var chain = new TestChain(rulesVersion: version);
        var person = new Person("reader");
        chain.Commit(person.Register());
        var react = new V1.React { Post = ByteString.CopyFrom(new byte[32]), Emoji = new string('x', bytes) };
        var reaction = TestChain.Decode(person.Sign(new() { React = react }, person.Did, nonce: 0, expiry: 10));

        var refusal = new InclusionRules(chain.Ledger.State, chain.Ledger.Tip).TryInclude(reaction);

        if (isIncluded) Assert.Null(refusal);
        else Assert.Contains("activate-rules 3", refusal!.Message);
    }

    [Fact]
    public void Authorities_cannot_push_the_set_of_an_offence_out_of_the_schedule()
    {
        var (chain, only) = (new TestChain(rulesVersion: 2, validators: TestChain.Validators(1)), Authorities[0]);
        var changes = 0UL;
        while (chain.Commit(only.Propose(only, changes + 2, changes, expiry: 600)).Receipts[0].Code == ReceiptCode.Ok) changes++;

        Assert.Equal(511UL, changes);
        Assert.Null(chain.Ledger.EvidenceProblem(only.Equivocate(1)));
    }

    [Fact]
    public void Evidence_against_a_validator_that_has_left_is_kept_until_a_block_has_it()
    {
        var (chain, pool, leaver) =
            (new TestChain(rulesVersion: 2, validators: TestChain.Validators(5)), new EvidencePool(), Authorities[4]);
        pool.Add(leaver.Equivocate(1));
        var proposal = leaver.Propose(leaver, 0, 0);
        chain.Commit([proposal, .. Authorities[..3].Select(other => other.Approve(leaver, proposal, 0))]);
        pool.OnTip(chain.Ledger.Tip, []);
        Assert.Equal((4, 1), (chain.Ledger.Tip.NextValidators.Count, pool.Count));

        var block = chain.Assemble([], pool.All);
        Assert.Equal([LedgerEventType.EquivocationProven, LedgerEventType.ValidatorJailed], chain.Commit(block).Events.Select(e => e.Type));
        pool.OnTip(chain.Ledger.Tip, block.Evidence);
        Assert.False(pool.Pursues(leaver.Key.PublicKey, chain.Ledger.Tip));
    }

    /// <summary>Four authorities, of whom three agree at height 3 on version 2 from height 6 on.</summary>
    private static TestChain Crossing()
    {
        var (chain, by) = (new TestChain(validators: TestChain.Validators(4)), Authorities);
        chain.Commit(Ann.Register(), Bob.Register(), by[0].Activate(3, 6), by[1].Activate(2, 2));
        chain.Commit(by[0].Activate(2, 6, nonce: 1), by[0].Activate(2, 6, nonce: 2), by[1].Activate(2, 6, nonce: 1), by[2].Activate(2, 5));
        chain.Commit(by[2].Activate(2, 6, nonce: 1), by[3].Activate(2, 6));
        chain.Commit();
        chain.Commit(Ann.Follow(Bob.Did, 0));
        chain.Commit(Bob.Follow(Ann.Did, 0), by[3].Invite(by[3].KeyDid, new Person("new"), 1));
        chain.Commit();
        return chain;
    }
}
