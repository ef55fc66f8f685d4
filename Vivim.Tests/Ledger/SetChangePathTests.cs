using Google.Protobuf;
using Vivim.Chain.Sync;
using Vivim.Ledger;
using Vivim.Ledger.Snapshots;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Proofs;
using Vivim.Storage.Snapshots;
using Vivim.Storage.Sqlite;
using static Vivim.Tests.Ledger.GovernedChain;
using static Vivim.Tests.Ledger.StakedChain;

namespace Vivim.Tests.Ledger;

public sealed class SetChangePathTests
{
    [Fact]
    public void A_proof_keeps_one_step_while_the_powers_change_in_every_epoch()
    {
        var chain = new StakedChain();

        for (var epoch = 0; epoch < 30; epoch++)
        {
            chain.Expect("OK", chain.Validators[epoch % 4], Delegate(chain.Validators[0], Viv));
            Assert.InRange(Prove(chain).File.SetChanges.Count, 0, 1);
            chain.EndEpoch();
        }

        Assert.Equal(117UL, Assert.Single(Prove(chain).File.SetChanges).Header.Height);
    }

    [Fact]
    public void Every_height_is_proven_across_a_complete_turnover_also_after_a_restart()
    {
        var chain = ReplaceAllValidators();

        foreach (var (block, certificate) in chain.Chain.Stored())
        {
            var path = chain.Chain.Chain.SetChangesBelow(block.Header.Height);
            new ProofFile(block.Header, certificate, path, []).Verify(chain.Chain.Genesis);
            Assert.InRange(path.Count, 0, 2);
        }

        var reopened = new NodeLedger(
            chain.Chain.Genesis, chain.Chain.Chain, new MemoryStateStore(), Ed25519Scheme.Instance);
        Assert.Equal(Prove(chain).File.ToBytes(), reopened.Prove([])?.ToBytes());
    }

    [Fact]
    public void A_skip_is_refused_unless_over_a_third_of_the_last_trusted_power_has_signed()
    {
        var chain = ReplaceAllValidators();
        var proof = Prove(chain).File;
        var last = proof.SetChanges[^1];
        var skip = last.Skip!;

        Assert.Contains("at most a third", Refuse(last with { Skip = skip with { TrustedHeight = 0 } }));
        Assert.Contains("skips from", Refuse(last));
        Assert.Contains(
            "another validator set", Refuse(last with { Skip = new SetSkip(0, chain.Chain.Genesis.ValidatorSet) }));

        string Refuse(ValidatorSetChange only) =>
            Assert.Throws<ProofException>(() => (proof with { SetChanges = [only] }).Verify(chain.Chain.Genesis)).Message;
    }

    [Fact]
    public void A_checkpoint_exposes_a_history_that_former_validators_have_signed()
    {
        var real = ReplaceAllValidators();
        var forged = new StakedChain(terms: StakeTerms with { MaxValidators = 4 });
        forged.CommitUpTo(3);
        var checkpoint = Prove(real);
        real.Chain.Commit();

        Prove(real).RequireSignersOf(checkpoint);

        Assert.Equal(real.Chain.Genesis.Hash, forged.Chain.Genesis.Hash);
        Assert.Throws<ProofException>(() => Prove(forged).RequireSignersOf(checkpoint));
    }

    [Fact]
    public void A_new_node_believes_a_height_whose_signers_it_knows_only_through_the_path()
    {
        var chain = ReplaceAllValidators();
        var tip = chain.Chain.Ledger.Tip;
        var path = chain.Chain.Chain.SetChangesBelow(tip.Height);

        Assert.Equal(0UL, Believe([]));
        Assert.Equal(0UL, Believe([path[^1]]));
        Assert.Equal(0UL, Believe([path[0] with { Next = tip.LastValidators }]));
        Assert.Equal(tip.Height, Believe(path));

        ulong Believe(IReadOnlyList<ValidatorSetChange> steps)
        {
            var proof = new SyncMessage.Proof(tip.Certificate!, tip.LastValidators)
            {
                Path = HeightProofCore.EncodePath(steps),
            };
            var fresh = Open(chain).Tip;
            var core = new HeightProofCore(Ed25519Scheme.Instance);
            core.Doubts(new PeerId("peer"), tip.Height, fresh);
            Assert.Null(core.Take(new PeerId("peer"), (SyncMessage.Proof)SyncMessage.FromBytes(proof.ToBytes()), fresh, isStranger: true));
            return core.Proven;
        }
    }

