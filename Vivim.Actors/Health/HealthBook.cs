namespace Vivim.Actors.Health;

/// <summary>
/// The last answer of each probe. An answer counts for a time only: what does not answer any more is not well. Time is told by the caller,
/// from any moment on. Used by one thread at a time.
/// </summary>
/// <param name="lifetime">How long an answer counts.</param>
internal sealed class HealthBook(TimeSpan lifetime)
{
    private readonly List<(Probe Probe, string? Problem, TimeSpan? At)> entries = [];

    /// <summary>From now on the probe counts; not well until it has answered.</summary>
    public void Add(Probe probe) => entries.Add((probe, null, null));

    /// <summary>Takes an answer.</summary>
    /// <returns>Whether all was well by the answer before and is not any more, or the other way round.</returns>
    public bool Answer(Probe probe, string? problem, TimeSpan now)
    {
        var index = entries.FindIndex(entry => entry.Probe == probe);
        var before = entries[index];
        entries[index] = (probe, problem, now);
        return problem is null != before.Problem is null;
    }

    /// <summary>How everything is.</summary>
    public ProbeReport Read(TimeSpan now) => new([.. entries.Select(entry => new ProbeResult(entry.Probe.Name, entry.At switch
    {
        null => $"{entry.Probe.Trouble}: it has not answered yet",
        { } at when now - at > lifetime => $"{entry.Probe.Trouble}: no answer for {(now - at).TotalSeconds:N0} s",
        _ => entry.Problem,
    }))]);
}
