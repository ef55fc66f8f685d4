using Vivim.Chain.Sync;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Sync;

/// <summary>A node that knows three validators of equal power hears of a far height.</summary>
public sealed class HeightProofCoreTests
{
    private const ulong Far = 5_000;

    private static readonly PeerId Peer = new("peer");

    private readonly HeightProofCore core = new(Ed25519Scheme.Instance);
    private readonly ChainTip tip = new NodeLedger(
        TestChain.GenesisWith(new ChainParameters()) with { Validators = TestChain.Validators(3) },
        new MemoryChainStore(),
        new MemoryStateStore(),
        Ed25519Scheme.Instance).Tip;

    [Theory]
    [InlineData(new[] { 0, 1, 2 }, Far)]
    [InlineData(new[] { 0, 1, 7, 8 }, Far)]
    [InlineData(new[] { 0, 7, 8 }, 0UL)]
    [InlineData(new[] { 7, 8, 9 }, 0UL)]
    public void A_certificate_proves_a_height_if_more_than_a_third_of_the_known_power_has_signed(int[] signers, ulong proven)
    {
        Assert.True(core.Doubts(Peer, Far, tip));
        Assert.Null(core.Take(Peer, ProofOf(Far, signers), tip, isStranger: false));
        Assert.Equal(proven, core.Proven);
    }

    [Fact]
    public void A_forged_an_old_and_an_invented_proof_and_silence_are_lies()
    {
        PeerId[] liars = [new("forger"), new("replayer"), new("inventor"), new("silent")];
        Assert.All(liars, liar => Assert.True(core.Doubts(liar, Far, tip)));
        var old = ProofOf(7, 0, 1, 2);

        Assert.Contains("false proof", core.Take(liars[0], old with { Certificate = old.Certificate with { Height = Far } }, tip, true));
        Assert.Contains("proved only 7", core.Take(liars[1], old, tip, isStranger: true));
        Assert.Null(core.Take(liars[2], ProofOf(Far, 7, 8, 9), tip, isStranger: true));
        Assert.Equal(liars[2..], Enumerable.Range(0, 40).SelectMany(_ => core.Tick(tip)));
        Assert.Equal(0UL, core.Proven);
    }

    private static SigningKey KeyOf(int number) => TestChain.ValidatorOf(number).Key;

    private static ValidatorSet SetOf(params int[] numbers) => new(numbers.Select(number => new Validator(KeyOf(number).PublicKey, 1)));

    internal static SyncMessage.Proof ProofOf(ulong height, params int[] signers)
    {
        var (set, block) = (SetOf(signers), Hash256.Of([1]));
        var signatures = signers.Select(KeyOf).OrderBy(key => key.PublicKey).Select((key, index) =>
            new CommitSignature((ushort)index, Vote.Sign(VoteType.Precommit, height, 0, block, TestChain.ChainId, key).Signature));
        return new SyncMessage.Proof(new CommitCertificate(height, 0, block, [.. signatures]), set);
    }
}
