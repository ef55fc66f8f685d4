using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Agents.Archive;
using Vivim.Agents.Auditing;
using Vivim.Agents.Incidents;
using Vivim.Agents.Oversight;
using Vivim.Gateway.Callers;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Ai;

/// <summary>vivim.v1.Agents. Its .proto file describes each call.</summary>
internal sealed class AgentsService(
    Offered<AgentControl> control, Offered<AgentDefinitions> definitions, Offered<DecisionReview> review,
    Offered<TaskAssignments> assignments, Offered<AgentAuditor> auditor, Offered<ArchiveReader> archive,
    Offered<IncidentBook> incidents)
    : V1.Agents.AgentsBase
{
    /// <summary>Room for the longest task in any script, even if JSON escapes every character.</summary>
    private const int MaxMessageBytes = 32 << 10;

    public static void Configure(IServiceCollection services) =>
        services.AddGrpc().AddServiceOptions<AgentsService>(agents => agents.MaxReceiveMessageSize = MaxMessageBytes);

    public override Task<V1.ListAgentsResponse> ListAgents(V1.ListAgentsRequest request, ServerCallContext context) =>
        control.Value.List(context.CancellationToken);

    public override Task<V1.Agent> GetAgent(V1.GetAgentRequest request, ServerCallContext context) =>
        control.Value.Get(request.Name, context.CancellationToken);

    public override Task<V1.Agent> DefineAgent(V1.DefineAgentRequest request, ServerCallContext context) =>
        definitions.Value.Define(request, context.Caller().Name, context.CancellationToken);

    public override Task<V1.RemoveAgentResponse> RemoveAgent(V1.RemoveAgentRequest request, ServerCallContext context) =>
        definitions.Value.Remove(request.Name, context.Caller().Name, context.CancellationToken);

    public override Task<V1.Agent> StartAgent(V1.StartAgentRequest request, ServerCallContext context) =>
        control.Value.Start(request.Name, context.Caller().Name, context.CancellationToken);

    public override Task<V1.Agent> StopAgent(V1.StopAgentRequest request, ServerCallContext context) =>
        control.Value.Stop(request, context.Caller().Name, context.CancellationToken);

    public override Task<V1.EmergencyStop> StopAllAgents(V1.StopAllAgentsRequest request, ServerCallContext context) =>
        control.Value.StopAll(request, context.Caller().Name, context.CancellationToken);

    public override Task<V1.EmergencyStop> ResumeAgents(V1.ResumeAgentsRequest request, ServerCallContext context) =>
        control.Value.Resume(context.Caller().Name);

    public override async Task<V1.ListIncidentsResponse> ListIncidents(V1.ListIncidentsRequest request, ServerCallContext context)
    {
        var list = await incidents.Value.List(request, context.CancellationToken);
        return new V1.ListIncidentsResponse { Incidents = { list.Incidents.Select(incident => HideLog(incident, context)) } };
    }

    public override async Task<V1.Incident> GetIncident(V1.GetIncidentRequest request, ServerCallContext context) =>
        HideLog(await incidents.Value.Get(request.Id, context.CancellationToken), context);

    public override Task<V1.ListDecisionsResponse> ListDecisions(
        V1.ListDecisionsRequest request, ServerCallContext context) =>
        review.Value.List(request, context.CancellationToken);

    public override Task<V1.Decision> GetDecision(V1.GetDecisionRequest request, ServerCallContext context) =>
        review.Value.Get(request.Id, context.CancellationToken);

    public override Task<V1.Decision> ApproveDecision(V1.ApproveDecisionRequest request, ServerCallContext context) =>
        review.Value.Approve(request, context.Caller().Name);

    public override Task<V1.Decision> DenyDecision(V1.DenyDecisionRequest request, ServerCallContext context) =>
        review.Value.Deny(request, context.Caller().Name);

    public override Task<V1.Decision> OverrideDecision(V1.OverrideDecisionRequest request, ServerCallContext context)
    {
        // A compensation runs any of the agent's tools with any arguments, which is more than overseeing it.
        if (request.Compensation is not null && context.Caller().Kind != CallerKind.Operator)
        {
            throw ErrorReason.NotAnOperator.Because("only an operator may name a compensating call");
        }

        return review.Value.Override(request, context.Caller().Name);
    }

    public override Task<V1.Decision> RateDecision(V1.RateDecisionRequest request, ServerCallContext context) =>
        review.Value.Rate(request, context.Caller().Name);

    public override Task<V1.ReadDecisionLogResponse> ReadDecisionLog(
        V1.ReadDecisionLogRequest request, ServerCallContext context) =>
        review.Value.ReadLog(request, context.CancellationToken);

    public override Task<V1.AgentAssignment> AssignTask(V1.AssignTaskRequest request, ServerCallContext context) =>
        assignments.Value.Assign(request, context.Caller().Name, context.CancellationToken);

    public override Task<V1.AgentAssignment> GetAssignment(V1.GetAssignmentRequest request, ServerCallContext context) =>
        assignments.Value.Get(request.Id, context.CancellationToken);

    public override Task<V1.AuditReport> AuditAgents(V1.AuditAgentsRequest request, ServerCallContext context) =>
        auditor.Value.Audit(context.CancellationToken);

    public override Task<V1.ListLogSegmentsResponse> ListLogSegments(
        V1.ListLogSegmentsRequest request, ServerCallContext context) =>
        archive.Value.List(request, context.CancellationToken);

    public override Task<V1.ReadLogSegmentResponse> ReadLogSegment(
        V1.ReadLogSegmentRequest request, ServerCallContext context) =>
        archive.Value.Read(request, context.CancellationToken);

    /// <summary>A model's evidence quotes the node's log, which only operators may read.</summary>
    private static V1.Incident HideLog(V1.Incident incident, ServerCallContext context)
    {
        if (context.Caller().Kind != CallerKind.Operator) incident.Analysis?.Evidence.Clear();
        return incident;
    }
}
