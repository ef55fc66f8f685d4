using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using AgentPermission = Vivim.Protocol.V1.AgentPermission;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Health;

/// <summary>
/// The acts on workers, each on <see cref="Trial"/>. They know no type of worker: what is allowed, and what needs a person,
/// comes from the worker's own declaration.
/// </summary>
/// <param name="by">The acting agent, as logs and notes name it.</param>
internal sealed class WorkerTools(ClusterAccess cluster, Trial trial, string by)
{
    public const string PauseWorker = "pause_worker";
    public const string ScaleWorkers = "scale_workers";
    public const string MoveWorker = "move_worker";

    /// <summary>The undo of the others. It is on no trial, so no agent is granted it.</summary>
    public const string RevertWorker = "revert_worker";

    public static readonly IReadOnlyList<string> Names =
        [Remedy.RestartWorker, Remedy.RetuneWorker, PauseWorker, ScaleWorkers, MoveWorker, Remedy.RunJob];

    private const string Count = "count";
    private const string Place = "place";

    private static readonly ToolSchema.Argument Worker = ToolSchema.Text("worker", "A worker's id.");

    public IEnumerable<Tool> Create() =>
        [CreateRestart(), CreateRetune(), CreatePause(), CreateScale(), CreateMove(), CreateJob(), CreateRevert()];

    private static string GetWorker(JsonElement arguments) => arguments.GetText(Worker.Name);

    private static V1.ToolCall? Revert(JsonElement arguments, JsonElement result, string change)
    {
        if (!result.GetProperty("changed").GetBoolean()) return null;
        var worker = GetWorker(arguments);
        return Proposal.CreateCall(
            RevertWorker,
            result.TryGetProperty("former", out var former) ? new { worker, change, value = former } : new { worker, change });
    }

    private Tool CreateRestart() => trial.CreateTool(
        Remedy.RestartWorker,
        "Restarts a worker, which keeps its tasks. Without a figure, it should improve the worker's health.",
        [Worker, Trial.Figure with { IsOptional = true }],
        async (arguments, _, cancellation) =>
        {
            await cluster.RestartWorker(await Require(arguments, cancellation), by, cancellation);
            return [];
        }) with
    {
        Effect = V1.ToolEffect.Compensable,
    };

    private Tool CreateRetune() => trial.CreateTool(
        Remedy.RetuneWorker,
        "Changes one of the tunable settings that read_worker lists, within its bounds.",
        [
            Worker,
            ToolSchema.Text("setting", "Its name."),
            ToolSchema.Number("value", "Its new value.", int.MaxValue),
            Trial.Figure,
        ],
        Retune) with
    {
        Undo = (arguments, result) => Revert(arguments, result, arguments.GetText("setting")),
        FindApprovalReason = arguments => IsLowering(arguments) ? FindSlowingReason(arguments) : null,
    };

    private Tool CreatePause() => trial.CreateTool(
        PauseWorker,
        "Stops a worker for a time, after its current task. Its tasks wait.",
        [Worker, ToolSchema.Number("minutes", "For how long.", (long)TuneWorker.MaxPauseMs / 60_000), Trial.Figure],
        async (arguments, _, cancellation) =>
        {
            var pauseMs = (ulong)(arguments.GetNumber("minutes") * TimeSpan.MillisecondsPerMinute);
            var worker = await Require(arguments, cancellation);
            await cluster.Tune(new TuneWorker(worker, TuneWorker.Pause, pauseMs, by), cancellation);
            return [];
        }) with
    {
        Undo = (arguments, result) => Revert(arguments, result, TuneWorker.Pause),
        FindApprovalReason = FindSlowingReason,
    };

    private Tool CreateScale() => trial.CreateTool(
        ScaleWorkers,
        "Sets how many workers of a scalable worker's type take tasks. The load changes the number again later.",
        [Worker, ToolSchema.Number(Count, "The new number.", ScaleLimits.MaxWorkers), Trial.Figure],
        async (arguments, _, cancellation) =>
        {
            var worker = await Require(arguments, cancellation);
            var former = await cluster.Scale(worker, (int)arguments.GetNumber(Count), by, cancellation);
            return new JsonObject { ["former"] = former };
        }) with
    {
        Undo = (arguments, result) => Revert(arguments, result, Count),
    };

