using System.Diagnostics;
using System.Text.Json;
using Google.Protobuf;
using Vivim.Cli.Output;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Demo;

/// <summary>
/// On a node of its own, and without an API key, an agent notices a failed worker and proposes a remedy.
/// At the level advisory, it acts only after an approval, checks the result, and leaves a log that passes the audit.
/// </summary>
internal sealed class AgentsDemo : DemoScript
{
    private const string Agent = "network-health";
    private const string Worker = "gc-local";

    /// <summary>Supervision would restart the worker within a second. The long pause leaves that to the agent.</summary>
    private const string Settings = """
        vivim {
          workers.gc.retry { first-pause = 600s, longest-pause = 600s }
          network-health.grace-period = 2s
          agents.network-health { interval = 1s, level = advisory }
        }
        """;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ProposalTimeout = TimeSpan.FromMinutes(1);

    private readonly GatewayProcess node;
    private long decisionId;

    /// <param name="show">Called after each step.</param>
    public AgentsDemo(string gateway, OpenCommandLine open, Action<DemoStep> show)
        : base(open, show) => node = new GatewayProcess(gateway, Folder) { ConfigFile = ConfigFile };

    private string ConfigFile => Path.Combine(Folder, "demo.conf");

    public override async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        return await StepAsync("start a node", node.CommandLine, () => StartAsync(cancellationToken))
            && await TypeAsync("its agent runs", $"agents show {Agent}", DescribeAgent)
            && await TypeAsync("crash a worker", $"workers crash {Worker}", _ => "this node would retry only in 10 minutes")
            && await StepAsync("the agent proposes", "vivim agents list", () => AwaitProposalAsync(cancellationToken))
            && await TypeAsync("it waits for you", $"workers show {Worker}", json => RequireWorker(json, "failed"))
            && await TypeAsync("approve", $"agents approve {decisionId}", RequireDone)
            && await TypeAsync("the worker is back", $"workers show {Worker}", json => RequireWorker(json, "running"))
            && await TypeAsync("every step is logged", $"agents log {decisionId}", DescribeLog)
            && await TypeAsync("audit the log", "audit", DescribeAudit);

        Task<bool> TypeAsync(string title, string command, Func<JsonElement, string> describe) =>
            StepAsync(title, $"vivim {command}", async () => describe(await OperateAsync(command, cancellationToken)));
    }

    public override void Dispose()
    {
        node.Dispose();
        base.Dispose();
    }

    private async Task<string> StartAsync(CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(ConfigFile, Settings, cancellationToken);
        await node.StartAsync(cancellationToken);
        return $"ready at {node.Node.OriginalString}, without an API key";
    }

    private async Task<string> AwaitProposalAsync(CancellationToken cancellationToken)
    {
        var clock = Stopwatch.StartNew();
        while (clock.Elapsed < ProposalTimeout)
        {
            var open = (await OperateAsync("agents list", cancellationToken)).GetProperty("decisions").EnumerateArray();
            if (open.Select(Parse<V1.Decision>).FirstOrDefault(one => one.Target == Worker) is { } decision)
            {
                decisionId = decision.Id;
                return $"{decision.Call.Tool} {decision.Call.Arguments}, because {decision.Task.Summary}";
            }

            await Task.Delay(PollInterval, cancellationToken);
        }

        throw Fail($"the agent has proposed nothing within {ProposalTimeout.TotalSeconds} s");
    }

    private async Task<JsonElement> OperateAsync(string command, CancellationToken cancellationToken)
    {
        string[] words = [.. command.Split(' '), "--key", Path.Combine(Folder, "keys", "operator.key")];
        return Succeeded(await CommandAsync(node.Node, words, cancellationToken)).Json;
    }

    private static string DescribeAgent(JsonElement json)
    {
        var agent = Parse<V1.Agent>(json);
        return $"it is {KebabCase.Of($"{agent.Level}")}, and decides by {agent.DecidesBy}";
    }

    private static string RequireWorker(JsonElement json, string expected)
    {
        var state = json.GetProperty("worker").GetProperty("state").GetString();
        return state == expected ? $"the state of {Worker} is {state}" : throw Fail($"{Worker} is {state}, not {expected}");
    }

    private static string RequireDone(JsonElement json)
    {
        var state = Parse<V1.Decision>(json).State;
        return state == V1.DecisionState.Done
            ? "the agent has acted, and verified the result"
            : throw Fail($"the decision is still {KebabCase.Of($"{state}")}");
    }

    private static string DescribeLog(JsonElement json)
    {
        var entries = Parse<V1.ReadDecisionLogResponse>(json).Entries.Reverse();
        return string.Join(" -> ", entries.Select(entry => KebabCase.Of($"{entry.Decision.State}")).Distinct());
    }

    private static string DescribeAudit(JsonElement json) =>
        $"no findings in {string.Join(", ", Parse<V1.AuditReport>(json).Checks.Select(check => check.Name))}";

    private static T Parse<T>(JsonElement json)
        where T : IMessage, new() => JsonParser.Default.Parse<T>(json.GetRawText());

    private static CommandFailedException Fail(string message) => new("DEMO_FAILED", message);
}
