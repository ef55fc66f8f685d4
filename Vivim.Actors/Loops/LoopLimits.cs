namespace Vivim.Actors.Loops;

/// <summary>The limits of one owner's loops.</summary>
/// <param name="Timeout">How long a step may work without idling or yielding. Null for no limit.</param>
/// <param name="Priority">The loops' weight when they compete for turns. Null if they need none.</param>
/// <param name="MaxCpuPercent">The share of one processor's time, for the loops and their worker's tasks and calls.</param>
public sealed record LoopLimits(TimeSpan? Timeout = null, int? Priority = null, int MaxCpuPercent = 100);
