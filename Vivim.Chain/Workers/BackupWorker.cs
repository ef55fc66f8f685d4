using System.Globalization;
using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Storage.Backups;

namespace Vivim.Chain.Workers;

/// <summary>Makes the node's backups and restores each to verify it; one per node and bound to it.</summary>
internal sealed class BackupWorker(NodeBackups backups) : ServiceWorker
{
    /// <summary>The name of its type.</summary>
    public const string TypeName = "backup";

    /// <summary>Its one job. Done again by the same key it finds the backup that it has made.</summary>
    public const string Create = "create";

    public override IReadOnlyList<Job> Jobs { get; } = [new(Create, IsIdempotent: true)];

    public override IReadOnlyList<Schedule> Schedules => [backups.Settings.Schedule];

    /// <exception cref="BackupException">The directory cannot be written.</exception>
    public override Task Initialize(CancellationToken cancellationToken)
    {
        backups.Directory.RequireWritable();
        return Task.CompletedTask;
    }

    public override async Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken)
    {
        var made = await backups.Make(attempt.Key, cancellationToken);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{made.Path}: height {made.Manifest.Height}, state root {made.Manifest.StateRoot}, "
            + $"{made.Manifest.Size} bytes, verified by restoring{LeftOut(made.Manifest)}"
            + $"{BackupManifest.NotIncludedHeading}{made.Manifest.NotIncluded}");
    }

    public override Task<WorkerHealth> CheckHealth(CancellationToken cancellationToken)
    {
        var newest = backups.RequireRoom();
        var age = backups.Age(newest);
        var health = newest is null
            ? $"there is no backup yet in {backups.Directory.Path}"
            : string.Create(
                CultureInfo.InvariantCulture, $"the newest backup is of height {newest.Height}, {age.TotalHours:0.0} hours old");
        var isDegraded = age > backups.Settings.OldAfter || newest?.FilesLeftOut > 0;
        return Task.FromResult(new WorkerHealth(isDegraded ? HealthStatus.Degraded : HealthStatus.Healthy, health + LeftOut(newest)));
    }

    private static string LeftOut(BackupManifest? backup) =>
        backup?.FilesLeftOut > 0 ? $"; it lacks {backup.FilesLeftOut} stored files: gone, damaged, or no room or time for them" : "";
}
