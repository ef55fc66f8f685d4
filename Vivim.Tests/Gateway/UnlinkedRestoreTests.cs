using Vivim.Client;
using Vivim.Faults.Processes;
using Vivim.Tests.Social.Messaging;
using Vivim.Transport.Queries;

namespace Vivim.Tests.Gateway;

/// <summary>Operators that do not discover, so that only a need links them.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Nodes)]
public sealed class UnlinkedRestoreTests
{
    [Fact]
    public async Task A_message_that_a_restore_has_lost_comes_again_although_nothing_is_due()
    {
        using var folder = new TemporaryFolder();
        await using var hub = await Listen("hub");
        Resident.PrepareFollower(folder.PathOf("hub"), folder.PathOf("home"));
        Resident.PrepareFollower(folder.PathOf("hub"), folder.PathOf("replica"));
        await using var home = await Join("home");
        using var alice = await Resident.Register(home, folder);
        var replica = await Join("replica");
        using var bob = await Resident.Register(replica, folder);
        await Resident.AwaitSameChain(alice, bob);
        Assert.Single(PeersOf(home).List());
        Assert.Empty((await alice.Send(bob.Name, "kept")).Report.Unreachable);
        await bob.Receives(alice.Name, "kept");
        await replica.DisposeAsync();
        await SystemProgram.RunAsync(["cp", "-a", folder.PathOf("replica"), folder.PathOf("restored")]);
        await using (var later = await Join("replica"))
        {
            using var client = VivimClient.Connect(later.Grpc);
            var before = await ReadHead(client);
            await alice.Send(bob.Name, "lost");
            await Eventually.Async(async () => await ReadHead(client) > before);
            // From now on only the restored operator can dial.
            await PeersOf(home).Disconnect(PeersOf(later).Self);
        }

        await using var restored = await Join("restored");
        await bob.Device.Open(VivimClient.Connect(restored.Grpc));

        await bob.Receives(alice.Name, "lost");

        async Task<ulong> ReadHead(VivimClient client) =>
            (await client.Messaging(bob.Device.Key).GetMailboxAsync()).Items.Max(item => item.Head);

        Task<InnerGateway> Listen(string name) => InnerGateway.StartAsync(
            folder.PathOf(name), [], [.. MessageNode.Settings, ("peers.listen", "/ip4/127.0.0.1/tcp/0")]);

        async Task<InnerGateway> Join(string name)
        {
            var node = await Listen(name);
            await PeersOf(node).Connect(PeersOf(hub).Self, PeersOf(hub).Addresses, default);
            return node;
        }
    }

    private static NodePeers PeersOf(InnerGateway node) => node.Node.Offers.Require<NodePeers>();
}
