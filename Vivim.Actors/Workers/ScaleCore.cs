using Vivim.Actors.Tasks;

namespace Vivim.Actors.Workers;

/// <summary>The bounds and thresholds for scaling a worker type.</summary>
/// <param name="Least">The minimum number of workers that accept tasks, at least 1.</param>
/// <param name="Most">The maximum number of workers.</param>
public sealed record ScaleLimits(int Least, int Most)
{
    /// <summary>The upper limit on the workers of any type.</summary>
    public const int MaxWorkers = 1_000;

    /// <summary>Above this mean load, there are too few workers.</summary>
    public double GrowAbove { get; init; } = 0.8;

    /// <summary>Below this mean load, there are too many workers.</summary>
    public double ShrinkBelow { get; init; } = 0.2;

    /// <summary>The number of consecutive high samples before a worker is added.</summary>
    public int GrowAfterSamples { get; init; } = 3;

    /// <summary>
    /// The number of consecutive low samples before a worker is removed. Scaling down is deliberately slower than scaling up.
    /// </summary>
    public int ShrinkAfterSamples { get; init; } = 12;

    /// <exception cref="WorkerConfigException">A limit is invalid.</exception>
    internal void Validate()
    {
        if (Least < 1 || Least > Most || Most > MaxWorkers)
            throw new WorkerConfigException(nameof(ScaleLimits), $"{Least} to {Most}", $"1 to {MaxWorkers}, the least first");
        if (!(ShrinkBelow >= 0 && ShrinkBelow < GrowAbove && GrowAbove <= 1))
            throw new WorkerConfigException(nameof(ScaleLimits), $"{ShrinkBelow} to {GrowAbove}", "0 to 1, the lower first");
        if (GrowAfterSamples < 1 || ShrinkAfterSamples < 1)
            throw new WorkerConfigException(nameof(ScaleLimits), $"{GrowAfterSamples}, {ShrinkAfterSamples}", "at least one sample");
    }
}

/// <summary>A journal entry that records how many workers a type has. Each entry holds the complete state.</summary>
/// <param name="Count">The number of workers that accept tasks. Their partitions are numbered from 0.</param>
/// <param name="IsFixed">Whether an operator has fixed the count, so that load does not change it.</param>
/// <param name="MostEver">The highest count that the type has ever had.</param>
/// <param name="Draining">Partitions that no longer accept tasks but may still have unfinished tasks.</param>
/// <param name="AtMs">Unix milliseconds.</param>
/// <param name="Cause">Why the scale changed.</param>
public sealed record ScaleRecorded(int Count, bool IsFixed, int MostEver, IReadOnlyList<int> Draining, long AtMs, string Cause)
    : IWorkerForm;

/// <summary>
/// Decides how many workers of a type accept tasks.
/// The count changes by one after the mean load stays beyond a threshold for several samples.
/// It does not change while an operator has fixed it.
/// </summary>
public sealed class ScaleCore(ScaleLimits limits)
{
    private int above;
    private int below;

    public ScaleRecorded State { get; private set; } = new(limits.Least, false, limits.Least, [], 0, "");

    /// <summary>Applies a journalled state. Bounds that were reconfigured since then apply from the next change.</summary>
    public void Apply(ScaleRecorded recorded)
    {
        State = recorded;
        (above, below) = (0, 0);
    }

    /// <summary>Evaluates a sample of the mean load, from 0 to 1. Returns the new state, or null if nothing changes.</summary>
    public ScaleRecorded? Judge(double load, long now)
    {
        above = load > limits.GrowAbove ? above + 1 : 0;
        below = load < limits.ShrinkBelow ? below + 1 : 0;
        if (State.IsFixed) return null;
        if (State.Count > limits.Most || (below >= limits.ShrinkAfterSamples && State.Count > limits.Least))
            return With(State.Count - 1, false, now, $"load {load:0.00}");
        if (State.Count < limits.Least || (above >= limits.GrowAfterSamples && State.Count < limits.Most))
            return With(State.Count + 1, false, now, $"load {load:0.00}");
        return null;
    }

    /// <summary>
    /// Fixes the count for an operator, or restores scaling by load if the count is 0. Returns null if the count is out of bounds.
    /// </summary>
    public ScaleRecorded? Set(int count, string by, long now) =>
        count == 0 ? With(State.Count, false, now, $"left to the load by {by}")
        : count < limits.Least || count > limits.Most ? null
        : With(count, true, now, $"fixed by {by}");

    /// <summary>Sets a count that the load may change again. Returns null if it is fixed, or out of bounds.</summary>
    public ScaleRecorded? Suggest(int count, string by, long now) =>
        State.IsFixed || count < limits.Least || count > limits.Most ? null : With(count, false, now, $"set by {by}");

    /// <summary>Removes a worker that has finished draining. Returns null if the worker was not draining.</summary>
    public ScaleRecorded? Retire(int partition, long now) => State.Draining.Contains(partition)
        ? State with { Draining = [.. State.Draining.Where(p => p != partition)], AtMs = now, Cause = $"partition {partition} has ended" }
        : null;

    private ScaleRecorded With(int count, bool isFixed, long now, string cause) => new(
        count,
        isFixed,
        Math.Max(count, State.MostEver),
        [.. State.Draining.Concat(Enumerable.Range(count, Math.Max(0, State.Count - count))).Where(p => p >= count).Distinct().Order()],
        now,
        cause);
}
