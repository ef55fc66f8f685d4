using System.Globalization;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Tasks;
using Vivim.Extensions;
using Vivim.Storage.Backups;
using AgentPermission = Vivim.Protocol.V1.AgentPermission;

namespace Vivim.Chain.Backups;

/// <summary>Makes the node's backups and restores each to verify it; one per node and bound to it.</summary>
internal sealed class BackupWorker(NodeBackups backups, TimeProvider clock, ILogger log) : ServiceWorker
{
    /// <summary>The name of its type.</summary>
    public const string TypeName = "backup";

    /// <summary>Its one job. Done again by the same key it finds the backup that it has made.</summary>
    public const string Create = "create";

    /// <summary>How often the log's size is compared with the last backup's.</summary>
    private static readonly TimeSpan DueInterval = TimeSpan.FromMinutes(1);

    private long nextLook;
    private int failures;

    public override IReadOnlyList<Job> Jobs { get; } =
        [new(Create, IsIdempotent: true) { Permission = AgentPermission.Alone, Lowers = Sign.BackupAge }];

    public override IReadOnlyList<Schedule> Schedules => [backups.Settings.Schedule];

    public override IReadOnlyList<Loop> Loops => [Loop.Tick(TimeSpan.FromSeconds(1), "backup-for-log", LookIfDue)];

    /// <exception cref="BackupException">The directory cannot be written.</exception>
    public override Task Initialize(CancellationToken cancellationToken)
    {
        backups.RequireWritable();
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

    public override Task<HealthResult> CheckHealth(CancellationToken cancellationToken)
    {
        var newest = backups.RequireRoom();
        var age = backups.Age(newest);
        var health = newest is null
            ? $"there is no backup yet in {backups.Directory}"
            : string.Create(
                CultureInfo.InvariantCulture, $"the newest backup is of height {newest.Height}, {age.TotalHours:0.0} hours old");
        if (backups.Log.Problem is { } behind) health += $"; the log is behind: {behind}";
        if (backups.Keys.Problem is { } unsealed) health += $"; it cannot hold the keys: {unsealed}";
        var isDegraded = age > backups.Settings.OldAfter || newest?.FilesLeftOut > 0
            || backups.Log.Problem is not null || backups.Keys.Problem is not null;
        return Task.FromResult(new HealthResult(isDegraded ? HealthStatus.Degraded : HealthStatus.Healthy, health + LeftOut(newest))
        {
            Signs = [new(Sign.BackupAge, age.TotalHours, backups.Settings.OldAfter.TotalHours)],
        });
    }

    private void LookIfDue(LoopStep step)
    {
        var isUrgent = failures == 0 && backups.HasGap;
        if (isUrgent || clock.GetTimestamp() >= Volatile.Read(ref nextLook)) step.Fork(TypeName, MakeIfDue);
    }

    private async Task MakeIfDue(CancellationToken stop)
    {
        var config = backups.Settings.Config;
        using var timeout = new CancellationTokenSource(config.Timeout, clock);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        var pause = DueInterval;
        try
        {
            if (await backups.MakeIfDue(end.Token) is { } made) log.LogInformation("made the backup {Path}", made.Path);
            failures = 0;
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            pause = config.RetryPolicy.DelayAfter(++failures, Random.Shared.NextDouble());
            log.LogWarning("the backup on which the log builds has failed, and is tried again: {Cause}", e.Message);
        }

        Volatile.Write(ref nextLook, clock.GetTimestamp() + (long)(pause.TotalSeconds * clock.TimestampFrequency));
    }

    private static string LeftOut(BackupManifest? backup) =>
        backup?.FilesLeftOut > 0 ? $"; it lacks {backup.FilesLeftOut} stored files: gone, damaged, or no room or time for them" : "";
}
