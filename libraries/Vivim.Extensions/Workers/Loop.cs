namespace Vivim.Extensions;

/// <summary>
/// Background work that repeats one step under supervision (docs/internals/extending.md). A step that meets an outage
/// of a database, a peer or another actor is retried. Any other exception goes to the supervisor of the loop's owner.
/// </summary>
/// <param name="Name">In kebab case, and unique in its part. The log and the metrics show it.</param>
/// <param name="Step">Never overlaps itself, not even across a restart.</param>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Naming", "CA1716", Justification = "No Visual Basic uses it.")]
public sealed record Loop(string Name, Func<LoopStep, Task> Step)
{
    /// <summary>The time before the first step, and from each to the next. Null if the step waits by itself.</summary>
    public TimeSpan? Interval { get; init; }

    /// <summary>Whether the loop goes on while the node stops, because the hand-over needs it.</summary>
    public bool RunsWhileStopping { get; init; }

    /// <summary>Creates a loop with an interval.</summary>
    public static Loop Every(TimeSpan interval, string name, Func<CancellationToken, Task> step) =>
        new(name, current => step(current.Cancellation)) { Interval = interval };

    /// <summary>Creates a loop with an interval, whose step awaits nothing.</summary>
    public static Loop Tick(TimeSpan interval, string name, Action<LoopStep> step)
    {
        return new Loop(name, Run) { Interval = interval };

        Task Run(LoopStep current)
        {
            step(current);
            return Task.CompletedTask;
        }
    }
}
