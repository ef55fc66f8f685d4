using Vivim.Faults.Table;

namespace Vivim.Faults.Alerts;

/// <summary>Trouble that some alerts must report for as long as it lasts.</summary>
/// <param name="Fault">Causes the trouble, and leaves it in place.</param>
/// <param name="Alerts">The alerts that must fire.</param>
/// <param name="Mend">Ends the trouble.</param>
internal sealed record StagedOutage(Fault Fault, IReadOnlyList<string> Alerts, Func<FaultRun, Task> Mend)
{
    /// <summary>Runs before Prometheus starts.</summary>
    public Func<FaultRun, Task> Prepare { get; init; } = _ => Task.CompletedTask;

    /// <summary>Runs when all the alerts fire. None may resolve meanwhile.</summary>
    public Func<FaultRun, Task> Meanwhile { get; init; } = run => run.WaitAsync(10);

    /// <summary>Why it cannot be made here; null when it can.</summary>
    public string? Missing => Prometheus.Missing ?? Fault.Missing;
}

/// <summary>When an alert fired and resolved.</summary>
/// <param name="Fired">Counted from the start of the outage.</param>
/// <param name="Resolved">Counted from the start of the repair.</param>
internal sealed record AlertSpan(string Alert, TimeSpan Fired, TimeSpan Resolved);

/// <summary>What Prometheus made of an outage.</summary>
/// <param name="Lasted">From the start of the outage to the start of the repair.</param>
/// <param name="Others">Further alerts that fired at some time.</param>
internal sealed record OutageReport(TimeSpan Lasted, IReadOnlyList<AlertSpan> Alerts, IReadOnlyList<string> Others);
