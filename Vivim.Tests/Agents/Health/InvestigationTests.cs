using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Client;
using Vivim.Extensions;
using Vivim.Gateway;
using Vivim.Gateway.Init;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;
using Vivim.Tests.Gateway;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Health;

/// <summary>A real node with a backlog that no rule explains, a scripted model, and a webhook.</summary>
[SystemTest(SystemPart.Ai)]
public sealed class InvestigationTests : IAsyncLifetime
{
    private const string Name = "network-health";
    private const string Figure = "gc-local/waiting-tasks";
    private const string Victim = "repucalc-local";

    private readonly TemporaryFolder folder = new();
    private readonly ConcurrentQueue<JsonNode> news = new();
    private readonly TaskCompletionSource<string> stuck = new();
    private WebApplication receiver = null!;
    private OutsideWorld world = null!;
    private CommunityNode node = null!;
    private int deliveries;

    private WorkerOperator Workers => node.Client.OperateWorkers(node.Gateway.OperatorKey);

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        receiver = builder.Build();
        receiver.MapPost("/hook", (JsonObject body) =>
        {
            if (Interlocked.Increment(ref deliveries) == 1) return Results.InternalServerError();
            news.Enqueue(body);
            return Results.Ok();
        });
        await receiver.StartAsync();
        world = await OutsideWorld.StartAsync();
        node = await Start();
        await node.Client.OperateApiKeys(node.Gateway.OperatorKey).CreateApiKeyAsync(world.ProviderKey);
    }

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        await world.DisposeAsync();
        await receiver.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task A_model_writes_an_incident_and_its_acts_are_guarded_and_rolled_back()
    {
        world.Script.Enqueue("""read_worker {"worker":"gc-local"}""");
        world.Script.Enqueue("""read_log {"containing":"gc-local"}""");
        world.Script.Enqueue("read_supervision {}");
        world.Script.Enqueue("""read_metrics {"node":"local"}""");
        world.Script.Enqueue("""write_incident {"incident":1,"cause":"It is stuck.","evidence":"one\ntwo","advice":"Look."}""");
        world.Script.Enqueue(Retune(Victim, Figure));
        await BlockGc();
        await node.StartAgentAsync(Name);

        var harmful = await node.AwaitDecisionAsync("investigate/1", V1.DecisionState.Failed);
        Assert.Matches("waiting-tasks was 30 and is 30, but should have fallen to 25", harmful.Note);
        Assert.Equal(harmful.Id, (await node.AwaitDecisionAsync("undo/", V1.DecisionState.Done)).Undoes);
        Assert.Equal(100u, (await Workers.ShowAsync(Victim)).Config.MaxCpuPercent);
        Assert.Collection(
            new ModelRequest(world.Prompts.Last()).Results,
            worker => Assert.Contains("\"waiting-tasks\",\"value\":30", worker),
            log => Assert.StartsWith("{\"untrustedLines\":[", log),
            events => Assert.StartsWith("{\"untrustedEvents\":[", events),
            metrics => Assert.StartsWith("{\"memoryMib\":", metrics),
            written => Assert.Contains("true", written));

        // Even at the highest level, nothing slows what erases people's data, and a healthy figure justifies no act.
        world.Script.Enqueue(Retune(Victim, $"{Victim}/health"));
        world.Script.Enqueue(ModelRequest.Propose("pause_worker", new { worker = "gc-local", minutes = 5, figure = Figure }));
        await node.Agents.AssignTaskAsync(new() { Id = "again", Capability = "investigate_incident", Input = "1" });
        Assert.Contains("no figure above its limit", (await node.AwaitDecisionAsync("again", V1.DecisionState.Refused)).Note);
        Assert.Contains("depend on this worker", (await node.AwaitDecisionAsync("again", V1.DecisionState.AwaitingApproval)).Note);

        // The webhook has refused the first delivery, and the retry tells the incident's state at that time.
        await Eventually.Async(() => Task.FromResult(!news.IsEmpty));
        stuck.SetResult("done");
        await Eventually.Async(() => Task.FromResult(news.Any(one => $"{one["text"]}".Contains("has ended", StringComparison.Ordinal))));
        var incident = await node.Agents.GetIncidentAsync(new() { Id = 1 });
        Assert.Equal("worker gc-local has waiting-tasks above 20", incident.Summary);
        Assert.Equal(["one", "two"], incident.Analysis.Evidence);
        Assert.Equal(harmful.UndoneBy, incident.Acts[0].UndoneBy);
        Assert.StartsWith("VIVIM incident 1 is open", $"{news.First()["text"]}");
        Assert.Equal("It is stuck.", $"{news.Last()["incident"]!["analysis"]!["cause"]}");
        await node.Agents.AssertAuditPasses();

        // The evidence quotes the log, which an admitted browser may not read.
        var browser = node.CreateKey();
        await node.Client.OperateAdmissions(node.Gateway.OperatorKey)
            .AdmitAsync(AdmissionCode.Of(Did.OfKey(browser.PublicKey)), [V1.OperatorRight.View], TimeSpan.FromHours(1));
        var viewer = node.Client.OperateAgents(browser);
        var analysis = new V1.IncidentAnalysis(incident.Analysis);
        analysis.Evidence.Clear();
        Assert.Equal(analysis, (await viewer.GetIncidentAsync(new() { Id = 1 })).Analysis);
        Assert.Equal(analysis, (await viewer.ListIncidentsAsync(new())).Incidents.Single(one => one.Id == 1).Analysis);
    }

    [Fact]
    public async Task An_act_on_trial_has_its_undo_stored_and_is_rolled_back_after_an_interruption()
    {
        await node.DisposeAsync();
        node = await Start(("network-health.trial-period", "5m"));
        world.Script.Enqueue(Retune(Victim, Figure));
        await BlockGc();
        await node.StartAgentAsync(Name);

        var onTrial = await Eventually.ValueAsync(
            () => node.AwaitDecisionAsync("investigate/1", V1.DecisionState.Started),
            decision => decision.Undo is not null,
            decision => $"no undo is stored: {decision}");
        Assert.Equal(5u, (await Workers.ShowAsync(Victim)).Config.MaxCpuPercent);

        await node.DisposeAsync();
        node = await Start();

        var rollback = await node.AwaitDecisionAsync($"undo/{onTrial.Id}", V1.DecisionState.Done);
        Assert.Equal(onTrial.Undo, rollback.Call);
        Assert.Equal(100u, (await Workers.ShowAsync(Victim)).Config.MaxCpuPercent);
        await node.Agents.AssertAuditPasses();
    }

    [Fact]
    public async Task A_change_outlasts_a_restart_and_shows_in_the_settings_until_the_operator_sets_their_own()
    {
        Assert.Equal("", await Tune("gc-local", "max-cpu-percent", 80));
        Assert.Equal("", await Tune(Victim, TuneWorker.Pause, 600_000));
        Assert.Contains("cannot be paused", await Tune("validator-1", TuneWorker.Pause, 1_000));
        await node.DisposeAsync();
        Assert.Matches("workers.gc.max-cpu-percent = \"80\" +# the agent x, for gc-local", ShowSettings());
        var own = ("workers.defaults.priority", "7");
        Assert.DoesNotContain("the agent", ShowSettings(("workers.gc.max-cpu-percent", "10")));

        node = await Start(own);
        await Eventually.Async(async () => (await Workers.ShowAsync("gc-local")).Config.MaxCpuPercent == 80);
        await AwaitWorker(Victim, worker => worker.Note.StartsWith("paused by the agent x", StringComparison.Ordinal));
        Assert.StartsWith("the operator has set priority", await Tune("governance-0", "priority", 9));

        await Tune(Victim, TuneWorker.Pause, 300);
        await AwaitWorker(Victim, worker => worker.State == V1.WorkerState.Running);
        await Workers.ResetAsync("gc-local");
        Assert.Equal(25u, (await Workers.ShowAsync("gc-local")).Config.MaxCpuPercent);
        await Eventually.Async(() => Task.FromResult(!ShowSettings().Contains("the agent", StringComparison.Ordinal)));
    }

    private static string Retune(string worker, string figure) =>
        ModelRequest.Propose("retune_worker", new { worker, setting = "max-cpu-percent", value = 5, figure });

    private async Task<CommunityNode> Start(params (string Key, string Value)[] settings)
    {
        var started = await CommunityNode.StartAsync(
            folder,
            new Wing(new HangingPart(stuck.Task), _ => { }),
            [
                .. settings,
                ("network-health.grace-period", "500ms"),
                ("network-health.trial-period", "1s"),
                ("network-health.webhook", $"{receiver.Urls.Single()}/hook"),
                ($"agents.{Name}.interval", "200ms"),
                ($"agents.{Name}.level", "fully-autonomous"),
            ]);
        var workers = started.Client.OperateWorkers(started.Gateway.OperatorKey);
        await Eventually.Async(async () => (await workers.ListAsync()).Workers.All(one => one.State is V1.WorkerState.Running or V1.WorkerState.Stopped));
        return started;
    }

    private string ShowSettings(params (string Key, string Value)[] settings) =>
        ConfigCommand.Show(TestSettings.Of([("data", folder.PathOf("data")), .. settings]).Reader, onlyGiven: true);

    private async Task<string> Tune(string worker, string name, ulong value)
    {
        var region = node.Gateway.Node.Offers.Require<NodeWorkers>().Region;
        var change = new TuneWorker(worker, name, value, "the agent x");
        return (await Akka.Actor.Futures.Ask<TuneAnswer>(region, change, TimeSpan.FromSeconds(30))).Refusal;
    }

    private Task AwaitWorker(string id, Func<V1.Worker, bool> holds) =>
        Eventually.Async(async () => holds((await Workers.ShowAsync(id)).Worker));

    /// <summary>A task that hangs keeps thirty others waiting.</summary>
    private async Task BlockGc()
    {
        await Eventually.Async(async () => (await Workers.SubmitTaskAsync("gc-local", "a", "hang")).Task.Phase == V1.TaskPhase.Started);
        for (var i = 0; i < 30; i++) await Workers.SubmitTaskAsync("gc-local", $"b{i}", "free-space");
    }

    /// <summary>Gives the gc worker a job that lasts until the test ends it.</summary>
    private sealed class HangingPart(Task<string> end) : INodePart
    {
        public PartDeclaration Declaration { get; } = new("hanging");

        public void CheckSettings(SettingsReader settings)
        {
        }

        public IAsyncEnumerable<NodeStage> Start(PartContext node, CancellationToken cancellation)
        {
            node.GcJobs.Add(new GcJob(new("hang", "hang", "", ScheduleTimes.Parse("every 24h"), MissedRuns.Skip), end.WaitAsync));
            return AsyncEnumerable.Empty<NodeStage>();
        }
    }
}
