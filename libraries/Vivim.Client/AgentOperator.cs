using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Oversees a cluster's autonomous agents with an operator's key. agents.proto describes the requests.
/// A refused call throws <see cref="VivimException"/>. Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class AgentOperator
{
    private readonly TokenCalls calls;
    private readonly V1.Agents.AgentsClient agents;

    internal AgentOperator(TokenCalls calls, V1.Agents.AgentsClient agents)
    {
        this.calls = calls;
        this.agents = agents;
    }

    /// <summary>Lists the defined agents, and tells whether the emergency stop holds.</summary>
    public Task<V1.ListAgentsResponse> ListAgentsAsync(
        V1.ListAgentsRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.ListAgentsAsync(request, o), cancellationToken);

    /// <summary>Returns an agent with its last report.</summary>
    public Task<V1.Agent> GetAgentAsync(
        V1.GetAgentRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.GetAgentAsync(request, o), cancellationToken);

    /// <summary>Defines an agent, or changes some of its settings, without a restart.</summary>
    public Task<V1.Agent> DefineAgentAsync(
        V1.DefineAgentRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.DefineAgentAsync(request, o), cancellationToken);

    /// <summary>Deletes an agent's stored definition.</summary>
    public Task<V1.RemoveAgentResponse> RemoveAgentAsync(
        V1.RemoveAgentRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.RemoveAgentAsync(request, o), cancellationToken);

    /// <summary>Starts an agent, which then runs across restarts.</summary>
    public Task<V1.Agent> StartAgentAsync(
        V1.StartAgentRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.StartAgentAsync(request, o), cancellationToken);

    /// <summary>Stops an agent. After the answer, it begins no call of its own.</summary>
    public Task<V1.Agent> StopAgentAsync(
        V1.StopAgentRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.StopAgentAsync(request, o), cancellationToken);

    /// <summary>Sets the emergency stop. After the answer, no agent calls a tool or a model.</summary>
    public Task<V1.EmergencyStop> StopAllAgentsAsync(
        V1.StopAllAgentsRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.StopAllAgentsAsync(request, o), cancellationToken);

    /// <summary>Ends the emergency stop.</summary>
    public Task<V1.EmergencyStop> ResumeAgentsAsync(
        V1.ResumeAgentsRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.ResumeAgentsAsync(request, o), cancellationToken);

    /// <summary>Lists decisions, newest first.</summary>
    public Task<V1.ListDecisionsResponse> ListDecisionsAsync(
        V1.ListDecisionsRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.ListDecisionsAsync(request, o), cancellationToken);

    /// <summary>Returns a decision in its current state.</summary>
    public Task<V1.Decision> GetDecisionAsync(
        V1.GetDecisionRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.GetDecisionAsync(request, o), cancellationToken);

    /// <summary>Permits one run of the call that the digest names. Does not wait for the run.</summary>
    public Task<V1.Decision> ApproveDecisionAsync(
        V1.ApproveDecisionRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.ApproveDecisionAsync(request, o), cancellationToken);

    /// <summary>Closes a decision that has not begun, or is in doubt.</summary>
    public Task<V1.Decision> DenyDecisionAsync(
        V1.DenyDecisionRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.DenyDecisionAsync(request, o), cancellationToken);

    /// <summary>Cancels a decision, or has its act undone or compensated.</summary>
    public Task<V1.Decision> OverrideDecisionAsync(
        V1.OverrideDecisionRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.OverrideDecisionAsync(request, o), cancellationToken);

    /// <summary>Gives feedback on a decision, and leaves its act as it is.</summary>
    public Task<V1.Decision> RateDecisionAsync(
        V1.RateDecisionRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.RateDecisionAsync(request, o), cancellationToken);

    /// <summary>Reads the decision log, newest first.</summary>
    public Task<V1.ReadDecisionLogResponse> ReadDecisionLogAsync(
        V1.ReadDecisionLogRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.ReadDecisionLogAsync(request, o), cancellationToken);

    /// <summary>Lists the incidents of the network-health agent, newest first.</summary>
    public Task<V1.ListIncidentsResponse> ListIncidentsAsync(
        V1.ListIncidentsRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.ListIncidentsAsync(request, o), cancellationToken);

    /// <summary>Returns one incident.</summary>
    public Task<V1.Incident> GetIncidentAsync(V1.GetIncidentRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.GetIncidentAsync(request, o), cancellationToken);

    /// <summary>Leases a task to the best running agent that has the capability.</summary>
    public Task<V1.AgentAssignment> AssignTaskAsync(
        V1.AssignTaskRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.AssignTaskAsync(request, o), cancellationToken);

    /// <summary>Returns an assigned task in its current state.</summary>
    public Task<V1.AgentAssignment> GetAssignmentAsync(
        V1.GetAssignmentRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.GetAssignmentAsync(request, o), cancellationToken);

    /// <summary>Checks the whole log: completeness, approvals, budgets, disparities in moderation, and costs.</summary>
    public Task<V1.AuditReport> AuditAgentsAsync(
        V1.AuditAgentsRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.AuditAgentsAsync(request, o), cancellationToken);

    /// <summary>Lists the segments of the log's archive, oldest first.</summary>
    public Task<V1.ListLogSegmentsResponse> ListLogSegmentsAsync(
        V1.ListLogSegmentsRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.ListLogSegmentsAsync(request, o), cancellationToken);

    /// <summary>Reads a part of a segment's file.</summary>
    public Task<V1.ReadLogSegmentResponse> ReadLogSegmentAsync(
        V1.ReadLogSegmentRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => agents.ReadLogSegmentAsync(request, o), cancellationToken);
}
