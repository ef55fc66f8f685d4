using System.Data.Common;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Runtime;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Loop;

/// <summary>
/// The sharded entity of one agent. It runs one cycle at a time, and sleeps in between.
/// All of its state is in the database, so after a restart or a move the next signal continues its work.
/// </summary>
internal sealed class AutonomousAgent : ReceiveActor, IWithTimers, IDisposable
{
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly string name;
    private readonly AgentProfile? profile;
    private readonly AgentRuntime runtime;
    private readonly Reasoner reasoner;
    private readonly CancellationTokenSource lifetime;
    private Task<Incarnation>? claim;
    private bool isObservationDue = true;
    private bool hasWork;
    private bool isBusy;
    private bool isFailing;

    public AutonomousAgent(string name, AgentRuntime runtime, Reasoner reasoner)
    {
        this.name = name;
        this.runtime = runtime;
        this.reasoner = reasoner;
        lifetime = CancellationTokenSource.CreateLinkedTokenSource(runtime.Stopping);
        profile = runtime.Registry.Find(name);

        // The next signal starts a successor with the new definition. A running cycle ends by itself.
        Receive<WakeAgent>(_ => !isBusy && runtime.Registry.Find(name) != profile, _ => Passivate());
        if (profile is null)
        {
            log.Warning("the agent {0} waits, because this node has no valid definition of it", name);
            Receive<WakeAgent>(_ => { });
            return;
        }

        Receive<WakeAgent>(wake =>
        {
            hasWork |= wake.HasWork;
            StartCycleIfDue();
        });
        Receive<SleepEnded>(_ =>
        {
            isObservationDue = true;
            StartCycleIfDue();
        });
        Receive<CycleEnded>(OnCycleEnded);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private AgentProfile Agent => Invariant.Present(profile, "only a defined agent runs cycles");

    public void Dispose() => lifetime.Dispose();

    protected override void PostStop()
    {
        lifetime.Cancel();
        Dispose();
    }

    private void Passivate()
    {
        isBusy = true;
        Context.Parent.Tell(new Passivate(PoisonPill.Instance));
    }

    private void StartCycleIfDue()
    {
        if (isBusy || !(hasWork || isObservationDue)) return;
        if (claim is null or { IsFaulted: true }) claim = runtime.Store.Write(tables => Incarnation.Claim(tables, Agent));
        RunCycle(claim, isObservationDue, lifetime.Token).PipeTo(Self);
        isBusy = true;
        hasWork = false;
        isObservationDue = false;
    }

    /// <summary>Runs off the actor's thread, and touches none of its state.</summary>
    private async Task<CycleEnded> RunCycle(Task<Incarnation> claimed, bool observes, CancellationToken cancellation)
    {
        try
        {
            var incarnation = await claimed.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            var hasMore = await new AgentLoop(runtime, reasoner, incarnation).Run(observes, cancellation);
            return new CycleEnded(observes, hasMore, Failure: null, cancellation);
        }
        catch (Exception e)
        {
            return new CycleEnded(observes, HasMore: false, e, cancellation);
        }
    }

    private void OnCycleEnded(CycleEnded cycle)
    {
        // The node is stopping, or the cycle is that of an instance before a restart.
        if (cycle.Lifetime.IsCancellationRequested) return;
        switch (cycle.Failure)
        {
            case CallRefusedException refusal when refusal.Reason == ErrorReason.AgentsStopped:
                Passivate();
                return;
            case DbException outage when !isFailing:
                log.Warning("the agent {0} rests until its database is back: {1}", name, outage.Message);
                break;
            case not (null or DbException):
                throw new InvalidOperationException($"the agent {name} has failed: {cycle.Failure.Message}", cycle.Failure);
        }

        isBusy = false;
        isFailing = cycle.Failure is not null;
        if (cycle.HasMore) isObservationDue = true;
        else if (cycle.HasObserved) Timers.StartSingleTimer(nameof(SleepEnded), new SleepEnded(), Agent.Sleep);
        StartCycleIfDue();
    }

    private sealed record SleepEnded : INoSerializationVerificationNeeded;

    private sealed record CycleEnded(bool HasObserved, bool HasMore, Exception? Failure, CancellationToken Lifetime)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
