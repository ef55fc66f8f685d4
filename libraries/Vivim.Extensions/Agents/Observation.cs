using Vivim.Protocol.V1;

namespace Vivim.Extensions;

/// <summary>What an agent has found in one cycle.</summary>
/// <param name="Report">A few lines for operators. A changed report costs a write.</param>
public sealed record Observation(IReadOnlyList<AgentTask> Tasks, IReadOnlyList<string> Report)
{
    /// <summary>What the behavior wants to remember, such as a position in the chain's events. A few KiB at most.</summary>
    public string Cursor { get; init; } = "";

    /// <summary>Further tasks, which only a model can do. An agent without one skips them.</summary>
    public IReadOnlyList<AgentTask> TasksForModel { get; init; } = [];

    /// <summary>Tells whether an earlier task needs doing no more. Its proposals then stop waiting for a person.</summary>
    public Func<AgentTask, bool>? IsMoot { get; init; }

    /// <summary>Whether the next cycle should follow at once.</summary>
    public bool HasMore { get; init; }
}
