using System.Data;
using Microsoft.AspNetCore.Builder;
using Vivim.Extensions;
using Vivim.Protocol.V1;

/// <summary>Counts the people behind each tag, and proposes a daily digest.</summary>
public sealed class TagsExtension : IExtension
{
    public string Name => "trending";

    public void Configure(IExtensionBuilder extension)
    {
        extension.AddSetting("size", "5");
        extension.AddMigration("CREATE TABLE trending_tags (day BIGINT, tag TEXT, author TEXT, PRIMARY KEY (day, tag, author))");
        extension.AddWorker("trending", node => new TagCounter(node));
        extension.AddAgent("trending-digest", node => new Digest(node), "interval = 1h");
        extension.AddRoutes((routes, node) => routes.MapGet("/tags", new Tags(node).ListTop).AllowAnonymous());
    }
}

/// <summary>The tags of today and yesterday.</summary>
internal sealed class Tags(IExtensionNode node)
{
    private readonly long size = node.Settings.GetNumber("size", 1, 20);

    public static long GetDay(DateTimeOffset time) => time.ToUnixTimeSeconds() / TimeSpan.SecondsPerDay;

    public Task<List<string>> ListTop() => node.Tables.Query(
        "SELECT tag FROM trending_tags WHERE day >= @p0 GROUP BY tag ORDER BY count(DISTINCT author) DESC, tag LIMIT @p1",
        row => row.GetString("tag"),
        GetDay(node.Clock.GetUtcNow()) - 1,
        size);
}

/// <summary>Keeps the table. Each post commits together with the loop's cursor.</summary>
internal sealed class TagCounter(IExtensionNode node) : ServiceWorker
{
    public override IReadOnlyList<Loop> Loops => [node.Tables.FollowPosts("tags", Count)];

    private static void Count(ISql sql, PublicPost post)
    {
        const string Insert = "INSERT INTO trending_tags (day, tag, author) VALUES (@p0, @p1, @p2) ON CONFLICT DO NOTHING";
        var day = Tags.GetDay(post.Time);
        foreach (var tag in post.Tags) sql.Execute(Insert, day, tag, $"{post.Author}");
        if (post.Tags.Count > 0) sql.Execute("DELETE FROM trending_tags WHERE day < @p0", day - 1);
    }
}

/// <summary>Proposes one post a day. At the default level, an operator approves it.</summary>
internal sealed class Digest(IExtensionNode node) : AgentBehavior
{
    public override IReadOnlyList<AgentCapability> Capabilities { get; } =
        [new() { Name = "trending-digest", Description = "Post a short digest of these tags.", Tools = { "create_post" } }];

    public override async Task<Observation> Observe(AgentContext agent, string cursor, CancellationToken cancellation)
    {
        var tags = await new Tags(node).ListTop();

        // An agent decides each id only once.
        var id = $"trending-digest/{Tags.GetDay(node.Clock.GetUtcNow())}";
        AgentTask task = new() { Id = id, Capability = "trending-digest", Summary = "Post a digest", Input = string.Join(", ", tags) };
        return new Observation(tags.Count > 0 ? [task] : [], Report: [$"top tags: {task.Input}"]);
    }

    public override Task<IReadOnlyList<Proposal>> Decide(AgentContext agent, AgentTask task, CancellationToken cancellation)
    {
        var post = Proposal.CreateCall("create_post", new { text = $"People talk about: {task.Input}" });
        return Task.FromResult<IReadOnlyList<Proposal>>([new(post, "today has no digest yet", Confidence: 1)]);
    }
}
