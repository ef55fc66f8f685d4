using Vivim.Client;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents;

/// <summary>The tests of an operator's own agents share one node, each with agents that it defines.</summary>
[CollectionDefinition(Name)]
public sealed class OwnAgentCollection : ICollectionFixture<OwnAgentNode>
{
    public const string Name = "own agents";
}

/// <summary>A node with a scripted provider.</summary>
public sealed class OwnAgentNode : IAsyncLifetime
{
    private readonly TemporaryFolder folder = new();
    private readonly List<string> started = [];

    internal OutsideWorld World { get; private set; } = null!;

    internal CommunityNode Community { get; private set; } = null!;

    internal AgentOperator Agents => Community.Agents;

    internal AiClient Ai => Community.Client.Ai(Community.Gateway.OperatorKey);

    internal FeedClient Feeds => Community.Client.Feeds(Community.Gateway.OperatorKey);

    public async ValueTask InitializeAsync()
    {
        World = await OutsideWorld.StartAsync();
        Community = await CommunityNode.StartAsync(
            folder, ("agents.defaults.level", "autonomous"), ("agents.defaults.tools", "create_post"));
        await Community.Client.OperateApiKeys(Community.Gateway.OperatorKey).CreateApiKeyAsync(World.ProviderKey);
    }

    public async ValueTask DisposeAsync()
    {
        await Community.DisposeAsync();
        await World.DisposeAsync();
        folder.Dispose();
    }

    /// <summary>Defines and starts an agent.</summary>
    internal async Task<Did> Start(string name, params string[] settings)
    {
        var hasInstructions = settings.Any(setting => setting.StartsWith("instructions=", StringComparison.Ordinal));
        await Agents.Define(name, hasInstructions ? settings : [$"instructions=You are {name}.", .. settings]);
        started.Add(name);
        return await Community.StartAgentAsync(name);
    }

    /// <summary>Silences a test's agents, which is faster than stopping them.</summary>
    internal async Task Reset()
    {
        foreach (var name in started) await Agents.Define(name, "model=rules", "on-demand=true", "wakes-on=");
        started.Clear();
        await Agents.AssertAuditPasses();
    }

    /// <summary>Lists what an agent has asked its model, oldest first.</summary>
    internal List<ModelRequest> ListRequests(string agent) =>
    [
        .. World.Prompts
            .Where(prompt => $"{prompt["messages"]![0]!["content"]}".EndsWith($"You are {agent}.", StringComparison.Ordinal))
            .Select(prompt => new ModelRequest(prompt)),
    ];

    /// <summary>Waits for a number of posts by an author, and returns all, oldest first.</summary>
    internal Task<List<FeedPost>> AwaitPosts(Did author, int count) => Eventually.ValueAsync(
        async () => (await Feeds.ListAsync(FeedKind.Profile, $"{author}")).Posts.Reverse().ToList(),
        posts => posts.Count >= count,
        posts => $"{posts.Count} of {count} posts");

    /// <summary>Waits for an agent's newest decision of some kind.</summary>
    internal async Task<Decision> AwaitDecision(string agent, Func<Decision, bool> matches)
    {
        var listed = await Eventually.ValueAsync(
            () => Agents.ListDecisionsAsync(new() { Agent = agent, Limit = 100 }),
            all => all.Decisions.Any(matches),
            all => $"{all}");
        return listed.Decisions.First(matches);
    }
}
