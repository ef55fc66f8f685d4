using Vivim.Protocol.V1;

namespace Vivim.Extensions;

/// <summary>A named operation that a worker can run as a task.</summary>
/// <param name="IsIdempotent">A second attempt with the same key does no harm. Otherwise an operator decides after a crash.</param>
public sealed record Job(string Name, bool IsIdempotent)
{
    /// <summary>Whether an agent may run it, without an argument. A job that deletes something takes an approval.</summary>
    public AgentPermission Permission { get; init; } = AgentPermission.Never;

    /// <summary>The name of the worker's sign that it improves, if any.</summary>
    public string Lowers { get; init; } = "";
}
