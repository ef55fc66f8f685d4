using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Loop;

/// <summary>
/// One life of an agent's actor. During a network partition there may be two, and only the later can act.
/// </summary>
internal sealed record Incarnation(AgentProfile Agent, long Epoch)
{
    /// <summary>Takes the agent over from all earlier incarnations.</summary>
    public static Incarnation Claim(AgentTables tables, AgentProfile agent) =>
        new(agent, tables.Agents.Update(agent.Name, record => record.Epoch++).Epoch);

    /// <summary>Returns the agent's record, unless it is stopped, taken over or defined anew.</summary>
    /// <inheritdoc cref="AgentTable.RequireActive"/>
    public AgentRecord RequireActive(AgentTables tables, bool isOverride = false)
    {
        var record = tables.Agents.RequireActive(Agent.Name, isOverride);
        return record.Epoch == Epoch && record.Revision == Agent.Definition.Revision
            ? record
            : throw ErrorReason.AgentsStopped.Because($"the agent {Agent.Name} has moved, or has a new definition");
    }
}
