using Microsoft.Extensions.Logging;

namespace Vivim.Actors.Telemetry;

/// <summary>Turns a run of failures into one warning, and its end into one more line. Thread-safe.</summary>
/// <param name="subject">What fails, as the subject of a sentence.</param>
public sealed class Outage(string subject, ILogger log, TimeProvider clock)
{
    /// <summary>The failures in a row that make an outage. Fewer are ordinary, as when an entity moves.</summary>
    public const int Threshold = 3;

    private readonly Lock gate = new();
    private volatile string? problem;
    private volatile int failuresInRow;
    private long begun;

    /// <summary>A sentence with the latest cause, or null if there is no outage.</summary>
    public string? Problem => problem;

    /// <summary>The failures since the last success.</summary>
    public int FailuresInRow => failuresInRow;

    /// <summary>Records a failure.</summary>
    /// <param name="isLasting">Whether this failure alone proves an outage, as a long timeout does.</param>
    public void Fail(string cause, bool isLasting = false)
    {
        lock (gate)
        {
            if (++failuresInRow == 1) begun = clock.GetTimestamp();
            if (problem is null && failuresInRow < Threshold && !isLasting) return;
            // The event's name keeps the log from counting this as a repeat of another subject's outage.
            if (problem is null) log.LogWarning(new EventId(0, subject), "{Subject} is failing: {Cause}", subject, cause);
            problem = $"{subject} is failing: {cause}";
        }
    }

    /// <summary>Records a success, or that the work is no longer due.</summary>
    /// <param name="outcome">Continues the subject in the log.</param>
    public void End(string outcome = "works again")
    {
        if (failuresInRow == 0) return;
        lock (gate)
        {
            if (problem is not null)
            {
                var seconds = (long)clock.GetElapsedTime(begun).TotalSeconds;
                log.LogInformation("{Subject} {Outcome}, after an outage of {Seconds} s", subject, outcome, seconds);
            }

            problem = null;
            failuresInRow = 0;
        }
    }
}
