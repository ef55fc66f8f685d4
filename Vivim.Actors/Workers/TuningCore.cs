using Vivim.Actors.Tasks;
using Vivim.Extensions;
using Vivim.Protocol.Governance;
using AgentPermission = Vivim.Protocol.V1.AgentPermission;

namespace Vivim.Actors.Workers;

/// <summary>
/// Decides which of an agent's changes a worker takes, and which limits then hold. A proposal's order goes before the
/// operator's own setting, that before an agent's value, and that before the default.
/// </summary>
/// <param name="configured">What the node's settings say.</param>
internal sealed class TuningCore(WorkerConfig configured, Management management, WorkerOrdered order, WorkerTuned tuning)
{
    /// <summary>The limits that hold.</summary>
    public WorkerConfig Config => ListInForce()
        .Select(tuned => new WorkerSetting(tuned.Name, tuned.Value))
        .Concat(order.Settings)
        .Aggregate(configured, (before, setting) => before.With(setting));

    /// <summary>Returns why the worker does not take a change, or null.</summary>
    public string? FindRefusal(TuneWorker change)
    {
        var id = configured.WorkerId;
        if (change.Value == TuneWorker.Reset) return null;
        if (change.Name == TuneWorker.Pause)
        {
            if (management.Pause == AgentPermission.Never) return $"{id} cannot be paused";
            return change.Value > TuneWorker.MaxPauseMs ? $"a pause lasts at most {TuneWorker.MaxPauseMs} ms" : null;
        }

        if (management.Tunables.FirstOrDefault(tunable => tunable.Name == change.Name) is not { } bounds)
        {
            var names = management.Tunables.Select(tunable => tunable.Name).DefaultIfEmpty("none");
            return $"{id} has no such tunable setting; it has: {string.Join(", ", names)}";
        }

        if (FindOwner(change.Name) is { } owner) return $"{owner} has set {change.Name} of {id}, which goes before an agent";
        return change.Value < bounds.Least || change.Value > bounds.Most
            ? $"{change.Name} of {id} is safe from {bounds.Least} to {bounds.Most}"
            : null;
    }

    /// <summary>Returns the event for a change that has no refusal.</summary>
    public WorkerTuned Apply(TuneWorker change, long nowMs)
    {
        if (change.Name == TuneWorker.Everything) return WorkerTuned.None;
        var value = change.Name == TuneWorker.Pause ? (ulong)nowMs + change.Value : change.Value;
        var others = tuning.Settings.Where(tuned => tuned.Name != change.Name);
        return new WorkerTuned(
            change.Value == TuneWorker.Reset ? [.. others] : [.. others, new TunedSetting(change.Name, value, change.By)]);
    }

    /// <summary>Describes the tunable settings as they are now.</summary>
    public IEnumerable<Protocol.V1.WorkerTunable> DescribeTunables()
    {
        var config = Config;
        return management.Tunables.Select(tunable => new Protocol.V1.WorkerTunable
        {
            Name = tunable.Name,
            Value = config.GetTunable(tunable.Name),
            Least = tunable.Least,
            Most = tunable.Most,
            FixedBy = FindOwner(tunable.Name) ?? "",
            TunedBy = ListInForce().FirstOrDefault(tuned => tuned.Name == tunable.Name)?.By ?? "",
        });
    }

    private IEnumerable<TunedSetting> ListInForce() =>
        tuning.Settings.Where(tuned => tuned.Name != TuneWorker.Pause && FindOwner(tuned.Name) is null);

    private string? FindOwner(string name)
    {
        if (order.Settings.Any(setting => setting.Name == name)) return order.By;
        return configured.OwnSettings.Contains(name) ? "the operator" : null;
    }
}
