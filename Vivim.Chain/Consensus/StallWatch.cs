using Akka.Actor;
using Akka.Event;
using Vivim.Actors.Health;
using Vivim.Chain.Ledger;
using Vivim.Protocol.Keys;

namespace Vivim.Chain.Consensus;

/// <summary>
/// Makes the node exit if it commits nothing for too long, and reports its validators' last status. The process supervisor can then restart
/// a hung node, and an operator can read the reason. A restart cannot bring other operators back, so a node that needs them only warns.
/// </summary>
public sealed class StallWatch : ReceiveActor, IWithTimers
{
    private readonly TimeSpan interval;
    private readonly Dictionary<PublicKey, string> reports = [];
    private int quietTicks;

    /// <param name="limit">
    /// The longest time allowed without a commit. It is counted in timer ticks, so that a suspended process gets its time after it resumes.
    /// </param>
    /// <param name="needsOthers">Whether the chain needs votes that must come from other operators.</param>
    /// <param name="extension">Added to the limit, which was chosen for the interval of empty blocks in the genesis.</param>
    /// <param name="isDatabaseAway">
    /// Whether the cluster's database has no primary. The node then serves reads, which it could not do after a restart.
    /// </param>
    public StallWatch(TimeSpan limit, Func<bool> needsOthers, Func<TimeSpan> extension, Func<bool> isDatabaseAway)
    {
        const int ticks = 20;
        interval = limit / ticks;
        Receive<BlockCommitted>(_ => quietTicks = 0);
        Receive<SnapshotProgress>(_ => quietTicks = 0);
        Receive<ValidatorReport>(report => reports[report.Validator] = report.Text);
        Receive<Tick>(_ =>
        {
            quietTicks = isDatabaseAway() ? 0 : quietTicks + 1;
            var allowed = ticks + (int)Math.Ceiling(extension() / interval);
            if (quietTicks != allowed) return;
            var said = reports.Count == 0
                ? "no validator has reported"
                : string.Join("; ", reports.OrderBy(r => r.Key).Select(r => $"{Did.OfKey(r.Key)}: {r.Value}"));
            var stall = $"nothing was committed for {(allowed * interval).TotalSeconds:N0} s ({said}): "
                + "see that more than two thirds of the validators run and reach each other";
            if (needsOthers()) Context.GetLogger().Warning("{0}; `vivim peers list` shows which operators this node reaches", stall);
            else Context.System.EventStream.Publish(new NodeFault($"{stall}, then start the node again"));
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private sealed record Tick : INoSerializationVerificationNeeded;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<BlockCommitted>(Self);
        Context.System.EventStream.Subscribe<SnapshotProgress>(Self);
        Context.System.EventStream.Subscribe<ValidatorReport>(Self);
        Timers.StartPeriodicTimer(nameof(Tick), new Tick(), interval);
    }
}
