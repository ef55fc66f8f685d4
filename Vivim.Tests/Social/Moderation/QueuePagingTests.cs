using Vivim.Agents.Runtime;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.V1;
using Vivim.Tests.Agents;

namespace Vivim.Tests.Social.Moderation;

[SystemTest(SystemPart.Node)]
public sealed class QueuePagingTests
{
    [Fact]
    public async Task Pages_hold_each_report_and_proposal_once_and_follow_denials_and_takedowns()
    {
        using var folder = new TemporaryFolder();
        await using var node = await CommunityNode.StartAsync(folder);
        var moderator = node.Client.Moderation(node.Gateway.OperatorKey);
        var key = node.CreateKey();
        var author = await node.RegisterAsync(key);
        var post = $"{await CommunityNode.PostAsync(author, "hello")}";
        List<string> targets = [post];
        await ProposeAsync(node, post);
        for (var i = 0; i < 15; i++)
        {
            targets.Add($"{Cid.Of(CidCodec.Raw, BitConverter.GetBytes(i))}");
            await node.Client.Moderation(key).SubmitReportAsync(new() { Target = targets[^1], Reason = ReportReason.Spam });
            targets.Add($"{Hash256.Of(BitConverter.GetBytes(i))}");
            await ProposeAsync(node, targets[^1]);
        }

        var items = await ListAllAsync();
        Assert.Equal(targets.Order(), items.Select(item => item.Subject.Target).Order());
        Assert.Equal(items.Select(item => item.CreatedMs).Order(), items.Select(item => item.CreatedMs));
        Assert.Empty((await moderator.ListQueueAsync(new() { Offset = uint.MaxValue })).Items);

        // One proposal leaves and another comes, so the number alone does not tell of the change.
        var denied = items.Last(item => item.Proposal is not null);
        await moderator.DecideProposalAsync(new() { Id = denied.Proposal.Id });
        targets[targets.IndexOf(denied.Subject.Target)] = $"{Hash256.Zero}";
        await ProposeAsync(node, $"{Hash256.Zero}");
        Assert.Equal(targets.Order(), (await ListAllAsync()).Select(item => item.Subject.Target).Order());

        await moderator.AddTakedownAsync(new() { Target = $"{author.Did}", Reason = "spam" });
        Assert.DoesNotContain(await ListAllAsync(), item => item.Subject.Target == post);
        await moderator.LiftTakedownAsync(new() { Target = $"{author.Did}" });
        Assert.Contains(await ListAllAsync(), item => item.Subject.Target == post);

        async Task<List<QueueItem>> ListAllAsync()
        {
            var first = await moderator.ListQueueAsync(new());
            var second = await moderator.ListQueueAsync(new() { Offset = 20 });
            Assert.Equal(20, first.Items.Count);
            Assert.Equal(first.Total, 20u + (uint)second.Items.Count);
            return [.. first.Items, .. second.Items];
        }
    }

    private static Task ProposeAsync(CommunityNode node, string post) =>
        node.Gateway.Node.Offers.Require<AgentRuntime>().Store.Write(tables => tables.Decisions.Save(new Decision
        {
            Agent = "moderation",
            State = DecisionState.AwaitingApproval,
            DueMs = tables.NowMs + TimeSpan.MillisecondsPerDay,
            Task = new()
            {
                Id = $"review_post/{post}/0",
                Capability = "review_post",
                Input = $$"""{"post":"{{post}}","revision":0}""",
                BoundArguments = { ["post"] = post },
            },
        }));
}
