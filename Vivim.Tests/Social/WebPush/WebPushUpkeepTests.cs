using Vivim.Client;
using Vivim.Faults.Network;
using Vivim.Protocol.V1;
using Vivim.Storage.Backups;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;
using Vivim.Tests.Gateway.Content;
using Vivim.Tests.Social.Messaging;

namespace Vivim.Tests.Social.WebPush;

/// <summary>Pushes across what happens to an operator: the loss of a node, and a restore.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class WebPushUpkeepTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public async Task A_cluster_has_one_key_and_pushes_each_cause_once_from_whichever_node_sees_it()
    {
        Need.Postgres();
        await using var service = await FakePushService.StartAsync();
        using var folder = new TemporaryFolder();
        using NodeFiles firstFiles = new(), secondFiles = new();
        var seed = FreePort.Next();
        var listed = $"web-push.services = \"{service.Origin}\"";
        var joining = $"{listed}, cluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\"";
        await using var first = await NodeProcess.StartAsync(prepared.Node(firstFiles, "node1", seed, more: listed));
        await using var second = await NodeProcess.StartAsync(prepared.Node(secondFiles, "node2", FreePort.Next(), more: joining));
        using var alice = await TestDevice.Register(first.Client, folder);
        using var bob = await TestDevice.Register(second.Client, folder);
        await Eventually.Async(async () => (await first.Client.GetIdentityAsync(bob.Did)).Found);
        // With this many circles, each node has some of their entities.
        List<string> circles = [];
        for (var i = 0; i < 6; i++) circles.Add(await alice.CreateCircle(CircleKind.Invite, bob));
        var browser = new TestBrowser(service, alice.Key, (await first.Client.GetStatusAsync()).ChainId);
        await browser.Subscribe(second.Grpc);
        Assert.Equal(await browser.GetKey(first.Grpc), await browser.GetKey(second.Grpc));

        await (await bob.Act()).PostAsync(new Draft("hello"), [alice.Did]);
        Assert.Equal($"mention {bob.Did}", await browser.Next());
        foreach (var circle in circles)
        {
            await bob.Send(circle, "hello");
            Assert.Equal(circle, (await browser.NextAlert()).GetProperty("chat").GetString());
        }

        // The node that is left is the leader, whichever was before.
        await second.StopAsync();
        await bob.Open(first.Client);
        var post = await (await bob.Act()).PostAsync(new Draft("again"), [alice.Did]);
        Assert.Equal(post.TransactionId, (await browser.NextAlert()).GetProperty("post").GetString());
        browser.Status = 410;
        await bob.Send(alice, "gone");
        await Eventually.Async(async () => (await browser.Subscribe(first.Grpc)).IsGone);
    }

    [Fact]
    public async Task A_restore_keeps_the_key_the_subscriptions_and_the_muted_chats()
    {
        await using var service = await FakePushService.StartAsync();
        using var folder = new TemporaryFolder();
        using var files = new NodeFiles();
        var settings = $"""
            genesis.block-interval = 250ms, workers.backup.directory = "{files.PathOf("backups")}"
            web-push.services = "{service.Origin}"
            """;
        await using var lost = await NodeProcess.StartAsync(files, settings);
        using var alice = await TestDevice.Register(lost.Client, folder);
        using var bob = await TestDevice.Register(lost.Client, folder);
        using var talker = await TestDevice.Register(lost.Client, folder);
        await alice.Send(bob, "hello");
        await PushNode.Prefer(alice, PreferenceKind.Push, $"{talker.Did}", "off");
        var browser = new TestBrowser(service, alice.Key, (await lost.Client.GetStatusAsync()).ChainId);
        await browser.Subscribe(lost.Grpc);
        var key = await browser.GetKey(lost.Grpc);
        await new CommandLine(files.PathOf("keys")).RunAsync(
            lost, ["backup", "create", "--key", Path.Combine(files.Data, "keys", "operator.key")]);
        await lost.StopAsync();
        Directory.Move(files.Data, files.PathOf("lost"));
        new BackupRestore(BackupCheck.Chain).Restore(BackupFolder.List(files.PathOf("backups"))[0].Path, files.Data);
        Directory.Move(Path.Combine(files.PathOf("lost"), "keys"), Path.Combine(files.Data, "keys"));

        await using var node = await NodeProcess.StartAsync(files, settings);
        await (await talker.Open(node.Client)).Send(alice, "muted");
        await (await bob.Open(node.Client)).Send(alice, "after");

        Assert.Equal($"message {bob.Did}", await browser.Next());
        Assert.Equal(key, await browser.GetKey(node.Grpc));
    }
}
