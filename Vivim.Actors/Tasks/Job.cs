namespace Vivim.Actors.Tasks;

/// <summary>A named operation that a worker can run as a task.</summary>
/// <param name="IsIdempotent">A second attempt with the same key does no harm. Otherwise an operator decides after a crash.</param>
public sealed record Job(string Name, bool IsIdempotent);
