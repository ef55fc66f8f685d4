using Akka.Actor;
using Akka.Event;
using Vivim.Extensions;

namespace Vivim.Actors.Workers;

/// <content>Runs the worker's calls side by side. Nothing of a call enters the journal.</content>
public sealed partial class WorkerActor
{
    /// <summary>By caller, since each call has its own.</summary>
    private readonly Dictionary<IActorRef, RunningCall> calls = [];

    private ulong endedCalls;
    private long callBytes;
    private TimeSpan pastCallTime;
    private long callingSince;

    /// <summary>For how long at least one call has been running. It counts as load.</summary>
    private TimeSpan CallTime => calls.Count == 0 ? pastCallTime : pastCallTime + settings.Clock.GetElapsedTime(callingSince);

    /// <summary>A restart waits for the running task, which may take minutes, so the calls go on until then.</summary>
    private bool HasRoom => calls.Count < settings.MaxOpenTasks
        && (calls.Count == 0 || callBytes + core.Book.OpenBytes < config.MaxMemoryBytes)
        && (state == WorkerState.Running || (state == WorkerState.Stopping && attempt is not null && !isLeaving));

    private sealed record RunningCall(CancellationTokenSource Cancellation, int Bytes);

    private sealed record CallOver(IActorRef Caller, string Job, CallUpdate Update)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record CallGraceOver : INoSerializationVerificationNeeded;

    private void ReceiveCalls()
    {
        Command<OfferCall>(_ => Sender.Tell(HasRoom ? new CallUpdate(CallStage.Ready) : Decline(CallStage.NotReady)));
        Command<CallWorker>(OnCall);
        Command<CancelCall>(_ => Cancel(Sender));
        Command<Terminated>(caller => Cancel(caller.ActorRef));
        Command<CallOver>(OnCallOver);
        Command<CallGraceOver>(_ => OnCallGraceOver());
    }

    private CallUpdate Decline(CallStage stage) =>
        new(stage, Message: $"{Id} is {(state == WorkerState.Running ? "busy" : $"{state}".ToLowerInvariant())}");

    private void OnCall(CallWorker call)
    {
        if (!HasRoom)
        {
            Sender.Tell(Decline(CallStage.Refused));
            return;
        }

        if (calls.Count == 0) callingSince = settings.Clock.GetTimestamp();
        var caller = Context.Watch(Sender);
        var cancellation = new CancellationTokenSource();
        var serving = worker;
        var timeout = config.Timeout;
        calls[caller] = new RunningCall(cancellation, call.Request.Length);
        callBytes += call.Request.Length;
        Task.Run(() => Serve(serving, call, caller, timeout, cancellation.Token))
            .PipeTo(self, success: update => new CallOver(caller, call.Job, update));
    }

    private async Task<CallUpdate> Serve(
        ServiceWorker serving, CallWorker call, IActorRef caller, TimeSpan timeout, CancellationToken cancellation)
    {
        using var time = new CancellationTokenSource(timeout, settings.Clock);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(time.Token, cancellation);
        try
        {
            var work = new WorkerCall(call.Job, call.Request);
            return new CallUpdate(CallStage.Done, await loops.RunCall(() => serving.Serve(work, Emit, end.Token), end.Token));
        }
        catch (Exception e)
        {
            if (cancellation.IsCancellationRequested) return new CallUpdate(CallStage.Abandoned, Message: "cancelled");
            if (time.IsCancellationRequested)
            {
                return new CallUpdate(CallStage.Failed, Message: $"the call has taken longer than {timeout}");
            }

            log.Error(e, "the call {0} of worker {1} has failed", call.Job, Id);
            return new CallUpdate(CallStage.Failed, Message: $"the log of {settings.Registry.Host} has the cause");
        }

        void Emit(ReadOnlyMemory<byte> output) => caller.Tell(new CallUpdate(CallStage.Output, output), self);
    }

    /// <summary>The job's continuations must not run on the actor's thread.</summary>
    private void Cancel(IActorRef caller) => calls.GetValueOrDefault(caller)?.Cancellation.CancelAsync();

    private void OnCallOver(CallOver over)
    {
        if (!calls.ContainsKey(over.Caller)) return;
        EndCall(over.Caller, over.Update);
        loops.Measure($"{config.WorkerType}-{over.Job}").Count(hasFailed: over.Update.Stage == CallStage.Failed);
        if (state == WorkerState.Stopping && calls.Count == 0) StopIfDrained();
    }

    /// <summary>A stopping worker refuses calls, so one long call must not keep it from starting again.</summary>
    private void OnCallGraceOver()
    {
        if (state != WorkerState.Stopping || calls.Count == 0) return;
        AbandonCalls();
        StopIfDrained();
    }

    private void AbandonCalls()
    {
        foreach (var caller in calls.Keys.ToList())
        {
            Cancel(caller);
            EndCall(caller, new CallUpdate(CallStage.Abandoned, Message: $"{Id} has ended before it answered"));
        }
    }

    private void EndCall(IActorRef caller, CallUpdate update)
    {
        if (calls.Count == 1) pastCallTime = CallTime;
        callBytes -= calls[caller].Bytes;
        calls.Remove(caller);
        endedCalls++;
        Context.Unwatch(caller);
        caller.Tell(update, self);
    }
}
