using Vivim.Protocol;

namespace Vivim.Agents.Health;

/// <summary>What the rules propose for a kind of issue.</summary>
/// <param name="Confidence">A policy, not a measured rate: only a remedy that can do no harm gets more than 0.9.</param>
[Deterministic]
internal sealed record Remedy(string Tool, double Confidence, string Reason)
{
    public const string RestartWorker = "restart_worker";
    public const string ReconnectPeer = "reconnect_peer";
    public const string LiftBan = "lift_ban";
    public const string CompactDatabases = "compact_databases";
    public const string DeleteExpired = "delete_expired";
    public const string MakeBackup = "make_backup";
    public const string RetryDelivery = "retry_delivery";

    /// <summary>The pause before a problem that has outlasted its decision gets another.</summary>
    public TimeSpan RepeatAfter { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Returns the remedy, or null if the issue is only reported.</summary>
    public static Remedy? Find(IssueKind kind) => kind switch
    {
        IssueKind.WorkerFailed => new(
            RestartWorker, 0.95, "supervision has not brought the worker back; a restart ends its back-off"),
        IssueKind.WorkerUnhealthy => new(
            RestartWorker, 0.7, "the worker fails its health check; a restart helps unless the cause lies outside it"),
        IssueKind.LinkCut => new(
            ReconnectPeer, 0.95, "the operator wants this link; a dial now ends the back-off"),
        IssueKind.PeerBanned => new(
            LiftBan, 0.6, "the operator wants this link, but the peer has misbehaved and may do so again"),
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

    /// <summary>A remedy that is costly, or that the node repeats by itself anyway.</summary>
    private static Remedy Hourly(string tool, string reason) =>
        new(tool, 0.95, reason) { RepeatAfter = TimeSpan.FromHours(1) };
}
