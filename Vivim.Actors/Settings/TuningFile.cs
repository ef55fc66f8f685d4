using System.Text.Json;
using Akka.Actor;
using Akka.Event;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using Vivim.Protocol;

namespace Vivim.Actors.Settings;

/// <summary>
/// Keeps a copy of what agents have changed about this node's workers in the data folder, where <c>config show</c> reads
/// it without a connection. The workers' journals hold the originals, so each start writes the copy anew.
/// </summary>
public sealed class TuningFile : ReceiveActor
{
    private const string FileName = "tuned.json";
    private const int MaxBytes = 1 << 20;

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly string path;
    private List<Entry> entries = [];

    /// <param name="stopping">The workers of a node that stops keep their changes.</param>
    public TuningFile(string folder, CancellationToken stopping)
    {
        path = Path.Combine(folder, FileName);
        Receive<WorkerReport>(report => Replace(report.Config.WorkerId, ListEntries(report)));
        Receive<WorkerGone>(gone =>
        {
            if (!stopping.IsCancellationRequested) Replace(gone.Worker, []);
        });
    }

    /// <summary>Lists a node's effective settings, with agents' values in place of the defaults.</summary>
    public static IEnumerable<EffectiveSetting> Overlay(SettingsReader reader)
    {
        var file = Path.Combine(reader.Text("data"), FileName);
        var stored = File.Exists(file) ? JsonSerializer.Deserialize<List<Entry>>(RegularFile.Read(file, MaxBytes)) : null;
        var tuned = (stored ?? [])
            .Where(entry => !new WorkerSection(reader, entry.Type).IsOwn(entry.Name))
            .Select(entry => new EffectiveSetting(
                $"{SettingsFile.Root}.workers.{entry.Type}.{entry.Name}", entry.Value, $"{entry.By}, for {entry.Worker}"))
            .ToList();
        return reader.Effective
            .Where(setting => !tuned.Exists(other => other.Key == setting.Key))
            .Concat(tuned)
            .OrderBy(setting => setting.Key, StringComparer.Ordinal);
    }

    /// <summary>A running worker reports at each health check, so a missed report is made up for.</summary>
    protected override void PreStart()
    {
        File.Delete(path);
        Context.System.EventStream.Subscribe(Self, typeof(WorkerReport));
        Context.System.EventStream.Subscribe(Self, typeof(WorkerGone));
    }

    private static List<Entry> ListEntries(WorkerReport report) =>
    [
        .. report.Controls.Tunables.Where(tunable => tunable.TunedBy.Length > 0).Select(tunable => new Entry(
            report.Config.WorkerId,
            report.Config.WorkerType,
            tunable.Name,
            tunable.Name == Tunable.Timeout.Name ? $"{tunable.Value}ms" : $"{tunable.Value}",
            tunable.TunedBy)),
    ];

    private void Replace(string worker, List<Entry> current)
    {
        if (entries.Where(entry => entry.Worker == worker).SequenceEqual(current)) return;
        entries = [.. entries.Where(entry => entry.Worker != worker), .. current];
        try
        {
            File.WriteAllBytes($"{path}.new", JsonSerializer.SerializeToUtf8Bytes(entries));
            File.Move($"{path}.new", path, overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            log.Warning("config show lacks a change of worker {0}: {1}", worker, e.Message);
        }
    }

    private sealed record Entry(string Worker, string Type, string Name, string Value, string By);
}
