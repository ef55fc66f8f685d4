namespace Vivim.Actors.Health;

/// <summary>A health check of one thing that the node needs.</summary>
/// <param name="Name">The name in metrics and the log, e.g. <c>ledger</c>.</param>
/// <param name="Trouble">
/// The problem to report if the check fails or times out. The text is public, so it contains no path or address.
/// </param>
/// <param name="Ask">Returns null if healthy, or else a public description of the problem. Calls never overlap.</param>
public sealed record Probe(string Name, string Trouble, Func<CancellationToken, Task<string?>> Ask);

/// <summary>The result of one probe.</summary>
/// <param name="Problem">A sentence that describes the problem, or null if healthy.</param>
public sealed record ProbeResult(string Name, string? Problem);

/// <summary>A node's health: whether the node is ready, and if not, why.</summary>
public sealed record ProbeReport(IReadOnlyList<ProbeResult> Results)
{
    /// <summary>One sentence for each problem.</summary>
    public IReadOnlyList<string> Problems { get; } =
        [.. Results.Select(result => result.Problem).OfType<string>().Distinct(StringComparer.Ordinal)];

    /// <summary>What the operator must do soon, though the node may be ready.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public bool IsHealthy => Problems.Count == 0;

    /// <summary>Creates a report with a single problem, for a node that cannot be probed.</summary>
    public static ProbeReport Of(string name, string problem) => new([new ProbeResult(name, problem)]);
}
