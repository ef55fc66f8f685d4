using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Decisions;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Runtime;

/// <summary>Puts every call that passes <see cref="ModelGate"/> under the stops, and into the decision log.</summary>
internal sealed class ModelOversight(AgentRuntime runtime) : IModelOversight
{
    public Task RequirePermit(CallOrder order, CancellationToken cancellation) => FindAgent(order) is { } agent
        ? runtime.Guard.RequirePermit(agent, isOverride: false, cancellation)
        : runtime.Guard.RequireNoStop(isProgram: order.Purpose == CallPurpose.Program, cancellation);

    public CancellationTokenSource CancelOnStop(CallOrder order, CancellationToken cancellation) => runtime.Guard.CancelOnStop(
        order.Purpose == CallPurpose.Program ? StopGuard.Programs : FindAgent(order) ?? StopGuard.Assistants, cancellation);

    public Task LogCalls(CallOrder order, IReadOnlyList<AiCall> calls) => runtime.Store.Write(tables =>
    {
        // Checked under the log's lock, so that no call is logged after a stop.
        var agent = FindAgent(order);
        if (agent is null) tables.Agents.RequireNoStop();
        else tables.Agents.RequireActive(agent);
        foreach (var call in calls)
        {
            var subject = order.Subject.Length > 0 ? order.Subject : call.Purpose;
            var entry = CreateEntry(DecisionLogKind.ModelCall, order, call, $"for {subject}");
            if (agent is not null) entry.DailyBudgetMicros = runtime.Registry.Require(agent).Definition.DailyBudgetMicros;
            tables.Log.Append(entry);
        }
    });

    public Task LogCosts(CallOrder order, IReadOnlyList<AiCall> calls) => runtime.Store.Write(tables =>
    {
        foreach (var call in calls)
        {
            tables.Log.Append(CreateEntry(DecisionLogKind.ModelCost, order, call, Dollars.Format(call.CostMicros)));
        }
    });

    /// <summary>An operator's question may name an agent for its notes, without being that agent's call.</summary>
    private static string? FindAgent(CallOrder order) =>
        order.Purpose is CallPurpose.Agent or CallPurpose.Sampling ? order.Agent : null;

    private static DecisionLogEntry CreateEntry(DecisionLogKind kind, CallOrder order, AiCall call, string detail) => new()
    {
        Kind = kind,
        Agent = FindAgent(order) ?? "",
        By = FindAgent(order) is null ? order.Caller : "",
        Detail = PrintableText.Of($"{call.Model}, call {call.Id}, {detail}", DecisionCore.MaxTextLength),
        CallId = call.Id,
        Purpose = call.Purpose,
        CostMicros = call.CostMicros,
    };
}
