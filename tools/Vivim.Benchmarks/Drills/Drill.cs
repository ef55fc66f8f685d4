using Vivim.Faults.Cluster;

namespace Vivim.Benchmarks.Drills;

/// <summary>One real fault, on real processes.</summary>
/// <param name="Cause">A regular expression for the incident that names the right cause.</param>
/// <param name="Inject">Causes the fault, and returns the check that it is over.</param>
internal sealed record Drill(string Name, string Cause, Func<DrillStage, Task<Func<Task<bool>>>> Inject)
{
    public Operators Operators { get; init; } = Operators.One;

    /// <summary>Runs before the nodes start.</summary>
    public Func<DrillStage, Task> Prepare { get; init; } = _ => Task.CompletedTask;
}
