using Vivim.Extensions;

namespace Vivim.Actors.Parts;

/// <summary>A part's own job for the node's gc worker. The job must be idempotent.</summary>
/// <param name="Schedule">Names the job, and says when it runs.</param>
/// <param name="Run">Frees what the part no longer needs, and returns a report for people.</param>
public sealed record GcJob(Schedule Schedule, Func<CancellationToken, Task<string>> Run)
{
    /// <summary>Whether running it early helps a disk that is nearly full.</summary>
    public bool FreesDisk { get; init; }
}
