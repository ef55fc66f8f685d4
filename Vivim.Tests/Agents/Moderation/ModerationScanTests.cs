using Vivim.Agents.Moderation;
using Vivim.Client;
using Vivim.Extensions;
using Vivim.Protocol.Content;

namespace Vivim.Tests.Agents.Moderation;

[SoakTest(SoakPart.Nodes)]
public sealed class ModerationScanTests
{
    [Fact]
    public async Task Neither_pruned_events_nor_a_late_document_lose_a_post_or_an_appeal()
    {
        using var folder = new TemporaryFolder();
        await using var node = await CommunityNode.StartAsync(folder, ("ledger.keep-blocks", "5"));
        var key = node.CreateKey();
        var labeler = await node.RegisterAsync(key);
        var author = await node.RegisterAsync();
        var withheld = new Draft("late").ToDocument(author.Did, nonce: 0).ToBytes();
        var files = new PostFiles(Cid.Of(CidCodec.Raw, withheld), []).ToMessage();
        var late = (await author.ExecuteAsync(new() { Post = new() { Files = files } })).TransactionId;
        var prompt = await CommunityNode.PostAsync(author, "prompt");
        await labeler.LabelAsync(prompt, "abuse", "rude");
        var appeal = await author.AppealAsync(prompt, labeler.Did, "abuse", "polite");
        while ((await node.Chain.Status.Read(default)).Oldest <= appeal.Height) await author.AnchorAsync(
            "filler", [prompt]);

        var behavior = node.CreateModeration(new(new(), MinReporters: 3));
        var agent = new AgentContext("moderation", _ => Task.FromResult(key));
        var cursor = "";
        Assert.Equal([$"review_post {prompt}", $"review_appeal {prompt}"], await AwaitTasksAsync());

        using var bytes = new MemoryStream(withheld);
        await author.AttachAsync(bytes);
        Assert.Equal([$"review_post {late}"], await AwaitTasksAsync());
        Assert.Empty(ModerationCursor.Parse(cursor).Backlog);

        Task<List<string>> AwaitTasksAsync() => Eventually.ValueAsync(ObserveAsync, tasks => tasks.Count > 0, _ => cursor);

        async Task<List<string>> ObserveAsync()
        {
            var observation = await behavior.Observe(agent, cursor, default);
            cursor = observation.Cursor;
            return [.. observation.Tasks.Select(task => $"{task.Capability} {task.BoundArguments["post"]}")];
        }
    }
}
