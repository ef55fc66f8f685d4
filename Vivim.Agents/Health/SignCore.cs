using Vivim.Actors.Workers;
using Vivim.Extensions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Health;

/// <summary>Judges any worker by what it declares, and knows no type of worker.</summary>
internal static class SignCore
{
    /// <summary>The sign that stands for a worker's health: 0 if healthy, 1 if degraded, and otherwise 2.</summary>
    public const string Health = "health";

    /// <summary>Returns the issue of a running worker's first sign above its limit, with the remedy if one is declared.</summary>
    public static NetworkIssue? Diagnose(WorkerReading worker)
    {
        var controls = worker.Controls;
        if (controls.Signs.FirstOrDefault(sign => sign.Value > sign.Limit) is not { } sign) return null;
        var description = $"worker {worker.Id} has {sign.Name} above {sign.Limit:0.#}";
        var issue = new NetworkIssue(IssueKind.WorkerOverLimit, description)
        {
            Worker = worker.Id,
            Sign = sign.Name,
            Advice = $"see: vivim workers show {worker.Id}",
        };
        var share = controls.Tunables.FirstOrDefault(tunable => tunable.Name == Tunable.MaxCpuPercent.Name);
        if (controls.HeldBack && share is not null && share.Value < share.Most)
        {
            issue = issue with { Description = $"{description}, while {share.Name} = {share.Value} holds it back" };
            return share.FixedBy.Length == 0
                ? issue with { CpuPercent = share.Most }
                : issue with { Advice = $"{share.FixedBy} has set that limit, so raise it there, and {issue.Advice}" };
        }

        var job = controls.Jobs.FirstOrDefault(job => job.Lowers == sign.Name && job.Permission == V1.AgentPermission.Alone);
        return issue with { Job = job?.Name ?? "" };
    }

    /// <summary>Reads a sign of a worker, or its <see cref="Health"/>. Null if it has not measured that.</summary>
    public static V1.WorkerSign? Read(WorkerReading worker, string name)
    {
        if (name != Health) return worker.Controls.Signs.FirstOrDefault(sign => sign.Name == name);
        return worker switch
        {
            { State: WorkerState.Stopped } or { State: WorkerState.Running, Health: HealthStatus.Unknown } => null,
            { State: WorkerState.Running, Health: HealthStatus.Healthy } => new() { Name = name },
            { State: WorkerState.Running, Health: HealthStatus.Degraded } => new() { Name = name, Value = 1 },
            _ => new() { Name = name, Value = 2 },
        };
    }

    /// <summary>An act has helped if it takes a figure halfway to its limit. A mere fall may be the figure's own drift.</summary>
    public static double GetTarget(V1.WorkerSign before) => (before.Value + before.Limit) / 2;
}
