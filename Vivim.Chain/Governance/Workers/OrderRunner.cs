using Akka.Actor;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.State;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Governance.Workers;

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
            GovernanceAction.OrderWorker worker => await Obey(worker, by, cancellation),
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

    private async Task<string> Obey(GovernanceAction.OrderWorker order, string by, CancellationToken cancellation)
    {
        var type = order.Type;
        if (order.Operator is { } named && named != ownOperator) return $"declined: it is for the operator {named}";
        if (!settings.AcceptedWorkers.Contains(type)) return $"declined: {type} is not in {GovernanceSettings.AcceptKey}";
        return workers.Value.Registry.Order.FirstOrDefault(known => known.Name == type) switch
        {
            null => $"declined: this cluster has no type {type}",
            { Scale: { } limits } => await Scale(order, limits, by, cancellation),
            { IsOptional: false } when !order.IsAdded => $"declined: a node needs {type}, so only its limits may change",
            _ when order.Number > 0 => $"declined: {type} does not scale, and {type}-0 stands for all its workers",
            _ => await Switch(order, by, cancellation),
        };
    }

    /// <summary>Runs a type with the order's limits, or stops it, on every node that is up.</summary>
    private async Task<string> Switch(GovernanceAction.OrderWorker order, string by, CancellationToken cancellation)
    {
        var all = await workers.Value.Ids(cancellation);
        var ids = all.Where(id => workers.Value.Registry.TypeOf(id)?.Name == order.Type).ToList();
        var ordered = new WorkerOrdered(IsRemoved: !order.IsAdded, order.Settings, by);
        await Task.WhenAll(ids.Select(id => Send(id, ordered, cancellation)));
        return $"obeyed: {(order.IsAdded ? "added" : "removed")} {string.Join(", ", ids)}";
    }

    private async Task<string> Scale(
        GovernanceAction.OrderWorker order, ScaleLimits limits, string by, CancellationToken cancellation)
    {
        var type = order.Type;
        var region = workers.Value.Region;
        var running = (await region.Ask<ScaleReport>(new ReadScale(type), AnswerTimeout, cancellation)).State.Count;
        var count = order.IsAdded ? Math.Max(running, order.Number + 1) : Math.Min(running, order.Number);
        if (count < limits.Least || count > limits.Most)
        {
            return $"declined: this cluster runs {limits.Least} to {limits.Most} workers of type {type}, not {count}";
        }

        // A worker that drains returns to the operator's values, in case the load brings it back.
        await Task.WhenAll(Enumerable.Range(0, Math.Max(count, running)).Select(number => Send(
            $"{new WorkerId(type, number)}",
            new WorkerOrdered(IsRemoved: false, number < count ? order.Settings : [], by),
            cancellation)));
        var report = await region.Ask<ScaleReport>(new SetScale(type, count, by), AnswerTimeout, cancellation);
        return $"obeyed: {report.State.Count} workers of type {type} take tasks";
    }

    private Task<WorkerReport> Send(string id, WorkerOrdered order, CancellationToken cancellation) =>
        workers.Value.Region.Ask<WorkerReport>(new OrderWorker(id, order), AnswerTimeout, cancellation);

    private sealed record Order(GovernanceAction Action, string Title, long ExecutedMs);
}
