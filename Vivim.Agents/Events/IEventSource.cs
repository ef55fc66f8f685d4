using Vivim.Protocol.V1;

namespace Vivim.Agents.Events;

/// <summary>
/// One kind of event of one agent. Its stored cursor moves only past events that have a decision, or need none.
/// So a crash loses no event, and the task's id keeps one from being decided twice.
/// </summary>
internal interface IEventSource
{
    /// <summary>Lists the tasks of the oldest events that have no decision, and moves the cursor up to the first.</summary>
    Task<List<AgentTask>> ListNew(int limit, CancellationToken cancellation);
}
