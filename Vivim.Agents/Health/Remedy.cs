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
        _ => null,
    };
}
