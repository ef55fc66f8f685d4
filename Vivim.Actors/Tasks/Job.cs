namespace Vivim.Actors.Tasks;

/// <summary>A kind of task that a worker takes.</summary>
/// <param name="IsIdempotent">A second attempt with the same key does no harm. Otherwise an operator decides after a crash.</param>
public sealed record Job(string Name, bool IsIdempotent);
