namespace Vivim.Actors.Health;

/// <summary>A question about one thing that the node needs.</summary>
/// <param name="Name">For figures and the log, e.g. <c>ledger</c>.</param>
/// <param name="Trouble">What is told where the question fails or gets no answer. Everybody can read it, so it names no path and no
/// address.</param>
/// <param name="Ask">Null where all is well, else a sentence that everybody can read. It is asked again only when it has answered.</param>
public sealed record Probe(string Name, string Trouble, Func<CancellationToken, Task<string?>> Ask);

/// <summary>How one thing is that the node needs.</summary>
/// <param name="Problem">A sentence; null where all is well.</param>
public sealed record ProbeResult(string Name, string? Problem);

/// <summary>How a node is: whether it can do what a ready node promises, and what keeps it from that.</summary>
public sealed record ProbeReport(IReadOnlyList<ProbeResult> Results)
{
    /// <summary>A sentence for each thing that is not well.</summary>
    public IReadOnlyList<string> Problems { get; } =
        [.. Results.Select(result => result.Problem).OfType<string>().Distinct(StringComparer.Ordinal)];

    public bool IsHealthy => Problems.Count == 0;

    /// <summary>A node that cannot be asked, for one reason.</summary>
    public static ProbeReport Of(string name, string problem) => new([new ProbeResult(name, problem)]);
}
