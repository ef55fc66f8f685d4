using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using ModelContextProtocol.Server;
using Vivim.Client;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>MCP's own Inspector and conformance runner against a node's endpoint.</summary>
[Collection(McpCollection.Name)]
[SystemTest(SystemPart.Mcp)]
public sealed partial class McpInteropTests(McpNode node)
{
    [GeneratedRegex(@"^server:\n(?:  - (?<name>\S+).*\n)+", RegexOptions.Multiline, 1_000)]
    private static partial Regex ScoredScenarios { get; }

    [Fact]
    public async Task The_inspector_lists_everything_and_reads_the_home_feed()
    {
        Need.Present(OfficialTools.Missing);
        var alice = await node.Register();
        var client = await alice.Grant(AutonomyLevel.Advisory);
        await alice.Post("Hello, Inspector");

        var feed = await Inspect("resources/read", "--uri", "vivim://feed/home");

        Assert.Contains("Hello, Inspector", $"{feed["contents"]![0]!["text"]}", StringComparison.Ordinal);
        Assert.Superset(McpUser.AllActs.Append("search").ToHashSet(), Names((await Inspect("tools/list"))["tools"]));
        Assert.Superset(
            new HashSet<string>(["home_feed", "post_view", "profile_view"]),
            Names((await Inspect("resources/list"))["resources"]));
        Assert.Superset(
            new HashSet<string>(["user_profile", "social_graph", "feed", "thread"]),
            Names((await Inspect("resources/templates/list"))["resourceTemplates"]));
        Assert.Equal(["catch_up", "draft_reply", "explain_decision"], Names((await Inspect("prompts/list"))["prompts"]));

        Task<JsonNode> Inspect(params string[] method) => OfficialTools.RunForJson(
            "node_modules/.bin/mcp-inspector",
            ["--cli", $"{client.Url}", "--transport", "http", "--header", $"Authorization: Bearer {client.Token}", "--method", .. method]);

        static HashSet<string> Names(JsonNode? list) => [.. list!.AsArray().Select(item => $"{item!["name"]}")];
    }

    [Fact]
    public async Task Every_scored_scenario_of_the_conformance_runner_passes_for_both_revisions()
    {
        Need.Present(OfficialTools.Missing);
        using var folder = new TemporaryFolder();
        var token = new TokenFilter();
        await using var gateway = await InnerGateway.StartAsync(
            folder.PathOf("data"),
            services =>
                services.Configure<McpServerOptions>(ConformanceFixtures.AddTo).AddSingleton<IStartupFilter>(token),
            ("genesis.block-interval", "250ms"));
        using var client = VivimClient.Connect(gateway.Grpc);
        var session = await (await McpUser.Register(client)).Grant(
            new CreateGrantRequest { Tools = { McpUser.AllActs }, CallsPerMinute = 10_000 });
        token.Token = session.Token;

        // The earlier revision goes first, and warms the node up for the later one's short timeouts.
        foreach (var revision in (string[])["2025-11-25", "2026-07-28"])
        {
            var output = await OfficialTools.Run(
                "node_modules/.bin/conformance", "server", "--url", $"{session.Url}", "--requirements", revision);

            var requirements = await File.ReadAllTextAsync(
                OfficialTools.PathOf("node_modules/@modelcontextprotocol/conformance/requirements", $"{revision}.yaml"));
            var scored = ScoredScenarios.Match(requirements).Groups["name"].Captures;
            Assert.InRange(scored.Count, 30, 100);
            Assert.All(
                scored,
                scenario => Assert.Matches($"✓ {Regex.Escape(scenario.Value)}: [1-9][0-9]* passed, 0 failed", output));
        }
    }

    /// <summary>The runner cannot send a header, so this adds the grant's token before the node's own checks.</summary>
    private sealed class TokenFilter : IStartupFilter
    {
        public string Token { get; set; } = "";

        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
            app => next(app.Use((http, serve) =>
            {
                if (http.Request.Path == "/mcp") http.Request.Headers.Authorization = $"Bearer {Token}";
                return serve(http);
            }));
    }
}