    [Theory]
    [InlineData(25)]
    [InlineData(26)]
    public void A_snapshot_at_or_after_a_skipping_change_is_installed_and_proven(ulong height)
    {
        var chain = ReplaceAllValidators();
        using var folder = new TemporaryFolder();
        using var values = new SqliteStateStore(folder.PathOf("state.db"));
        var source = new NodeLedger(chain.Chain.Genesis, new MemoryChainStore(), values, Ed25519Scheme.Instance);
        var blocks = chain.Chain.Stored().ToList();
        foreach (var (block, certificate) in blocks[..(int)height]) source.Commit(block, certificate, static _ => false);
        source.WriteFlush(source.BeginFlush()!);
        var snapshots = new SnapshotFolder(folder.PathOf("snapshots"), keep: 1);
        Assert.True(snapshots.Complete(snapshots.Cut(folder.PathOf("state.db"), height, 1 << 20)!, chain.Chain.Chain));
        var manifest = SnapshotManifest.FromBytes(snapshots.ReadManifest(snapshots.Offers[0].Id, out _));
        manifest.Verify(chain.Chain.Genesis);

        var joined = Open(chain);
        joined.Install(manifest, values.Range([], []));

        Assert.NotNull(chain.Chain.Chain.SetChangesBelow(26).Single(change => change.Header.Height == 25).Skip);
        joined.Prove([])!.Verify(chain.Chain.Genesis);
        foreach (var (block, certificate) in blocks[(int)height..])
        {
            joined.Commit(block, certificate, static _ => false);
            joined.Prove([])!.Verify(chain.Chain.Genesis);
        }
    }

    [Fact]
    public void A_chain_that_has_only_had_authorities_skips_nothing()
    {
        var chain = new StakedChain(validators: 1, votingPower: GenesisFile.ProofOfAuthority);
        var only = chain.Validators[0];
        for (var power = 2UL; power < 6; power++)
        {
            chain.Expect(
                "OK", only, new() { ProposeValidatorChange = new() { Validator = $"{only.KeyDid}", Power = power } });
        }

        chain.CommitUpTo(10);

        Assert.Equal(4, Prove(chain).File.SetChanges.Count(change => change.Skip is null));
    }

    private static NodeLedger Open(StakedChain chain) =>
        new(chain.Chain.Genesis, new MemoryChainStore(), new MemoryStateStore(), Ed25519Scheme.Instance);

    private static ProvenFacts Prove(StakedChain chain) =>
        ProofFile.FromBytes(chain.Chain.Ledger.Prove([])!.ToBytes()).Verify(chain.Chain.Genesis);

    /// <summary>One new validator outbids an old one in each epoch, and then the powers change twice more.</summary>
    private static StakedChain ReplaceAllValidators()
    {
        var chain = new StakedChain(terms: StakeTerms with { MaxValidators = 4 });
        var ann = chain.Fund("ann", 900 * Viv);
        foreach (var newcomer in Enumerable.Range(4, 4).Select(TestChain.ValidatorOf))
        {
            var body = Offer(newcomer, 101 * Viv);
            body.RegisterCandidate.Consent = ByteString.CopyFrom(
                KeyEndorsement.Operator.Sign(newcomer.Key, ann.Did, TestChain.ChainId).Bytes);
            chain.Expect("OK", ann, body);
            chain.EndEpoch();
        }

        for (var i = 0; i < 2; i++)
        {
            chain.Expect("OK", ann, Delegate(TestChain.ValidatorOf(4), Viv));
            chain.EndEpoch();
        }

        chain.EndEpoch();
        Assert.Equal([0UL, 0, 0, 0], chain.Powers);
        return chain;
    }
}
