using System.Data.Common;
using Microsoft.Extensions.Logging;

namespace Vivim.Actors.Telemetry;

/// <summary>The calls, failures and backlog of one thing that a part does, such as a loop. Thread-safe.</summary>
public sealed class ActivityMeter(string part, string activity, ILogger log, TimeProvider clock)
{
    private static readonly TimeSpan UnusedAfter = TimeSpan.FromMinutes(2);

    private long trackedFailureAt;
    private long calls;
    private long failures;
    private long backlog;

    /// <summary>The part and the activity, as the log names them.</summary>
    public string Name => $"{part}/{activity}";

    /// <summary>Whether the activity keeps failing.</summary>
    public Outage Outage { get; } = new($"{part}/{activity}", log, clock);

    /// <summary>The calls or steps that have ended, including the failed ones.</summary>
    public long Calls => Interlocked.Read(ref calls);

    /// <summary>The calls or steps that have failed.</summary>
    public long Failures => Interlocked.Read(ref failures);

    /// <summary>The items that wait or are under way.</summary>
    public long Backlog
    {
        get => Interlocked.Read(ref backlog);
        set => Interlocked.Exchange(ref backlog, value);
    }

    /// <summary>Changes the backlog atomically.</summary>
    public void AddBacklog(int items) => Interlocked.Add(ref backlog, items);

    /// <summary>Counts a call that says nothing about an outage, such as a request to a silent stranger.</summary>
    public void Count(bool hasFailed)
    {
        Interlocked.Increment(ref calls);
        if (hasFailed) Interlocked.Increment(ref failures);
    }

    /// <summary>Counts a success, which ends an outage.</summary>
    public void Succeed()
    {
        Count(hasFailed: false);
        Outage.End();
    }

    /// <inheritdoc cref="Outage.Fail"/>
    public void Fail(string cause, bool isLasting = false)
    {
        Count(hasFailed: true);
        Outage.Fail(cause, isLasting);
    }

    /// <summary>Measures a call of a database. A refusal that the work itself throws does not count.</summary>
    public async Task<T> Track<T>(Task<T> work)
    {
        AddBacklog(1);
        try
        {
            var result = await work.ConfigureAwait(false);
            Succeed();
            return result;
        }
        catch (DbException e)
        {
            Interlocked.Exchange(ref trackedFailureAt, clock.GetTimestamp());
            Fail(e.Message);
            throw;
        }
        finally
        {
            AddBacklog(-1);
        }
    }

    /// <summary>Ends the outage of tables that nobody uses now. Its alert would otherwise fire until the next caller.</summary>
    internal void EndOutageIfUnused()
    {
        var failedAt = Interlocked.Read(ref trackedFailureAt);
        if (failedAt != 0 && Backlog == 0 && clock.GetElapsedTime(failedAt) >= UnusedAfter) Outage.End("is not in use");
    }
}
