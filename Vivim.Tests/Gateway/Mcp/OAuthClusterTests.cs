using System.Net;
using Vivim.Faults.Network;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway.Clustering;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>Three processes on PostgreSQL.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class OAuthClusterTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public async Task A_code_from_one_node_gives_tokens_at_another_which_work_at_a_third()
    {
        Need.Postgres();
        using var firstFiles = new NodeFiles();
        using var secondFiles = new NodeFiles();
        using var thirdFiles = new NodeFiles();
        var seed = FreePort.Next();
        await using var first = await NodeProcess.StartAsync(prepared.Node(firstFiles, "node1", seed));
        var joining = $"cluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\"";
        await using var second = await NodeProcess.StartAsync(
            prepared.Node(secondFiles, "node2", FreePort.Next(), more: joining));
        await using var third = await NodeProcess.StartAsync(
            prepared.Node(thirdFiles, "node3", FreePort.Next(), more: joining));
        var alice = await McpUser.Register(first.Client);
        var atFirst = new OAuthClient(first.Http) { Id = (await new OAuthClient(third.Http).Register()).Id };
        var atSecond = atFirst with { Node = second.Http };
        var atThird = atFirst with { Node = third.Http };

        var tokens = await atSecond.Redeem(await atFirst.Consent(alice));
        await atThird.Use(tokens).Call("create_post", new { text = "through three nodes" });
        tokens = await atThird.Refresh(tokens);
        await atFirst.Use(tokens).Call("read_feed");

        var code = await atFirst.Consent(alice, new CreateGrantRequest { Name = "raced" });
        var raced = await Task.WhenAll(atFirst.Redeem(code), atSecond.Redeem(code), atThird.Redeem(code));
        var winner = Assert.Single(raced, answer => answer.Status == HttpStatusCode.OK);
        Assert.StartsWith("GRANT_REVOKED", (await atThird.Use(winner).Send("tools/list")).Error);
        await atSecond.Use(tokens).Call("read_feed");
        Assert.Equal("through three nodes", Assert.Single(await alice.ListPosts()).Text);
    }
}
