using Vivim.Faults.Network;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;

namespace Vivim.Tests.Social.Moderation;

[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Clusters)]
public sealed class TakedownClusterTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public async Task All_nodes_obey_when_the_call_returns_and_one_that_was_down_erases_at_its_start()
    {
        Need.Postgres();
        using NodeFiles firstFiles = new(), secondFiles = new();
        var seed = FreePort.Next();
        var joining = prepared.Node(
            secondFiles, "node2", FreePort.Next(), more: $"cluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\"");
        await using var first = await NodeProcess.StartAsync(prepared.Node(firstFiles, "node1", seed));
        await using var second = await NodeProcess.StartAsync(joining);
        using var operatorKey = SigningKey.ReadFrom(Path.Combine(prepared.Network, "keys", "operator.key"));
        var moderation = first.Client.Moderation(operatorKey);
        using var author = await Poster.JoinAsync(second.Client);
        var picture = new SampleFile(50_000);
        var post = await author.PostAsync("gazelle", picture);
        await author.Moderation.SubmitReportAsync(new() { Target = post, Reason = ReportReason.Other, Comment = "\0" });
        await Eventually.Async(() => ModeratedNode.FindsAsync(first, "gazelle"));
        Assert.Single(Assert.Single((await moderation.ListQueueAsync(new())).Items).Reports);

        Assert.Empty((await moderation.AddTakedownAsync(new() { Target = post, Reason = "notice" })).UnconfirmedNodes);
        Assert.False(await ModeratedNode.ServesAsync(second, picture.Cid));
        Assert.False(await ModeratedNode.FindsAsync(second, "gazelle"));
        await author.Moderation.AppealTakedownAsync(new() { Target = post, Text = "why" });
        Assert.Equal(picture.Bytes, (await moderation.ReadEvidenceAsync(new() { Cid = $"{picture.Cid}" })).Data.ToByteArray());
        await moderation.LiftTakedownAsync(new() { Target = post });
        Assert.True(await ModeratedNode.ServesAsync(second, picture.Cid));

        await second.StopAsync();
        await moderation.AddTakedownAsync(new() { Target = author.Did, Reason = "notice" });
        await moderation.PurgeTakedownAsync(new() { Target = author.Did });
        var copy = Assert.Single(ModeratedNode.FindCopies(secondFiles.Data, picture.Bytes));
        await using var returned = await NodeProcess.StartAsync(joining);

        Assert.False(await ModeratedNode.ServesAsync(returned, picture.Cid));
        await Eventually.Async(() => Task.FromResult(!File.Exists(copy)));
        Assert.Empty(ModeratedNode.FindCopies(firstFiles.Data, picture.Bytes));
    }
}
