using Vivim.Faults.Network;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>A cluster's nodes answer pages from their copies of the preferences.</summary>
[Collection(ClusterCollection.Name)]
[SystemTest(SystemPart.Cluster)]
public sealed class PreferenceCopyTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public async Task A_mute_at_one_node_holds_for_the_next_page_at_another_and_a_block_follows()
    {
        Need.Postgres();
        using NodeFiles firstFiles = new(), secondFiles = new();
        var seed = FreePort.Next();
        var joining = $"cluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\"";
        await using var first = await NodeProcess.StartAsync(prepared.Node(firstFiles, "node1", seed));
        await using var second = await NodeProcess.StartAsync(prepared.Node(secondFiles, "node2", FreePort.Next(), more: joining));
        var key = Person.KeyOf("reader");
        var author = second.Client.As(Person.KeyOf("author"));
        await Task.WhenAll(author.RegisterAsync(), first.Client.As(key).RegisterAsync());
        await author.PostAsync(new Vivim.Client.Draft("spoiler"));
        await Eventually.Async(async () => await CountPosts() == 1);

        foreach (var value in (string[])["on", "", "on"])
        {
            await first.Client.Feeds(key).PreferAsync(PreferenceKind.Mute, $"{author.Did}", value);
            Assert.Equal(value == "" ? 1 : 0, await CountPosts());
        }

        await author.FollowAsync(first.Client.As(key).Did);
        foreach (var value in (string[])[BlockValues.Confirmed, BlockValues.Quiet])
        {
            await first.Client.Feeds(key).PreferAsync(PreferenceKind.Block, $"{author.Did}", value);
            await Eventually.Async(async () =>
                (await second.Client.ListFollowersAsync(first.Client.As(key).Did)).Followers.Count == (value == BlockValues.Quiet ? 1 : 0));
        }

        await second.StopAsync();
        await first.StopAsync();

        async Task<int> CountPosts() => (await second.Client.Feeds(key).ListAsync(FeedKind.Public)).Posts.Count;
    }
}
