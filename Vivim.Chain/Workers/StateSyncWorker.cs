using System.Threading.Channels;
using Akka.Actor;
using Vivim.Chain.StateSync;
using Vivim.Extensions;
using Vivim.Ledger.Execution;
using AgentPermission = Vivim.Protocol.V1.AgentPermission;

namespace Vivim.Chain.Workers;

/// <summary>
/// Fetches, makes and serves its node's snapshots. <see cref="StateSyncActor"/> speaks the protocol while this worker's
/// loop runs, and the loop cuts the snapshots.
/// </summary>
public sealed class StateSyncWorker(IActorRef stateSync, Func<ChainTip> getTip) : ServiceWorker
{
    /// <summary>The name of its type.</summary>
    public const string TypeName = "state-sync";

    /// <summary>Its one job: a report of all that is known, peers that were refused included. Changes nothing.</summary>
    public const string Report = "report";

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);

    public override IReadOnlyList<Job> Jobs { get; } = [new(Report, IsIdempotent: true) { Permission = AgentPermission.Alone }];

    public override IReadOnlyList<Loop> Loops => [new(TypeName, Run)];

    public override async Task Initialize(CancellationToken cancellationToken) => await Read(cancellationToken);

    public override async Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken)
    {
        var status = await Read(cancellationToken);
        return string.Join("; ",
        [
            Got(status), Offers(status), .. Problems(status),
            .. status.Refused.Select(refused => $"refused {refused.Peer}: {refused.Reason}"),
        ]);
    }

    public override async Task<HealthResult> CheckHealth(CancellationToken cancellationToken)
    {
        var status = await Read(cancellationToken);
        if (status.Problem is { } problem) return new HealthResult(HealthStatus.Degraded, problem);
        // The node had no chance to make a snapshot of the heights that it skipped.
        var since = Math.Max(status.Newest?.Height ?? 0, status.Result?.Height ?? 0);
        // One interval passes until the next, the other is for making it.
        var tip = getTip();
        var overdueSlot = tip.NextSlot - Math.Min(tip.NextSlot, (2 * status.EveryHeights) + 1);
        if (status.EveryHeights > 0 && since < tip.System.Marks.GetFirstHeight(overdueSlot))
            return new HealthResult(HealthStatus.Degraded, $"{Offers(status)}, though one is due every {status.EveryHeights} slots");
        return new HealthResult(HealthStatus.Healthy, $"{Offers(status)}; {Got(status)}");
    }

    private static IEnumerable<string> Problems(StateSyncStatus status) => status.Problem is { } problem ? [problem] : [];

    private static string Got(StateSyncStatus status)
    {
        var refused = status.Refused.Count == 0
            ? ""
            : $", {status.Refused.Count} peers refused: {string.Join(", ", status.Refused.Select(r => r.Peer))}";
        return status.Result is { } result
            ? $"came up from height {result.Height} in {result.Took.TotalSeconds:F1} s: "
                + $"{result.Chunks} chunks, {result.Reused} of them from before, {result.Bytes} bytes received{refused}"
            : $"came up by blocks: {status.Ended ?? "not yet"}{refused}";
    }

    private static string Offers(StateSyncStatus status) =>
        status.EveryHeights == 0 ? "offers no snapshots: there are no other nodes, or state-sync.every-heights is 0"
        : status.Newest is not { } newest ? $"offers none yet: the first is made at a multiple of {status.EveryHeights}"
        : $"offers height {newest.Height} ({newest.Chunks} chunks, {newest.Bytes} bytes), "
            + $"{status.Height - Math.Min(status.Height, newest.Height)} heights ago; "
            + $"served {status.ChunksServed} chunks, {status.BytesServed} bytes";

    private async Task Run(LoopStep step)
    {
        // The server hands over one piece of work at a time.
        var work = Channel.CreateUnbounded<Action>();
        stateSync.Tell(new BeginStateSync(work.Writer));
        try
        {
            while (true)
            {
                var next = work.Reader.ReadAsync(step.Cancellation).AsTask();
                await step.Idle(next);
                (await next)();
            }
        }
        catch (ChannelClosedException e) when (e.InnerException is { } fault)
        {
            throw new InvalidOperationException(fault.GetBaseException().Message, fault);
        }
        finally
        {
            stateSync.Tell(new PauseStateSync());
        }
    }

    private Task<StateSyncStatus> Read(CancellationToken cancellationToken) =>
        stateSync.Ask<StateSyncStatus>(new ReadStateSync(), AnswerLimit, cancellationToken);
}
