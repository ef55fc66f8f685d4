using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Workers;

/// <summary>Workers and their tasks as API messages.</summary>
internal static class WorkerMessageForms
{
    public static V1.ScaleWorkersResponse Of(string type, ScaleReport report) => new()
    {
        Type = type,
        Count = (uint)report.State.Count,
        Least = (uint)report.Least,
        Most = (uint)report.Most,
        Fixed = report.State.IsFixed,
        Load = report.Load,
        Draining = { report.State.Draining.Select(partition => new WorkerId(type, partition).ToString()) },
    };

    public static V1.Worker Of(WorkerReport report) => new()
    {
        WorkerId = report.Config.WorkerId,
        Type = report.Config.WorkerType,
        Answered = true,
        Node = report.Node,
        State = (V1.WorkerState)report.State,
        SinceMs = (ulong)report.SinceMs,
        Note = report.Note,
        Incarnation = report.Incarnation,
        Health = (V1.WorkerHealth)report.Health.Status,
        HealthMessage = report.Health.Message,
        Metrics = new V1.WorkerMetrics
        {
            Done = report.Metrics.Done,
            Failed = report.Metrics.Failed,
            InDoubt = (uint)report.Metrics.InDoubt,
            Waiting = (uint)report.Metrics.Waiting,
            ProcessingMs = Milliseconds(report.Metrics.Processing),
            ThrottledMs = Milliseconds(report.Metrics.Throttled),
            Crashes = report.Metrics.Crashes,
            Calls = report.Metrics.Calls,
        },
    };

    public static V1.WorkerConfig Of(WorkerConfig config) => new()
    {
        Priority = (uint)config.Priority,
        MaxMemoryBytes = (ulong)config.MaxMemoryBytes,
        MaxCpuPercent = (uint)config.MaxCpuPercent,
        TimeoutMs = Milliseconds(config.Timeout),
        Attempts = (uint)config.RetryPolicy.Attempts,
        FirstPauseMs = Milliseconds(config.RetryPolicy.First),
        LongestPauseMs = Milliseconds(config.RetryPolicy.Longest),
        JitterPercent = (uint)config.RetryPolicy.JitterPercent,
        Dependencies = { config.Dependencies },
    };

    public static V1.WorkerSchedule Of(ScheduleState state) => new()
    {
        Name = state.Schedule.Name,
        Job = state.Schedule.Job,
        When = state.Schedule.When.Text,
        SkipsMissed = state.Schedule.Missed == MissedRuns.Skip,
        NextMs = (ulong)(state.Schedule.When.NextAfter(state.LastMs) ?? 0),
    };

    public static V1.WorkerChange Of(WorkerChange change) =>
        new() { From = (V1.WorkerState)change.From, To = (V1.WorkerState)change.To, AtMs = (ulong)change.AtMs, Cause = change.Cause };

    public static V1.WorkerTask Of(WorkerTask task) => new()
    {
        Id = task.Id,
        Job = task.Job,
        Phase = (V1.TaskPhase)task.Phase,
        Idempotent = task.IsIdempotent,
        Attempts = (uint)task.Attempts,
        IntendedAtMs = (ulong)task.IntendedAtMs,
        DueAtMs = (ulong)task.DueAtMs,
        EndedAtMs = (ulong)task.EndedAtMs,
        Outcome = task.Outcome,
    };

    private static ulong Milliseconds(TimeSpan time) => (ulong)time.TotalMilliseconds;
}
