using Akka.Actor;
using Akka.Streams;
using Vivim.Agents.Runtime;
using Vivim.Client;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Agents;

/// <summary>The agents' tests share one node, each with agents and doors of its own.</summary>
[CollectionDefinition(Name)]
public sealed class AgentCollection : ICollectionFixture<AgentNode>
{
    public const string Name = "agents";
}

/// <summary>A node in the test's process, whose agents wait for assigned tasks.</summary>
public sealed class AgentNode : IAsyncLifetime
{
    private const string Definitions = """
        defaults on-demand=true model=rules level=autonomous tools=lock,unlock,demolish,paint,current_time
        manual level=manual
        advisory level=advisory
        assisted level=assisted delay=1h
        autonomous level=autonomous
        full level=fully-autonomous
        prompt level=assisted delay=200ms
        careful level=advisory
        hasty level=advisory approval-timeout=100ms
        limited max-acts-per-hour=0
        worker weight=1
        fenced weight=1
        halted weight=1
        overruled weight=1
        learner capabilities=sweep,polish
        first capabilities=errand weight=2
        second capabilities=errand
        chair capabilities=council critical-tools=lock,unlock weight=3
        ally capabilities=council tools=lock weight=2
        sceptic capabilities=council tools=paint weight=2
        weak level=advisory
        peer level=advisory
        strong level=advisory weight=2
        thinker model=auto tools=lock,current_time max-steps=1
        poor model=auto budget=0.000001
        terse model=auto max-tokens=100
        moderation model=auto tools=
        """;

    private readonly TemporaryFolder folder = new();

    internal OutsideWorld World { get; private set; } = null!;

    internal InnerGateway Gateway { get; private set; } = null!;

    internal VivimClient Client { get; private set; } = null!;

    internal string Data => folder.PathOf("data");

    internal AgentOperator Agents => Client.OperateAgents(Gateway.OperatorKey);

    internal ApiKeyOperator Keys => Client.OperateApiKeys(Gateway.OperatorKey);

    internal AgentRuntime Runtime => Gateway.Node.Offers.Require<AgentRuntime>();

    internal ActorSystem Actors => ((ActorMaterializer)Gateway.Node.Offers.Require<IMaterializer>()).System;

    public async ValueTask InitializeAsync()
    {
        World = await OutsideWorld.StartAsync();
        (string, string)[] settings =
        [
            ("ai.tools", World.Tools),
            ("genesis.block-interval", "250ms"),
            ("decision-log.anchor-interval", "1s"),
            ("moderation.terms", "free money"),
            .. from line in Definitions.Split('\n')
               let words = line.Split(' ')
               from setting in words.Skip(1).Select(word => word.Split('='))
               select ($"agents.{words[0]}.{setting[0]}", setting[1]),
        ];
        Gateway = await InnerGateway.StartAsync(Data, [], settings);
        Client = VivimClient.Connect(Gateway.Grpc);
        await Keys.CreateApiKeyAsync(World.ProviderKey);
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await Gateway.DisposeAsync();
        await World.DisposeAsync();
        folder.Dispose();
    }
}
