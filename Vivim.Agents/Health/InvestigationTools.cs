using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Akka.Actor;
using Google.Protobuf;
using Vivim.Actors.Logging;
using Vivim.Actors.Supervision;
using Vivim.Actors.Workers;
using Vivim.Agents.Incidents;
using Vivim.Extensions;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Health;

/// <summary>
/// What a model reads when it investigates an incident, and how it writes its findings down. Strangers can get text into
/// logs, so all free text lies in fields whose names mark it as data.
/// </summary>
internal sealed partial class InvestigationTools(ClusterAccess cluster, IncidentBook incidents, ActorSystem system)
{
    public const string WriteIncident = "write_incident";
    public const string IncidentArgument = "incident";

    /// <summary>The tools that only read.</summary>
    public static readonly IReadOnlyList<string> Names = [ReadWorker, ReadMetrics, ReadSupervision, ReadLog];

    private const string ReadWorker = "read_worker";
    private const string ReadMetrics = "read_metrics";
    private const string ReadSupervision = "read_supervision";
    private const string ReadLog = "read_log";

    private const int MaxLines = 30;
    private const int MaxTextLength = 1_000;

    /// <summary>People's identifiers and addresses. The provider of a model needs neither.</summary>
    [GeneratedRegex(
        @"did:vivim:\w+|\b\d{1,3}(\.\d{1,3}){3}\b|\b([0-9a-f]{1,4}:){7}[0-9a-f]{1,4}\b|\b[0-9a-f][0-9a-f:]*::[0-9a-f:]*",
        RegexOptions.ExplicitCapture,
        10_000)]
    private static partial Regex Personal { get; }

    /// <summary>Makes a text fit for a model's provider.</summary>
    public static string Mask(string text) => Personal.Replace(text, "[hidden]");

    public IEnumerable<Tool> Create() =>
    [
        CreateRead(
            ReadWorker,
            "Returns a worker's state, signs, jobs and tunable settings, and what you may do to it.",
            [ToolSchema.Text("worker", "A worker's id.")],
            DescribeWorker),
        CreateRead(
            ReadMetrics,
            "Returns a node's memory and processor use, and the activities that have failures or a backlog.",
            [ToolSchema.Text("node", "The node's name.")],
            async (arguments, cancellation) => await cluster.ReadUsage(arguments.GetText("node"), cancellation)),
        CreateRead(ReadSupervision, "Returns the cluster's newest failures, restarts and moves of actors.", [], ListEvents),
        CreateRead(
            ReadLog,
            "Returns the newest warnings and errors of all nodes or, with a text, all newest lines that contain it.",
            [ToolSchema.Text("containing", "Such as a worker's id.") with { IsOptional = true }],
            ListLines),
        CreateRead(
            WriteIncident,
            "Records your findings for the operators. Call it once, when you have read enough.",
            [
                ToolSchema.Number(IncidentArgument, "The incident's id.", long.MaxValue),
                ToolSchema.Text("cause", "What has happened, and why.", MaxTextLength),
                ToolSchema.Text(
                    "evidence", "The figures, events and log lines that show it, one in each line.", 4 * MaxTextLength),
                ToolSchema.Text("advice", "What a person should do.", MaxTextLength),
            ],
            Annotate),
    ];

    private static Tool CreateRead(
        string name,
        string description,
        ToolSchema.Argument[] arguments,
        Func<JsonElement, CancellationToken, Task<object>> read)
    {
        return new Tool(name, description, ToolSchema.Of(arguments), Run) { Effect = V1.ToolEffect.None, IsIdempotent = true };

        async Task<string> Run(JsonElement given, string key, CancellationToken cancellation) =>
            JsonSerializer.Serialize(await read(given, cancellation), JsonSerializerOptions.Web);
    }

    private static string Clean(string text) => NodeEndpoint.Shorten(Mask(text));

    private static string FormatTime(long ms) => $"{DateTimeOffset.FromUnixTimeMilliseconds(ms):u}";

    private async Task<object> DescribeWorker(JsonElement arguments, CancellationToken cancellation)
    {
        var id = arguments.GetText("worker");
        var ids = await cluster.ListWorkers(cancellation);
        if (!ids.Contains(id)) throw new NothingDoneException($"there is no such worker; there are: {string.Join(", ", ids)}");
        var worker = await cluster.ReadWorker(id, cancellation);
        return new
        {
            worker.Node,
            State = $"{worker.State}",
            Health = $"{worker.Health}",
            UntrustedCause = Clean(worker.Cause),
            worker.TasksWaiting,
            worker.TasksInDoubt,
            Controls = JsonNode.Parse(new JsonFormatter(new(formatDefaultValues: true)).Format(worker.Controls)),
        };
    }

    private async Task<object> ListEvents(JsonElement arguments, CancellationToken cancellation)
    {
        var items = await new SupervisionFeed(system).Tail(SupervisionFilter.News, MaxLines, cancellation);
        var lines =
            from item in items
            let happened = item.Event
            where happened is not null
            select Clean(
                $"{FormatTime(happened.AtMs)} {item.Node} {happened.Kind} {happened.Path} "
                + $"{happened.Detail} {happened.Cause.Message}");
        return new { UntrustedEvents = lines.ToList() };
    }

    private async Task<object> ListLines(JsonElement arguments, CancellationToken cancellation)
    {
        var wanted = arguments.GetText("containing");
        var filter = LogFilter.All with { Least = wanted.Length > 0 ? LogSeverity.Info : LogSeverity.Warning };
        var last = wanted.Length > 0 ? ReadLogTail.MaxCount : MaxLines;
        List<string> lines = [];
        await foreach (var item in new LogFeed(system).Tail(filter, last, node: null, watch: false, cancellation))
        {
            if (item.Record is not { } record) continue;
            var line = Clean(
                $"{FormatTime(record.AtMs)} {item.Node} {record.Severity} {record.Message} {record.Failure.Message}");
            if (line.Contains(wanted, StringComparison.OrdinalIgnoreCase)) lines.Add(line);
        }

        return new { UntrustedLines = lines.TakeLast(MaxLines) };
    }

    private async Task<object> Annotate(JsonElement arguments, CancellationToken cancellation)
    {
        var lines = arguments.GetText("evidence")
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var analysis = new V1.IncidentAnalysis
        {
            Cause = ToLine(arguments.GetText("cause")),
            Evidence = { lines.Take(MaxLines).Select(ToLine) },
            Advice = ToLine(arguments.GetText("advice")),
        };
        await incidents.Annotate(arguments.GetNumber(IncidentArgument), analysis);
        return new { Written = true };

        static string ToLine(string text) => PrintableText.Of(text.ReplaceLineEndings(" "), MaxTextLength);
    }
}
