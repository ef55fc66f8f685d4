using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using Vivim.Storage.Sqlite;

namespace Vivim.Chain.Workers;

/// <summary>What looks after the node's database files.</summary>
/// <param name="Schedule">When space is given back.</param>
/// <param name="ScrubSchedule">When the files are read for damage.</param>
/// <param name="ScrubBytes">What is read of them at one time.</param>
internal sealed record GcSettings(WorkerConfig Config, Schedule Schedule, Schedule ScrubSchedule, long ScrubBytes)
{
    /// <exception cref="SettingsException">A value is not possible.</exception>
    public static GcSettings From(SettingsReader reader)
    {
        var section = new WorkerSection(reader, GcWorker.TypeName);
        return new GcSettings(
            section.ReadConfig(),
            section.ReadSchedule(GcWorker.FreeSpace),
            section.ReadSchedule(GcWorker.Scrub, "scrub-schedule"),
            reader.Bytes("workers.gc.scrub-bytes", PageScrub.PageSize, 1L << 40));
    }
}
