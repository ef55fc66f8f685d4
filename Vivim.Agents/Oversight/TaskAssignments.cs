using Vivim.Agents.Coordination;
using Vivim.Agents.Definitions;
using Vivim.Agents.Runtime;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Oversight;

/// <summary>Lets operators hand tasks to capable agents, as agents.proto describes. Thread-safe.</summary>
public sealed class TaskAssignments
{
    private const long DefaultTimeoutMs = 2 * TimeSpan.MillisecondsPerMinute;

    private readonly AgentRuntime runtime;

    internal TaskAssignments(AgentRuntime runtime) => this.runtime = runtime;

    /// <summary>Shows an assigned task.</summary>
    public async Task<AgentAssignment> Get(string id, CancellationToken cancellation) =>
        await runtime.Store.Read(tables => tables.Assignments.Find(RequestFields.ValidateName("id", id)), cancellation)
        ?? throw ErrorReason.TaskUnknown.Because($"no task {id} was assigned to an agent");

    /// <summary>Leases a task. The same request with the same id returns the same assignment.</summary>
    /// <param name="by">The calling operator's DID.</param>
    public async Task<AgentAssignment> Assign(AssignTaskRequest request, string by, CancellationToken cancellation)
    {
        if (request.Id.Length == 0) request = new AssignTaskRequest(request) { Id = $"{Guid.NewGuid():n}" };
        Validate(request);
        if (await runtime.Store.Read(tables => tables.Assignments.FindRepeated(request), cancellation) is { } known)
        {
            return known;
        }

        var capable = RequireCapable(request.Capability);
        var task = new AgentTask
        {
            Id = request.Id,
            Capability = request.Capability,
            Input = request.Input,
            Priority = request.Priority,
        };
        var assignment = new AgentAssignment
        {
            Id = request.Id,
            Task = await capable.Behavior.Prepare(task, cancellation),
            TimeoutMs = request.TimeoutMs == 0 ? DefaultTimeoutMs : request.TimeoutMs,
        };
        var stored = await runtime.Store.Write(tables =>
        {
            if (tables.Assignments.FindRepeated(request) is { } concurrent) return concurrent;
            tables.Agents.RequireNoStop();
            if (!new Leases(tables, runtime.Registry).TryLease(assignment))
            {
                throw ErrorReason.NoCapableAgent.Because(
                    $"no agent for {task.Capability} runs; try: vivim agents start {capable.Name}");
            }

            tables.Assignments.Add(assignment, request, by);
            return assignment;
        });
        runtime.Region.Wake(stored.Agent);
        return stored;
    }

    private static void Validate(AssignTaskRequest request)
    {
        RequestFields.ValidateName("id", request.Id);
        RequestFields.ValidateName("capability", request.Capability);
        var problem = request switch
        {
            { Input.Length: 0 or > AgentSection.MaxTextLength } =>
                $"input has 1 to {AgentSection.MaxTextLength} characters",
            { Priority: < 0 or > 100 } => "priority is from 0 to 100",
            { TimeoutMs: not 0 and (< TimeSpan.MillisecondsPerSecond or > TimeSpan.MillisecondsPerHour) } =>
                "the timeout is from a second to an hour",
            _ => null,
        };
        if (problem is not null) throw ErrorReason.InvalidArgument.Because(problem);
    }

    private AgentProfile RequireCapable(string capability)
    {
        var agents = runtime.Registry.All;
        if (agents.FirstOrDefault(agent => agent.FindCapability(capability) is not null) is { } capable) return capable;
        var known = agents.SelectMany(agent => agent.Capabilities).Select(one => one.Name).Distinct().Take(20);
        throw ErrorReason.NoCapableAgent.Because(
            $"no agent has the capability {capability}; there are: {string.Join(", ", known)}");
    }
}
