using Akka.Actor;
using Google.Protobuf;
using Vivim.Chain.Ledger;
using Vivim.Chain.Pool;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Ledger;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Chain.Pool;

// After a restore, or a move within a cluster, a partition's journal is ahead of its node's ledger.
public sealed partial class PoolPartitionTests
{
    [Fact]
    public async Task A_lagging_node_keeps_the_transaction_of_a_new_device_until_the_chain_removes_that_device()
    {
        var chain = new TestChain(rulesVersion: 2);
        var ann = new Person("ann");
        var phone = new Person("phone");
        var addition = new V1.AddDevice
        {
            Device = new Device(phone.Key.PublicKey, "phone", "device", [Permission.Follow], 0).ToMessage(),
            Consent = ByteString.CopyFrom(KeyConsent.Sign(phone.Key, ann.Did, TestChain.ChainId).Bytes),
        };
        chain.Commit(ann.Register(), new Person("bob").Register());
        chain.Commit();
        chain.Commit(ann.Sign(new() { AddDevice = addition }, ann.Did, nonce: 0));
        chain.Commit(ann.Sign(new() { RemoveDevice = new() { Key = $"{phone.KeyDid}" } }, ann.Did, nonce: 1));
        var follow = phone.Sign(new() { Follow = new() { Followee = $"{new Person("bob").Did}" } }, ann.Did, nonce: 2);
        var partition = await Start(settings with { Ledger = StartLedger(chain, height: 3) });
        Assert.Null((await partition.Ask<SubmitOutcomes>(Submission(follow), Patience)).Outcomes[0].Refusal);
        await End(partition);

        var lagging = StartLedger(chain, height: 1);
        partition = await Start(settings with { Ledger = lagging });
        foreach (var (block, certificate) in chain.Stored().Skip(1))
        {
            Assert.Equal(PoolState.Pending, await StateOf(partition, follow));
            await lagging.Ask<BlockCommitted>(new CommitBlock(block, certificate), Patience);
            // A submission passes the ledger and the journal behind the block's review.
            await partition.Ask<SubmitOutcomes>(Submission(Registration(person, 0)), Patience);
        }

        await Eventually.Async(async () => await StateOf(partition, follow) == PoolState.Dropped);
        await IsDropped(partition, follow, RefusalReason.SignerNotAuthorized);
    }

    /// <summary>Starts the ledger of another node, which has a chain's first blocks.</summary>
    private IActorRef StartLedger(TestChain chain, int height)
    {
        var copy = new TestChain(rulesVersion: chain.Genesis.RulesVersion);
        foreach (var (block, _) in chain.Stored().Take(height)) copy.Commit(block);
        return Sys.ActorOf(Props.Create(() => new LedgerActor(copy.Ledger, Verified, 0)));
    }
}
