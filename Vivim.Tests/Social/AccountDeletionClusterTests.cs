using Vivim.Client;
using Vivim.Devices.Events;
using Vivim.Faults.Network;
using Vivim.Gateway.Configuration;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;
using Vivim.Tests.Social.Messaging;
using Vivim.Tests.Social.Moderation;

namespace Vivim.Tests.Social;

[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class AccountDeletionClusterTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    private const string Later = "testing.clock-offset = 73h";

    [Fact]
    public async Task Every_node_erases_and_neither_a_dump_nor_a_friends_device_brings_the_account_back()
    {
        Need.Postgres();
        using NodeFiles firstFiles = new(), secondFiles = new();
        using var folder = new TemporaryFolder();
        var seed = FreePort.Next();
        var secondPort = FreePort.Next();
        var joining = $"cluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\"";
        await using var first = await NodeProcess.StartAsync(prepared.Node(firstFiles, "node1", seed));
        await using var second = await NodeProcess.StartAsync(prepared.Node(secondFiles, "node2", secondPort, more: joining));
        using var ann = await TestDevice.Register(second.Client, folder);
        using var bob = await TestDevice.Register(first.Client, folder);
        var upload = new SampleFile(50_000);
        await second.Client.Content(ann.Key).PutAsync(new MemoryStream(upload.Bytes));
        await second.Client.Feeds(ann.Key).PreferAsync(PreferenceKind.MuteWord, "spoiler", "on");
        await (await ann.Act()).PostAsync(new Draft("gazelle"));
        await bob.Sync();
        await ann.Send(bob, "one");
        await Eventually.Async(() => Task.FromResult(ModeratedNode.FindCopies(firstFiles.Data, upload.Bytes).Count > 0));
        await prepared.Server.DumpAsync("before.sql", without: ["signer"], default);
        await ann.Send(bob, "two");
        Assert.Equal(["one", "two"], await bob.Read(ann));
        await using var signals = second.Client.Messaging(ann.Key).WatchMailboxAsync().GetAsyncEnumerator();
        await signals.MoveNextAsync();

        await (await ann.Act()).DeleteAccountAsync();

        await Assert.ThrowsAsync<VivimException>(async () =>
        {
            while (await signals.MoveNextAsync()) continue;
        }).WaitAsync(TimeSpan.FromMinutes(2));
        await second.StopAsync();
        await first.StopAsync();
        await using var laterFirst = await NodeProcess.StartAsync(prepared.Node(firstFiles, "node1", seed, more: Later));
        await Eventually.Async(async () => await CountRows() == "0");
        await using var laterSecond =
            await NodeProcess.StartAsync(prepared.Node(secondFiles, "node2", secondPort, more: $"{joining}, {Later}"));
        await Eventually.Async(() => Task.FromResult(!HasCopies(firstFiles) && !HasCopies(secondFiles)));

        await laterSecond.StopAsync();
        await laterFirst.StopAsync();
        await prepared.Server.RestoreAsync("before.sql", default);
        Assert.NotEqual("0", await CountRows());
        await using var restored = await NodeProcess.StartAsync(prepared.Node(firstFiles, "node1", seed, more: Later));
        await Eventually.Async(async () => await CountRows() == "0");
        bob.Clock = OffsetClock.Of(TimeSpan.FromHours(73));
        using var client = VivimClient.Connect(restored.Grpc, time: bob.Clock);
        await bob.Open(client);
        await bob.Sync();
        Assert.Equal(["one", "two"], bob.Texts(Conversation.With(ann.Did)));
        Assert.NotEmpty(await Query($"SELECT 1 FROM circle_entry WHERE sender = '{ann.Did}' AND original_sequence > 0"));
        Assert.Equal("0", await CountRows());

        bool HasCopies(NodeFiles files) =>
            ModeratedNode.FindCopies(files.Data, upload.Bytes).Count + ModeratedNode.FindCopies(files.Data, [.. "gazelle"u8]).Count > 0;

        async Task<string> CountRows() => (await Query($"""
            SELECT (SELECT count(*) FROM preference WHERE owner = '{ann.Did}')
              + (SELECT count(*) FROM claim WHERE owner = '{ann.Did}' AND expires_at_ms IS NULL)
              + (SELECT count(*) FROM circle_entry WHERE sender = '{ann.Did}' AND audience = '' AND length(payload) > 0)
            """))[0];
    }

    private Task<IReadOnlyList<string>> Query(string sql) => prepared.Server.QueryAsync(sql, default);
}
