using Microsoft.Extensions.AI;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Coordination;
using Vivim.Agents.Definitions;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Runtime;
using Vivim.Protocol;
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
internal sealed class Sampler(AgentRuntime runtime, GrantSettings settings, Reasoner reasoner, ModelAccess models)
{
    private static readonly AgentAssignment Assignment = new() { Task = new() { Capability = "sampling" } };

    /// <exception cref="CallRefusedException">NO_CAPABLE_AGENT, AGENTS_STOPPED, BUDGET_EXCEEDED, or the provider's.</exception>
    public async Task<Sample> Ask(string grant, IReadOnlyList<ChatMessage> messages, CancellationToken cancellation)
    {
        var agent = await FindAgent(cancellation);

        // The attempts come one after another. This is when the grant was charged for the present one.
        long? reservedAtMs = null;
        var order = Reasoner.CreateOrder(agent) with
        {
            Purpose = CallPurpose.Sampling,
            Subject = grant,
            Principal = grant,
            Permit = async call => reservedAtMs = await runtime.Store.Write(tables => Reserve(tables, grant, call)),
            OnSettled = Settle,
        };
        using var model = new BudgetedChatClient(models, order);
        var round = await model.Complete(messages, new() { MaxOutputTokens = models.Calls.OutputLimit(null) }, cancellation);
        var answered = Invariant.Present(round.Receipt, "only a stream is broken off").Call;
        return new Sample(round.Answer.Text, answered.Model, agent.Name, answered.CostMicros);

        async Task Settle(AiCall call)
        {
            if (reservedAtMs is { } atMs) await runtime.Store.Write(tables => Refund(tables, grant, call, atMs));
            reservedAtMs = null;
        }
    }

    /// <returns>The time of the reservation.</returns>
    private long Reserve(AgentTables tables, string grant, AiCall call)
    {
        var record = GrantCore.RequireLive(tables.Grants.Find(grant), tables.NowMs);
        GrantCore.Reserve(
            record, tables.Grants.List(record.Grant.Owner), settings.MaxDailyBudgetMicros, call.ReservedMicros, tables.NowMs);
        tables.Grants.Save(record);
        return tables.NowMs;
    }

    /// <summary>A call in doubt keeps its whole reservation, and so does one that a crash has interrupted.</summary>
    private static void Refund(AgentTables tables, string grant, AiCall call, long reservedAtMs)
    {
        if (call.Phase == AiCallPhase.InDoubt || tables.Grants.Find(grant) is not { } record) return;
        GrantCore.Refund(record, call.ReservedMicros - call.CostMicros, reservedAtMs);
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
