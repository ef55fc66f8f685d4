using Vivim.Actors.Residents;
using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using Vivim.Social.Replicas.Graph;
using Vivim.Social.Replicas.Logs;

namespace Vivim.Social.Replicas;

/// <summary>The sections <c>sync</c> and <c>workers.graphsync</c> of hocon/vivim.conf.</summary>
internal sealed record ReplicaSettings(
    LogQuota Quota, long TotalBytes, WorkerConfig GraphSync, Schedule GraphSchedule, int MaxGraphEdges)
{
    /// <summary>A comparison by ranges holds all of one person's ids in memory.</summary>
    private const long MaxBytes = 1L << 30;

    /// <summary>A vector clock must fit one message.</summary>
    private const int MaxLogs = 10_000;

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static ReplicaSettings From(SettingsReader reader)
    {
        var worker = new WorkerSection(reader, GraphSyncWorker.TypeName);
        return new ReplicaSettings(
            new LogQuota(reader.Bytes("sync.max-bytes", 0, MaxBytes), (int)reader.Number("sync.max-logs", 1, MaxLogs)),
            reader.Bytes("sync.total-bytes", 0, TotalQuota.MaxBytes),
            worker.ReadConfig(),
            worker.ReadSchedule(GraphSyncWorker.JobName),
            (int)reader.Number("workers.graphsync.max-edges", 1, 1_000_000_000));
    }
}
