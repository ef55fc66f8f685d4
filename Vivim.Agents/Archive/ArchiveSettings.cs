using Vivim.Actors.Settings;
using Vivim.Extensions;

namespace Vivim.Agents.Archive;

/// <summary>When the log's entries move into segments, and when those are deleted.</summary>
/// <param name="Keep">Null for ever.</param>
internal sealed record ArchiveSettings(TimeSpan ArchiveAfter, TimeSpan? Keep, Schedule Schedule)
{
    private const string KeepKey = "decision-log.keep";

    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Longest = TimeSpan.FromDays(36_500);

    /// <exception cref="SettingsException">A setting is invalid.</exception>
    public static ArchiveSettings From(SettingsReader settings)
    {
        var archiveAfter = settings.Duration("decision-log.archive-after", Shortest, Longest);
        TimeSpan? keep = settings.Text(KeepKey).Length == 0 ? null : settings.Duration(KeepKey, Shortest, Longest);

        // Only segments are deleted, so an entry must be in one by then.
        return new ArchiveSettings(
            keep < archiveAfter ? keep.Value : archiveAfter,
            keep,
            new WorkerSection(settings, "gc").ReadSchedule(LogArchiver.Job, "log-schedule"));
    }
}
