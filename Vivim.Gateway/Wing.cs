using Vivim.Actors.Admissions;
using Vivim.Actors.Parts;
using Vivim.Agents;
using Vivim.Agents.Ai;
using Vivim.Agents.Assistants;
using Vivim.Agents.Extending;
using Vivim.Agents.Reputation;
using Vivim.Chain;
using Vivim.Chain.Governance;
using Vivim.Chain.Trust;
using Vivim.Extensions;
using Vivim.Gateway.Admissions;
using Vivim.Gateway.Ai;
using Vivim.Gateway.Assistants;
using Vivim.Gateway.Chain;
using Vivim.Gateway.Content;
using Vivim.Gateway.Extending;
using Vivim.Gateway.Feeds;
using Vivim.Gateway.Governing;
using Vivim.Gateway.Mailboxes;
using Vivim.Gateway.Mcp;
using Vivim.Gateway.Moderating;
using Vivim.Gateway.Node;
using Vivim.Gateway.OAuth;
using Vivim.Gateway.Peers;
using Vivim.Gateway.Residents;
using Vivim.Gateway.Syncing;
using Vivim.Gateway.Telemetry;
using Vivim.Gateway.WebPush;
using Vivim.Social;
using Vivim.Social.Content.Workers;
using Vivim.Social.Messaging;
using Vivim.Social.Moderation;
using Vivim.Social.Replicas;
using Vivim.Social.Residents;
using Vivim.Social.WebPush;
using Vivim.Transport;

namespace Vivim.Gateway;

/// <summary>A part of the node, and the services that face the world for it (docs/internals/extending.md).</summary>
/// <param name="Map">Maps the services. They are for operators, unless <see cref="Callers.CallRights"/> says otherwise.</param>
/// <param name="Configure">Sets the services' options, such as their largest message.</param>
internal sealed record Wing(INodePart Part, Action<IEndpointRouteBuilder> Map, Action<IServiceCollection>? Configure = null)
{
    /// <summary>The extensions that come with the node.</summary>
    public static readonly IReadOnlyList<ExtensionPlan> BuiltInExtensions =
        [ExtensionPlan.Of(new ReputationExtension(), isBuiltIn: true), ExtensionPlan.Of(new PinsExtension(), isBuiltIn: true)];

    /// <summary>Names that are no part's, but stand in the same places: in the metrics, or before the names of tables.</summary>
    private static readonly string[] ReservedNames = [PartContext.HostPart, "backup", "cluster", "extension", "pg", "sqlite"];

    /// <summary>Lists the wings of a node, in the order in which they go through each stage.</summary>
    /// <param name="loaded">The operator's extensions.</param>
    /// <exception cref="StartException">One of them is invalid, or has a name that is taken.</exception>
    public static List<Wing> ListAll(params IEnumerable<IExtension> loaded)
    {
        List<ExtensionPlan> plans = [.. BuiltInExtensions, .. loaded.Select(extension => ExtensionPlan.Of(extension))];
        var own = ListOwn(plans);
        var parts = plans.ToDictionary(plan => plan, plan => new ExtensionPart(plan));
        var declared = own.ConvertAll(wing => wing.Part.Declaration);
        NameClash.Refuse(plans, "name", [.. declared.Select(part => part.Name), .. ReservedNames], plan => [plan.Name]);
        NameClash.Refuse(plans, "table", declared.SelectMany(ListTables), plan => ListTables(parts[plan].Declaration));
        return [.. own, .. plans.Select(plan => OfExtension(parts[plan]))];

        static IEnumerable<string> ListTables(PartDeclaration part) => part.SharedSchemas.SelectMany(schema => schema.ListTables());
    }

    private static List<Wing> ListOwn(List<ExtensionPlan> extensions) =>
    [
        new(new TransportPart(), app => app.MapGrpcService<PeersService>()),
        new(new ChainPart(), ChainServices.Map),
        new(new GovernancePart(), app => app.MapGrpcService<GovernanceService>()),
        new(new TrustPart(), MapTrust),

        // Its tables are restored before people's data, from which another node would begin to fill them.
        new(new ResidentsPart(), app => app.MapGrpcService<ResidentsService>()),
        new(new SocialPart(), SocialServices.Map, ContentServices.Configure),
        new(new MessagingPart(), MessagingService.Map, MessagingService.Configure),
        new(new ReplicasPart(), SyncService.Map, SyncService.Configure),
        new(new AiPart(), AiServices.Map, AiServices.Configure),
        new(new AgentsPart(extensions), MapAgents, ConfigureAgents),
        new(new ChatPart(), ChatService.Map, ChatService.Configure),
        new(new AdmissionsPart(), app => app.MapGrpcService<AdmissionsService>()),
        new(new ModerationPart(), ModerationServices.Map, ModerationServices.Configure),
        new(new WebPushPart(), app => app.MapGrpcService<WebPushService>()),
        new(new RemovedExtensionsPart(extensions.ConvertAll(plan => plan.Name)), _ => { }),
    ];

    private static Wing OfExtension(ExtensionPart part) =>
        new(part, app => ExtensionRoutes.Map(app, part, app.ServiceProvider.GetRequiredService<NodeHost>().Node.Context));

    private static void MapTrust(IEndpointRouteBuilder app)
    {
        app.MapGrpcService<StakeService>();
        app.MapGrpcService<TrustService>();
    }

    private static void MapAgents(IEndpointRouteBuilder app)
    {
        app.MapGrpcService<AgentsService>();
        McpServices.Map(app.CountAs("agents", "mcp"));
        OAuthRoutes.Map(app.CountAs("agents", "oauth"));
    }

    private static void ConfigureAgents(IServiceCollection services)
    {
        AgentsService.Configure(services);
        McpServices.Configure(services);
        OAuthRoutes.Configure(services);
    }
}
