using Akka.Actor;
using Vivim.Actors.Sharding;
using Vivim.Chain.Consensus;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Peers;
using Vivim.Tests.Actors;

namespace Vivim.Tests.Chain.Consensus;

[Collection(Collection)]
public sealed class ValidatorInboxTests() : ActorTests(validators: 2)
{
    [Fact]
    public async Task After_its_share_a_sender_waits_for_the_entity_that_has_got_its_messages()
    {
        var (own, sender) = (ValidatorKeys[0].PublicKey, ValidatorKeys[1].PublicKey);
        var region = CreateTestProbe();
        var inbox = new ValidatorInbox(new[] { own }.ToHashSet(), region);
        var status = new AddressedMessage(sender, [own], new ConsensusMessage.Status(1, 0, 0, null, default, default, HasWork: false));

        var turns = Enumerable.Range(0, 64).Select(_ => inbox.Deliver(status)).ToList();

        Assert.All(turns[..^1], turn => Assert.Same(Task.CompletedTask, turn));
        Assert.NotSame(Task.CompletedTask, turns[^1]);
        var check = await region.FishForMessageAsync<object>(message => message is not DeliverMessage, Patience);
        // Under any other id, the region would create an entity that can never start.
        Assert.Equal(own, ValidatorEntity.KeyOf(Assert.IsType<CheckEntity>(check).Entity));
        region.Reply(new EntityStatus("", "", ""));
        await turns[^1];
    }
}
