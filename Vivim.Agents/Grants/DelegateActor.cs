using System.Data.Common;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using Vivim.Agents.Decisions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Loop;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Grants;

/// <summary>
/// The sharded entity that carries out one grant's decisions, one at a time. It exists only while there is work.
/// All of its state is in the database, and the coordinator wakes it for as long as a decision is due.
/// </summary>
internal sealed class DelegateActor : ReceiveActor
{
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30);

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly string id;
    private readonly GrantRuntime runtime;
    private bool isBusy;
    private bool hasWork;

    public DelegateActor(string id, GrantRuntime runtime)
    {
        this.id = id;
        this.runtime = runtime;
        Context.SetReceiveTimeout(IdleTimeout);
        Receive<WakeAgent>(_ =>
        {
            hasWork = true;
            StartRunIfDue();
        });
        Receive<RunEnded>(OnRunEnded);
        Receive<ReceiveTimeout>(_ =>
        {
            if (!isBusy) Context.Parent.Tell(new Passivate(PoisonPill.Instance));
        });
    }

    private void StartRunIfDue()
    {
        if (isBusy || !hasWork) return;
        isBusy = true;
        hasWork = false;
        Task.Run(RunDue).PipeTo(Self, success: () => new RunEnded(null), failure: e => new RunEnded(e));
    }

    /// <summary>Runs off the actor's thread, and touches none of its state.</summary>
    private async Task RunDue()
    {
        var store = runtime.Agents.Store;
        var stopping = runtime.Agents.Stopping;
        if (await store.Read(tables => tables.Decisions.ListRunnable(id).Count == 0, stopping)) return;
        var record = await store.Read(tables => tables.Grants.Find(id), stopping);
        if (record?.Grant.State != GrantState.Active)
        {
            await store.Write(tables => tables.Grants.CloseIfEnded(id));
            return;
        }

        var agent = new DelegateProfile(runtime, record).Create();
        var incarnation = await store.Write(tables => Incarnation.Claim(tables, agent));
        var finished = await new DecisionRunner(runtime.Agents, incarnation).RunDue(stopping);

        // A revocation leaves a running call open.
        if (finished.Exists(decision => decision.IsOpen())) await store.Write(tables => tables.Grants.CloseIfEnded(id));
        finished.ForEach(decision => runtime.Outcomes.Publish(decision.Digest));
    }

    private void OnRunEnded(RunEnded run)
    {
        if (runtime.Agents.Stopping.IsCancellationRequested) return;
        switch (run.Failure)
        {
            case null:
            case CallRefusedException refusal when refusal.Reason == ErrorReason.AgentsStopped:
                break;
            case DbException outage:
                log.Warning("the delegate {0} rests until its database is back: {1}", id, outage.Message);
                break;
            default:
                throw new InvalidOperationException($"the delegate {id} has failed: {run.Failure.Message}", run.Failure);
        }

        isBusy = false;
        StartRunIfDue();
    }

    private sealed record RunEnded(Exception? Failure) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
