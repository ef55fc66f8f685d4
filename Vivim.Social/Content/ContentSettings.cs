using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using Vivim.Social.Content.Workers;
using Vivim.Storage.Content;

namespace Vivim.Social.Content;

/// <summary>The section <c>storage</c> of hocon/vivim.conf, which explains each setting, and the storage workers' settings.</summary>
internal sealed record ContentSettings
{
    /// <summary>A node without a cluster wants one replica, whatever the setting says.</summary>
    public required int Replicas { get; init; }

    public required Quota Quota { get; init; }

    public required long TotalBytes { get; init; }

    public required long CacheBytes { get; init; }

    public required TimeSpan UploadExpiresAfter { get; init; }

    public required TimeSpan Grace { get; init; }

    public required WorkerConfig DataSync { get; init; }

    public required Schedule ReplicateSchedule { get; init; }

    public required Schedule ScrubSchedule { get; init; }

    public required long ScrubBytes { get; init; }

    public required Schedule ExpireSchedule { get; init; }

    public required Schedule SweepSchedule { get; init; }

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static ContentSettings From(SettingsReader reader)
    {
        const long mostBytes = 1L << 50;
        var month = TimeSpan.FromDays(31);
        var (dataSync, pins) = (new WorkerSection(reader, DataSyncWorker.TypeName), new WorkerSection(reader, PinWorker.TypeName));
        var replicas = (int)reader.Number("storage.replicas", 1, 100);
        return new ContentSettings
        {
            Replicas = reader.Text("cluster.name").Length == 0 ? 1 : replicas,
            Quota = new Quota(
                reader.Bytes("storage.quota-bytes", 0, mostBytes), reader.Number("storage.quota-pins", 0, 1_000_000_000)),
            TotalBytes = reader.Bytes("storage.total-bytes", 0, mostBytes),
            CacheBytes = reader.Bytes("storage.cache-bytes", 0, mostBytes),
            UploadExpiresAfter = reader.Duration("storage.upload-expires-after", TimeSpan.FromSeconds(1), month),
            Grace = reader.Duration("storage.grace", TimeSpan.Zero, month),
            DataSync = dataSync.ReadConfig(),
            ReplicateSchedule = dataSync.ReadSchedule(DataSyncWorker.Replicate),
            ScrubSchedule = dataSync.ReadSchedule(DataSyncWorker.Scrub, "scrub-schedule"),
            ScrubBytes = reader.Bytes("workers.datasync.scrub-bytes", 1, mostBytes),
            ExpireSchedule = pins.ReadSchedule(PinWorker.Expire),
            SweepSchedule = new WorkerSection(reader, "gc").ReadSchedule(ContentSweep.Job, "content-schedule"),
        };
    }
}
