using System.Numerics;
using Vivim.Actors.Workers;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Social.Messaging.Queries;

namespace Vivim.Agents.Health;

/// <summary>
/// Words the problems of a node's disk, backups, links and deliveries: each with its cause, and what an operator can do.
/// The words leave out what changes with every reading, because a changed report costs a write.
/// </summary>
internal static class NodeDiagnosisCore
{
    /// <summary>Less is not worth an act.</summary>
    private const long MinReclaimableBytes = 16 << 20;

    public static NetworkIssue Diagnose(string node, LowDisk disk, WorkerReading? keeper)
    {
        var job = keeper?.Controls.Jobs.FirstOrDefault(one => one.Lowers == Sign.MissingDisk);
        var boundMiB = BitOperations.RoundUpToPowerOf2((ulong)(disk.FreeBytes >> 20) + 1);
        var description = $"node {node} has less than {boundMiB} MiB free on the disk of {disk.Folder}";
        return disk.ReclaimableBytes >= MinReclaimableBytes
            ? Create(
                IssueKind.DiskReclaimable,
                $"{description}, and its databases hold unused space",
                job is null ? "see: vivim workers list" : $"run: vivim workers run {keeper?.Id} {job.Name}")
            : Create(
                IssueKind.DiskLow,
                description,
                $"enlarge the disk, or free 1 GiB on it. To see what this node stores: du -sh {Quote(disk.Folder)}/*");

        NetworkIssue Create(IssueKind kind, string what, string advice) =>
            new(kind, what) { Node = node, Sign = Sign.MissingDisk, Advice = advice };
    }

    /// <summary>Returns what is wrong with a node's backups, or null. A failed worker is an issue of its own.</summary>
    /// <param name="worker">Its backup worker, if that is known.</param>
    public static NetworkIssue? Diagnose(string node, BackupState backups, WorkerReading? worker)
    {
        var id = worker?.Id ?? "WORKER";
        var create = $"vivim backup create --on {node}";
        if (backups.Obstacle is { } obstacle)
        {
            var advice = $"fix that, then run: vivim workers restart {id} && {create}";
            return Create(IssueKind.BackupBlocked, $"can make no backup: {obstacle}", advice);
        }

        if (!backups.IsOverdue || worker?.State != WorkerState.Running) return null;
        const string overdue = "has no backup that is younger than workers.backup.old-after";
        return worker.TasksWaiting > 0
            ? Create(IssueKind.BackupPending, $"{overdue}, and is trying to make one", $"see: vivim workers tasks {id}")
            : Create(IssueKind.BackupOverdue, overdue, $"run: {create}");

        NetworkIssue Create(IssueKind kind, string what, string advice) =>
            new(kind, $"node {node} {what}") { Node = node, Sign = Sign.BackupAge, Advice = advice };
    }

    public static NetworkIssue Diagnose(string node, CutLink link)
    {
        var show = $"vivim peers show {link.Peer}";
        return link switch
        {
            { Ban: BanKind.Operator } =>
                Create(IssueKind.PeerBannedByOperator, "by an operator's ban", $"to lift it: vivim peers unban {link.Peer}"),
            { IsWanted: false } => Create(IssueKind.PeerAbsent, "and does not dial it", $"see: {show}"),
            { Ban: BanKind.Automatic } => Create(IssueKind.PeerBanned, "by an automatic ban", $"see: {show}"),
            _ => Create(IssueKind.LinkCut, "although it dials it", $"check that the peer runs at its address: {show}"),
        };

        NetworkIssue Create(IssueKind kind, string how, string advice) =>
            new(kind, NetworkIssue.AppendCause($"node {node} is cut off from peer {link.Peer} {how}", link.Cause))
            {
                Node = node,
                Peer = link.Peer,
                Sign = Sign.MissingPeers,
                Advice = advice,
            };
    }

    public static NetworkIssue Diagnose(string node, StuckDelivery delivery)
    {
        var look = delivery.Peer.Length > 0
            ? $"For its last known peer: vivim peers show {delivery.Peer}"
            : "If you learn its address: vivim peers connect ADDRESS";
        return new NetworkIssue(
            delivery.CanRetry ? IssueKind.DeliveryStuck : IssueKind.DeliveryBlocked,
            $"messages for the operator {delivery.Operator} are overdue at node {node}: {delivery.Cause}")
        {
            Node = node,
            Operator = delivery.Operator,
            Advice = $"ask that operator to check their node; the messages are kept and sent when it is back. {look}",
        };
    }

    /// <summary>Quotes a path for a shell.</summary>
    public static string Quote(string path) => $"'{path.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
