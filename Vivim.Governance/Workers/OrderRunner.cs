using Akka.Actor;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Chain.Queries;
using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.State;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Governance.Workers;

/// <summary>
/// Carries out the proposals that address operators, as far as this operator has opted in. Each is a durable task,
/// whose id makes it run once, and whose outcome says what the cluster did.
/// </summary>
internal sealed class OrderRunner(
    GovernanceSettings settings,
    Did ownOperator,
    IChain chain,
    Offered<NodeWorkers> workers,
    Offered<IEmergencyStop> agents,
    ILogger log)
{
    /// <summary>
    /// Its argument is a proposal's id. A second attempt finds the cluster as ordered, and changes nothing.
    /// </summary>
    public static readonly Job Job = new("obey", IsIdempotent: true);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Journals the task of an order, unless the worker has or had it.</summary>
    public async Task Submit(ulong proposalId, CancellationToken cancellation)
    {
        var task = new SubmitTask(
            settings.Worker.WorkerId, $"proposal-{proposalId}", Job.Name, $"{proposalId}", DueAtMs: 0);
        var answer = await workers.Value.Region.Ask<TaskAnswer>(task, AnswerTimeout, cancellation);
        if (answer.Task is null) throw ErrorReason.NotAnswered.Because(answer.Message);
    }

    /// <summary>Runs the task of an order.</summary>
    /// <returns>What the cluster did, or why it declined.</returns>
    public async Task<string> Run(ulong proposalId, CancellationToken cancellation)
    {
        var answer = await chain.State.Read(Job.Name, (state, _) => FindOrder(state, proposalId), cancellation);
        var order = answer.Value ?? throw new NothingDoneException($"this node has not executed proposal {proposalId} yet");
        var by = $"proposal {proposalId}";
        var outcome = order.Action switch
        {
            GovernanceAction.OrderWorker worker => await Scale(worker, by, cancellation),
            GovernanceAction.StopAgents => await StopAgents(order, by, cancellation),
            _ => "declined: it is no order",
        };
        log.LogInformation("the order of proposal {Proposal} is {Outcome}", proposalId, outcome);
        return outcome;
    }

    private static Order? FindOrder(IStateReader state, ulong id) =>
        ProposalRecord.Read(state, id) is { Stage: V1.ProposalStage.Executed } proposal
            ? new Order(proposal.ReadAction(state), proposal.ReadContent(state).Title, proposal.EndedMs)
            : null;

    private async Task<string> StopAgents(Order order, string by, CancellationToken cancellation)
    {
        if (!settings.AcceptsStop) return $"declined: the setting {GovernanceSettings.StopKey} is false";
        return await agents.Value.StopOnce(order.Title, by, order.ExecutedMs, cancellation)
            ? "obeyed: the agents are stopped until an operator resumes them"
            : "obeyed: the agents are stopped already, or an operator has decided since";
    }

    private async Task<string> Scale(GovernanceAction.OrderWorker order, string by, CancellationToken cancellation)
    {
        var type = order.Type;
        if (order.Operator is { } named && named != ownOperator) return $"declined: it is for the operator {named}";
        if (!settings.AcceptedWorkers.Contains(type)) return $"declined: {type} is not in {GovernanceSettings.AcceptKey}";
        if (workers.Value.Registry.ScaleOf(type) is not { } limits) return $"declined: {type} is no type that scales";

        var region = workers.Value.Region;
        var running = (await region.Ask<ScaleReport>(new ReadScale(type), AnswerTimeout, cancellation)).State.Count;
        var count = order.IsAdded ? Math.Max(running, order.Number + 1) : Math.Min(running, order.Number);
        if (count < limits.Least || count > limits.Most)
        {
            return $"declined: this cluster runs {limits.Least} to {limits.Most} workers of type {type}, not {count}";
        }

        var report = await region.Ask<ScaleReport>(new SetScale(type, count, by), AnswerTimeout, cancellation);
        return $"obeyed: {report.State.Count} workers of type {type} take tasks";
    }

    private sealed record Order(GovernanceAction Action, string Title, long ExecutedMs);
}
