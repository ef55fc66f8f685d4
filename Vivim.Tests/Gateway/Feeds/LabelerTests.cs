using Vivim.Cli.Keys;
using Vivim.Faults.Network;
using Vivim.Tests.Gateway.Clustering;
using Vivim.Tests.Gateway.Content;
using Vivim.Tests.Gateway.Health;

namespace Vivim.Tests.Gateway.Feeds;

/// <summary>Two real nodes of one chain, of which only the first follows a labeler.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Peers)]
public sealed class LabelerTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public async Task A_label_hides_a_post_only_at_the_node_that_follows_its_labeler_until_the_appeal_is_granted()
    {
        Need.Postgres();
        using NodeFiles first = new(), second = new();
        var (vivim, seed) = (new CommandLine(first.PathOf("keys")), FreePort.Next());
        using var key = new KeyStore(first.PathOf("keys")).Create("labeler");
        var labeler = $"{Vivim.Client.Person.DidOf(key.PublicKey)}";
        var joining = $"feeds.patience = 10s, cluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\"";
        await using var strict = await NodeProcess.StartAsync(
            prepared.Node(first, "node1", seed, more: $"feeds.patience = 10s, moderation.labelers = \"{labeler}\""));
        await using var lenient = await NodeProcess.StartAsync(prepared.Node(second, "node2", FreePort.Next(), more: joining));
        using var client = Vivim.Client.VivimClient.Connect(strict.Grpc);
        await client.As(key).RegisterAsync();
        await vivim.RegisterAsync(lenient);
        var post = $"{(await vivim.DoAsync(lenient, "post", "offer")).GetProperty("transactionId")}";

        await vivim.DoAsync(strict, "label", post, "spam", "--reason", "advertising", "--key", "labeler");
        await ShowsAsync(strict, posts: 0, "LABELED");
        await ShowsAsync(lenient, posts: 1, "LABEL_IGNORED");

        await vivim.DoAsync(lenient, "appeal", post, labeler, "spam", "--reason", "honest");
        await ShowsAsync(strict, posts: 0, "appealed: honest");

        await vivim.DoAsync(lenient, "label", post, "spam", "--undo", "--key", "labeler");
        await ShowsAsync(strict, posts: 1, "\"isShown\":true");

        async Task ShowsAsync(NodeProcess node, int posts, string why)
        {
            // The other node may have committed the block first.
            await Eventually.Async(async () => $"{await vivim.DoAsync(node, "why", post)}".Contains(why, StringComparison.Ordinal));
            Assert.Equal(posts, (await vivim.DoAsync(node, "feed", "--public")).GetProperty("posts").GetArrayLength());
        }
    }
}
