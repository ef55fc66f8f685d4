using Vivim.Agents.Runtime;
using Vivim.Client;
using Vivim.Tests.Agents;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>The MCP tests share one node, each with people of its own.</summary>
[CollectionDefinition(Name)]
public sealed class McpCollection : ICollectionFixture<McpNode>
{
    public const string Name = "mcp";
}

/// <summary>A node in the test's process, with fast blocks and a scripted model.</summary>
public sealed class McpNode : IAsyncLifetime
{
    private readonly TemporaryFolder folder = new();

    internal OutsideWorld World { get; private set; } = null!;

    internal InnerGateway Gateway { get; private set; } = null!;

    internal VivimClient Client { get; private set; } = null!;

    internal AgentOperator Agents => Client.OperateAgents(Gateway.OperatorKey);

    internal AgentRuntime Runtime => Gateway.Node.Offers.Require<AgentRuntime>();

    public async ValueTask InitializeAsync()
    {
        World = await OutsideWorld.StartAsync();
        Gateway = await InnerGateway.StartAsync(
            folder.PathOf("data"),
            [],
            ("genesis.block-interval", "250ms"),
            ("mcp.delay", "1h"),
            ("agents.herald.tools", "create_post,read_feed"),
            ("agents.herald.level", "autonomous"),
            ("agents.herald.model", "rules"));
        Client = VivimClient.Connect(Gateway.Grpc);
        await Client.OperateApiKeys(Gateway.OperatorKey).CreateApiKeyAsync(World.ProviderKey);
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Gateway.DisposeAsync();
        await World.DisposeAsync();
        folder.Dispose();
    }

    internal Task<McpUser> Register() => McpUser.Register(Client);

    internal async Task<(McpUser, McpUser)> RegisterTwo()
    {
        var both = await Task.WhenAll(Register(), Register());
        return (both[0], both[1]);
    }
}
