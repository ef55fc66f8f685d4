namespace Vivim.Actors.Health;

/// <summary>
/// Holds the last answer of each probe. Answers expire, so a probe that stops answering becomes unhealthy.
/// The caller supplies the time, measured from any fixed moment. Not thread-safe.
/// </summary>
/// <param name="lifetime">How long an answer stays valid.</param>
internal sealed class HealthBook(TimeSpan lifetime)
{
    private readonly List<(Probe Probe, string? Problem, TimeSpan? At)> entries = [];

    /// <summary>Adds a probe, which counts as unhealthy until it answers.</summary>
    public void Add(Probe probe) => entries.Add((probe, null, null));

    /// <summary>Records an answer.</summary>
    /// <returns>Whether the answer changed from healthy to unhealthy, or the reverse.</returns>
    public bool Answer(Probe probe, string? problem, TimeSpan now)
    {
        var index = entries.FindIndex(entry => entry.Probe == probe);
        var before = entries[index];
        entries[index] = (probe, problem, now);
        return problem is null != before.Problem is null;
    }

    /// <summary>Returns the current result of every probe.</summary>
    public ProbeReport Read(TimeSpan now) => new([.. entries.Select(entry => new ProbeResult(entry.Probe.Name, entry.At switch
    {
        null => $"{entry.Probe.Trouble}: it has not answered yet",
        { } at when now - at > lifetime => $"{entry.Probe.Trouble}: no answer for {(now - at).TotalSeconds:N0} s",
        _ => entry.Problem,
    }))]);
}