    private Tool CreateMove() => trial.CreateTool(
        MoveWorker,
        "Moves a movable worker to another node of the cluster.",
        [Worker, ToolSchema.Text("node", "The node's name."), Trial.Figure],
        async (arguments, _, cancellation) =>
        {
            cluster.Move(await Require(arguments, cancellation), arguments.GetText("node"));
            return [];
        }) with
    {
        Undo = (arguments, result) => Revert(arguments, result, Place),
    };

    private Tool CreateJob() => trial.CreateTool(
        Remedy.RunJob,
        "Has a worker run one of the jobs that read_worker lists.",
        [Worker, ToolSchema.Text("job", "Its name."), Trial.Figure],
        async (arguments, key, cancellation) =>
        {
            var worker = await Require(arguments, cancellation);
            var job = arguments.GetText("job");
            if (FindJobPermission(arguments) == AgentPermission.Never)
            {
                throw new NothingDoneException($"{worker} offers agents no job {job}");
            }

            return new JsonObject { ["outcome"] = NodeEndpoint.Shorten(await cluster.RunJob(worker, job, key, cancellation)) };
        }) with
    {
        Effect = V1.ToolEffect.Compensable,
        Timeout = TimeSpan.FromMinutes(3),
        FindApprovalReason = arguments =>
            FindJobPermission(arguments) == AgentPermission.WithApproval ? "the job deletes or rebuilds data" : null,
    };

    private Tool CreateRevert()
    {
        var change = ToolSchema.Text("change", $"A setting, {TuneWorker.Pause}, {Count} or {Place}.");
        var value =
            ToolSchema.Number("value", "The former value, if an agent had set one.", int.MaxValue) with { IsOptional = true };
        return new Tool(RevertWorker, "Takes an agent's change of a worker back.", ToolSchema.Of(Worker, change, value), Run)
        {
            Effect = V1.ToolEffect.Compensable,
            IsIdempotent = true,
            TargetArgument = Worker.Name,
            Timeout = TimeSpan.FromSeconds(20),
        };

        async Task<string> Run(JsonElement arguments, string key, CancellationToken cancellation)
        {
            var worker = GetWorker(arguments);
            var former = arguments.TryGetProperty(value.Name, out _)
                ? (ulong)arguments.GetNumber(value.Name)
                : TuneWorker.Reset;
            var name = arguments.GetText(change.Name);
            if (name == Place) cluster.Move(worker, node: "");
            else if (name == Count) await cluster.Scale(worker, (int)former, by, cancellation);
            else await cluster.Tune(new TuneWorker(worker, name, former, by), cancellation);
            return """{"changed":true}""";
        }
    }

    private async Task<JsonObject> Retune(JsonElement arguments, string key, CancellationToken cancellation)
    {
        var worker = await Require(arguments, cancellation);
        var name = arguments.GetText("setting");
        var value = (ulong)arguments.GetNumber("value");
        var tunables = (await cluster.ReadWorker(worker, cancellation)).Controls.Tunables;
        var before = tunables.FirstOrDefault(tunable => tunable.Name == name)
            ?? throw new NothingDoneException($"{worker} has no such tunable setting; see: vivim workers show {worker}");
        await cluster.Tune(new TuneWorker(worker, name, value, by), cancellation);

        // A second attempt finds its own value, which is nothing to go back to.
        return before.TunedBy.Length > 0 && before.Value != value ? new() { ["former"] = before.Value } : [];
    }

    private async Task<string> Require(JsonElement arguments, CancellationToken cancellation)
    {
        var id = GetWorker(arguments);
        return (await cluster.ListWorkers(cancellation)).Contains(id)
            ? id
            : throw new NothingDoneException($"there is no worker {id}; see: vivim workers list");
    }

    private AgentPermission FindJobPermission(JsonElement arguments) =>
        cluster.Describe(GetWorker(arguments))?.Worker.Jobs
            .FirstOrDefault(job => job.Name == arguments.GetText("job"))?.Permission
        ?? AgentPermission.Never;

    private bool IsLowering(JsonElement arguments)
    {
        var name = arguments.GetText("setting");
        if (cluster.Describe(GetWorker(arguments)) is not { } declared) return true;
        return declared.Worker.Management.Tunables.Any(tunable => tunable.Name == name)
            && (ulong)arguments.GetNumber("value") < declared.Config.GetTunable(name);
    }

    private string? FindSlowingReason(JsonElement arguments) =>
        cluster.Describe(GetWorker(arguments))?.Worker.Management.Pause switch
        {
            null => "this node lacks the worker's extension, so it cannot tell what depends on the worker",
            AgentPermission.WithApproval => "people or data depend on this worker, and the act would hold it up",
            _ => null,
        };
}
