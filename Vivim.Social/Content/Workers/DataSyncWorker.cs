using Vivim.Extensions;
using AgentPermission = Vivim.Protocol.V1.AgentPermission;

namespace Vivim.Social.Content.Workers;

/// <summary>Keeps every file that has a pin on enough nodes. Each node has its own worker, which copies only to that node.</summary>
internal sealed class DataSyncWorker(Replication replication, ContentScrub scrub, ContentSettings settings) : ServiceWorker
{
    /// <summary>The name of its type.</summary>
    public const string TypeName = "datasync";

    /// <summary>The job that looks at the pins, copies and repairs.</summary>
    public const string Replicate = "replicate";

    /// <summary>The job that verifies the node's files.</summary>
    public const string Scrub = "scrub";

    private const string FilesLackingReplicas = "files-lacking-replicas";
    private const int NamedFiles = 3;

    public override IReadOnlyList<Job> Jobs { get; } =
    [
        new(Replicate, IsIdempotent: true) { Permission = AgentPermission.Alone, Lowers = FilesLackingReplicas },
        new(Scrub, IsIdempotent: true) { Permission = AgentPermission.Alone },
    ];

    public override IReadOnlyList<Schedule> Schedules => [settings.ReplicateSchedule, settings.ScrubSchedule];

    public override IReadOnlyList<Loop> Loops => [new(TypeName, CopyAnnounced)];

    public override async Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken)
    {
        if (attempt.Job == Scrub) return await scrub.Run(cancellationToken);
        var (seen, copied) = await replication.Run(cancellationToken);
        return $"looked at {seen} files and copied {copied}; {Report()}";
    }

    public override Task<HealthResult> CheckHealth(CancellationToken cancellationToken) =>
        Task.FromResult(new HealthResult(replication.Missing.Count == 0 ? HealthStatus.Healthy : HealthStatus.Degraded, Report())
        {
            Signs = [new(FilesLackingReplicas, replication.Missing.Count, Limit: 0)],
        });

    private string Report()
    {
        var missing = replication.Missing.ToList();
        var oldest = missing.OrderBy(file => file.Value.Since).Take(NamedFiles)
            .Select(file => $"{file.Key} since {file.Value.Since:u} ({file.Value.Detail})");
        return missing.Count == 0 ? "no file lacks a replica" : $"{missing.Count} files lack replicas: {string.Join(", ", oldest)}";
    }

    /// <summary>A notice whose copy fails is not repeated, since the scheduled job comes to its file later.</summary>
    private Task CopyAnnounced(LoopStep step)
    {
        step.ReportBacklog(replication.Notices.Count);
        return replication.Notices.TryRead(out var file)
            ? replication.Run(file, step.Cancellation)
            : step.Idle(replication.Notices.WaitToReadAsync(step.Cancellation).AsTask());
    }
}
