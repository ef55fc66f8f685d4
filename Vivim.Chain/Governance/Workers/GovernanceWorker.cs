using Vivim.Chain.Queries;
using Vivim.Extensions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Governance.Workers;

/// <summary>
/// Closes and executes proposals when they are due, signals upgrades, and obeys orders. A cluster has one. The chain
/// takes each step of a proposal once, however many workers ask for it, so this worker only has to ask at least once.
/// </summary>
internal sealed class GovernanceWorker(
    IChain chain, ValidatorSender sender, ClusterRules rules, OrderRunner orders, TimeProvider clock)
    : ServiceWorker
{
    public const string TypeName = "governance";

    /// <summary>A step that came too early for the block's time or height must not use up the validator's quota.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LongestSleep = TimeSpan.FromMinutes(1);

    private readonly HashSet<ulong> submittedOrders = [];
    private long? sentAt;
    private volatile string status = "has not read the chain yet";

    public override IReadOnlyList<Job> Jobs { get; } = [OrderRunner.Job];

    public override Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken) =>
        orders.Run(ulong.Parse(attempt.Argument), cancellationToken);

    public override IReadOnlyList<Loop> Loops => [new(TypeName, RunRound)];

    public override Task<HealthResult> CheckHealth(CancellationToken cancellationToken) =>
        Task.FromResult(new HealthResult(HealthStatus.Healthy, status));

    private async Task RunRound(LoopStep step)
    {
        var cancellation = step.Cancellation;
        var answer = await chain.State.Read(
            TypeName, (state, tip) => (AgendaCore.Read(state, tip, sender.Keys), sender.ReadBasis(state, tip)), cancellation);
        var (agenda, basis) = answer.Value;
        step.ReportBacklog(agenda.Steps.Count);
        await SendStep(agenda, basis, cancellation);
        await SubmitOrders(agenda, cancellation);
        status = await Signal(agenda, basis, cancellation) ?? Describe(agenda);
        await step.Idle(chain.State.WaitAbove(answer.Height, GetSleep(agenda), cancellation));
    }

    private async Task SubmitOrders(Agenda agenda, CancellationToken cancellation)
    {
        submittedOrders.IntersectWith(agenda.Orders);
        foreach (var id in agenda.Orders.Except(submittedOrders).ToList())
        {
            await orders.Submit(id, cancellation);
            submittedOrders.Add(id);
        }
    }

    private async Task SendStep(Agenda agenda, SendingBasis basis, CancellationToken cancellation)
    {
        if (agenda is not { Executor: { } executor, Steps: [var step, ..] }) return;
        if (GetWait(agenda, step) > TimeSpan.Zero) return;
        var action = new V1.TransactionBody { ExecuteProposal = new() { ProposalId = step.ProposalId } };
        if (await sender.TrySend(executor, action, basis, cancellation)) sentAt = clock.GetTimestamp();
    }

    /// <returns>Why no signal can be sent yet, or null.</returns>
    private async Task<string?> Signal(Agenda agenda, SendingBasis basis, CancellationToken cancellation)
    {
        if (agenda.Tip.System.Upgrade is not { } plan || agenda.Unsignalled.Count == 0) return null;
        if (agenda.Tip.NewestRules < plan.Version)
        {
            return $"cannot signal rules-version {plan.Version}, which this node lacks";
        }

        if (await rules.ListLacking(plan.Version, cancellation) is { Count: > 0 } lacking)
        {
            return $"signals rules-version {plan.Version} once these nodes have it: {string.Join(", ", lacking)}";
        }

        var action = new V1.TransactionBody { SignalUpgrade = new() { Version = plan.Version } };
        await Task.WhenAll(agenda.Unsignalled.Select(key => sender.TrySend(key, action, basis, cancellation)));
        return null;
    }

    /// <summary>A block is never older than its parent, so a step is also due if the chain's time has passed it.</summary>
    private TimeSpan GetWait(Agenda agenda, ProposalStep step)
    {
        var nowMs = Math.Max(clock.GetUtcNow().ToUnixTimeMilliseconds(), agenda.Tip.TimeMs);
        var untilDue = TimeSpan.FromMilliseconds(
            Math.Clamp(step.SendAtMs - nowMs, 0, (long)LongestSleep.TotalMilliseconds));
        var pause = sentAt is { } sent ? RetryPause - clock.GetElapsedTime(sent) : TimeSpan.Zero;
        return untilDue > pause ? untilDue : pause;
    }

    private TimeSpan GetSleep(Agenda agenda)
    {
        if (agenda is not { Executor: not null, Steps: [var step, ..] }) return LongestSleep;
        var wait = GetWait(agenda, step);
        return wait > TimeSpan.Zero ? wait : RetryPause;
    }

    private static string Describe(Agenda agenda) => agenda switch
    {
        { Tip.System.Governance: null } => "the chain has no tokens, and so no proposals",
        { Executor: null } => $"{agenda.Steps.Count} open proposals, which operators with validators execute",
        _ => $"{agenda.Steps.Count} open proposals",
    };
}
