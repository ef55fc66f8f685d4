using Vivim.Actors.Peers;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Gateway;

/// <summary>A whole node, and another operator with half of the power who proposes a forged signature.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Nodes)]
public sealed class ForgedBlockTests : IAsyncLifetime
{
    private const int Liar = 9;

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-forged-");
    private readonly SigningKey[] keys = [Person.KeyOf("one"), Person.KeyOf("other")];
    private readonly PeerNetwork network = new(seed: 1);
    private OperatorNode node = null!;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_block_with_a_known_id_gets_a_prevote_only_with_the_right_signature(bool isForged)
    {
        var genesis = TestChain.GenesisWith(new ChainParameters()) with
        {
            Validators = [.. keys.Select(key => new GenesisValidator($"{Did.OfKey(key.PublicKey)}", 1))],
        };
        var first = new TestChain(validators: genesis.Validators).Ledger.Tip.Proposers.Proposer(0);
        var (liar, honest) = keys[0].PublicKey == first ? (keys[0], keys[1]) : (keys[1], keys[0]);
        node = OperatorNode.Prepare(0, folder, network, genesis, honest);
        var router = network.Join(Liar);
        await node.Start(("consensus.timeout-propose", "50s"), ("consensus.stall-limit", "1000s"));
        var registration = new Person("victim").Register();
        await node.Submit(registration);
        var proposed = isForged ? registration with { Signature = default } : registration;

        // Only a member may vouch.
        byte[] voucher = [0, 0, 0, 1, .. proposed.GetLeafHash().Bytes];
        var delegation = Delegation.Sign(PeerNetwork.IdOf(Liar), 0, long.MaxValue, genesis.ChainId, liar);
        await Eventually.Async(() =>
        {
            Send(router, "vouchers", voucher);
            Send(router, "speakers", Delegation.ToBytes([delegation]));
            return Task.FromResult(network.HasHeard(Liar, "votes"));
        });
        var block = Propose(router, await node.Tip(), liar, honest.PublicKey, proposed);

        var vote = await Eventually.ValueAsync(
            () => Task.FromResult(network.FindVote(honest.PublicKey, VoteType.Prevote)), found => found is not null, _ => "no prevote");
        Assert.Equal(isForged ? null : block.Id, vote!.BlockId);
    }

    private static void Send(PeerRouter router, string channel, byte[] bytes) =>
        router.Send(new PeerEnvelope(PeerId.Outsiders, channel, bytes));

    private static Block Propose(PeerRouter router, ChainTip tip, SigningKey liar, PublicKey to, TransactionEnvelope transaction)
    {
        var header = tip.NextHeader(0, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), liar.PublicKey, [transaction], [], null);
        var block = new Block(header, [transaction], [], null);
        var proposal = new ConsensusMessage.Proposed(Proposal.Sign(1, 0, -1, block.Id, tip.ChainId, liar), block);
        Send(router, "consensus", new AddressedMessage(liar.PublicKey, [to], proposal).ToBytes());
        return block;
    }
}
