using Google.Protobuf;
using Vivim.Transport.Connections;
using Vivim.Transport.Gossip;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;
using Wire = Vivim.Transport.V1;

namespace Vivim.Tests.Transport.Gossip;

public sealed class GossipRouterTests
{
    [Fact]
    public async Task A_broadcast_crosses_three_hops_once_and_an_ignored_message_ends_at_the_first()
    {
        await using var lab = new OverlayLab(new FakeTimeProvider());
        var line = new List<Subscriber> { new(await lab.Start()) };
        Assert.Equal(0, await new Subscriber(await lab.Start()).Publish("to nobody"));
        for (var i = 1; i < 4; i++)
        {
            line.Add(new Subscriber(await lab.Start()));
            await line[i].Peer.Connect(line[i - 1].Peer.Address);
        }

        await lab.AdvanceUntil(() => line.Sum(one => one.MeshSize) == 6);
        Assert.Equal(1, await line[0].Publish("stale"));
        var results = await line[0].Peer.Transport.Broadcast(Subscriber.Topic, "hello"u8.ToArray(), default);

        Assert.IsType<SendResult.Delivered>(Assert.Single(results).Value);
        await lab.AdvanceUntil(() => line[3].Heard.Count > 0 && line[1].Heard.Count == 2);
        Assert.All(line.Skip(2), far => Assert.Equal([$"{line[0].Peer.Id} hello"], far.Heard));
        Assert.Empty(line[0].Heard);
    }

    [Fact]
    public async Task A_message_with_another_payload_or_author_costs_its_sender_points_and_is_not_delivered()
    {
        var time = new FakeTimeProvider();
        await using var lab = new OverlayLab(time);
        var node = new Subscriber(await lab.Start());
        var forger = await lab.Start();
        var signed = new MessageSigner(forger.Peer.Key, time).Sign(Subscriber.Topic, "genuine"u8);
        var misattributed = signed.Clone();
        misattributed.From = ByteString.CopyFrom(node.Peer.Id.ToBytes());
        Assert.Null(MessageSigner.Verify(misattributed));
        var altered = signed.Clone();
        altered.Data = ByteString.CopyFromUtf8("altered");

        await using var stream = await (await forger.Connect(node.Peer.Address))
            .OpenStream(GossipRouter.ProtocolId, default);
        await stream.WriteMessage(new Wire.Rpc { Publish = { altered } }, default);
        await stream.WriteMessage(new Wire.Rpc { Publish = { signed } }, default);

        await lab.AdvanceUntil(() => node.Heard.Count > 0);
        Assert.Equal([$"{forger.Id} genuine"], node.Heard);
        Assert.Contains("has not signed", Assert.Single(node.Peer.Peer.Book.StandingOf(forger.Id).Offences).Reason);
    }
}
