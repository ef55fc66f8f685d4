using Microsoft.Extensions.AI;
using Vivim.Agents.Coordination;
using Vivim.Agents.Definitions;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Runtime;
using Vivim.Ai.Calls;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Grants;

/// <summary>A model's answer.</summary>
/// <param name="Agent">The agent whose model has answered.</param>
/// <param name="CostMicros">In millionths of a US dollar.</param>
public sealed record Sample(string Text, string Model, string Agent, long CostMicros);

/// <summary>
/// Answers a client's prompt with the model of the best agent that has the capability <c>sampling</c>. The call must
/// fit the agent's budget and the grant's. The model gets no tools. Thread-safe.
/// </summary>
internal sealed class Sampler(
    AgentRuntime runtime, GrantSettings settings, Reasoner reasoner, AiCalls calls, AgentBudgets budgets)
{
    private static readonly AgentAssignment Assignment = new() { Task = new() { Capability = "sampling" } };

    /// <exception cref="CallRefusedException">NO_CAPABLE_AGENT, AGENTS_STOPPED, BUDGET_EXCEEDED, or the provider's.</exception>
    public async Task<Sample> Ask(string grant, IReadOnlyList<ChatMessage> messages, CancellationToken cancellation)
    {
        var agent = await FindAgent(cancellation);
        await budgets.Apply(agent.Definition, cancellation);
        using var stop = runtime.Guard.CancelOnStop(agent.Name, cancellation);

        // By the id of each attempt, when the grant was charged for it.
        Dictionary<string, long> reservedAtMs = [];
        List<AiCall> settled = [];
        var order = Reasoner.CreateOrder(agent) with { Principal = grant, Permit = Permit, OnSettled = settled.Add };
        try
        {
            var options = new ChatOptions { MaxOutputTokens = calls.OutputLimit(null) };
            var (response, receipt) = await calls.Chat(order, messages, options, stop.Token);
            return new Sample(response.Text, receipt.Call.Model, agent.Name, receipt.Call.CostMicros);
        }
        finally
        {
            if (reservedAtMs.Count > 0) await runtime.Store.Write(tables => Refund(tables, grant, settled, reservedAtMs));
        }

        async Task Permit(AiCall call)
        {
            // While a provider's key is rotated, an attempt asks twice.
            if (!reservedAtMs.ContainsKey(call.Id))
            {
                reservedAtMs[call.Id] = await runtime.Store.Write(tables => Reserve(tables, grant, agent, call));
            }

            await runtime.Guard.RequirePermit(agent.Name, isOverride: false, stop.Token);
        }
    }

    /// <returns>The time of the reservation.</returns>
    private long Reserve(AgentTables tables, string grant, AgentProfile agent, AiCall call)
    {
        tables.Agents.RequireActive(agent.Name);
        var record = GrantCore.RequireLive(tables.Grants.Find(grant), tables.NowMs);
        GrantCore.Reserve(
            record, tables.Grants.List(record.Grant.Owner), settings.MaxDailyBudgetMicros, call.ReservedMicros, tables.NowMs);
        tables.Grants.Save(record);
        tables.Log.Append(new DecisionLogEntry
        {
            Kind = DecisionLogKind.ModelCall,
            Agent = agent.Name,
            Detail = $"{call.Model}, call {call.Id}, for {grant}",
            DailyBudgetMicros = agent.Definition.DailyBudgetMicros,
        });
        return tables.NowMs;
    }

    /// <summary>A call in doubt keeps its whole reservation, and so does one that a crash has interrupted.</summary>
    private static void Refund(
        AgentTables tables, string grant, List<AiCall> settled, Dictionary<string, long> reservedAtMs)
    {
        if (tables.Grants.Find(grant) is not { } record) return;
        foreach (var call in settled.DistinctBy(call => call.Id).Where(call => call.Phase != AiCallPhase.InDoubt))
        {
            if (reservedAtMs.TryGetValue(call.Id, out var atMs))
            {
                GrantCore.Refund(record, call.ReservedMicros - call.CostMicros, atMs);
            }
        }

        tables.Grants.Save(record);
    }

    private async Task<AgentProfile> FindAgent(CancellationToken cancellation)
    {
        var ranked = await runtime.Store.Read(
            tables => new Leases(tables, runtime.Registry).Rank(Assignment), cancellation);
        foreach (var agent in ranked)
        {
            if (await reasoner.DescribeMethod(agent, cancellation) != AgentDefinition.Rules) return agent;
        }

        var remedy = ranked.Count == 0
            ? "run: vivim agents start sampler"
            : $"give the agent {ranked[0].Name} a provider's key";
        throw ErrorReason.NoCapableAgent.Because(
            $"the client offers no model, and this node lends none: its operator would have to {remedy}");
    }
}
