using Vivim.Protocol;

namespace Vivim.Agents.Health;

/// <summary>What the rules propose for an issue.</summary>
[Deterministic]
internal sealed record Remedy(string Tool, string Reason)
{
    public const string RestartWorker = "restart_worker";
    public const string RetuneWorker = "retune_worker";
    public const string RunJob = "run_job";
    public const string ReconnectPeer = "reconnect_peer";
    public const string LiftBan = "lift_ban";
    public const string CompactDatabases = "compact_databases";
    public const string DeleteExpired = "delete_expired";
    public const string MakeBackup = "make_backup";
    public const string RetryDelivery = "retry_delivery";

    /// <summary>A policy, not a measured rate. It lets a remedy run alone until it has failed three times in a row.</summary>
    public const double Confidence = 0.95;

    /// <summary>The pause before a problem that has outlasted its decision gets another.</summary>
    public TimeSpan RepeatAfter { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Returns the remedy, or null if the issue is only reported.</summary>
    public static Remedy? Find(NetworkIssue issue) => issue.Kind switch
    {
        IssueKind.WorkerFailed => new(
            RestartWorker, "supervision has not brought the worker back; a restart ends its back-off"),
        IssueKind.WorkerUnhealthy => Hourly(
            RestartWorker, "the worker fails its health check; a restart helps unless the cause lies outside it"),
        IssueKind.WorkerOverLimit when issue.CpuPercent > 0 => Hourly(
            RetuneWorker, "the worker's share of a processor keeps it from its work, and it declares a higher one safe"),
        IssueKind.WorkerOverLimit when issue.Job.Length > 0 => Hourly(
            RunJob, "the worker declares that this job lowers the figure"),
        IssueKind.LinkCut => new(ReconnectPeer, "the operator wants this link; a dial now ends the back-off")
        {
            RepeatAfter = TimeSpan.FromMinutes(10),
        },
        IssueKind.PeerBanned => Hourly(
            LiftBan, "the operator wants this link; if the peer misbehaves again, the node bans it again"),
        IssueKind.DiskReclaimable => Hourly(
            CompactDatabases, "the databases hold space that they no longer use, and giving it back loses nothing"),
        IssueKind.DiskLow => Hourly(
            DeleteExpired, "the gc worker would delete these files and messages at its next run; nothing else can go"),
        IssueKind.BackupOverdue => Hourly(
            MakeBackup, "the operator wants backups, the schedule has not brought one, and the folder has room"),
        IssueKind.DeliveryStuck => Hourly(
            RetryDelivery, "a search and a push now end the back-off; that helps if the other operator is back"),
        _ => null,
    };

    /// <summary>A remedy that is costly, that helps at once or not at all, or that the node repeats by itself anyway.</summary>
    private static Remedy Hourly(string tool, string reason) => new(tool, reason) { RepeatAfter = TimeSpan.FromHours(1) };
}
