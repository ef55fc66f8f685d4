using System.Collections.Concurrent;
using Akka.Actor;
using Vivim.Actors.Workers;
using Vivim.Extensions;

namespace Vivim.Tests.Actors.Workers;

/// <summary>What the jobs of scripted workers do, and what they have done.</summary>
internal sealed class Effects
{
    /// <summary>Every call of a job, by its key.</summary>
    public ConcurrentQueue<TaskAttempt> Attempts { get; } = new();

    /// <summary>What a job does; the effect counts as taken place when it is called.</summary>
    public Func<TaskAttempt, CancellationToken, Task<string>> Job { get; set; } = static (_, _) => Task.FromResult("ok");

    /// <summary>What a call does between echoing its request as output, and as its answer.</summary>
    public Func<CancellationToken, Task> Call { get; set; } = static _ => Task.CompletedTask;

    public Func<Task> Launching { get; set; } = static () => Task.CompletedTask;

    /// <summary>Cancels the launch under way.</summary>
    public CancellationToken Launch { get; set; }

    public Func<Task> Renewing { get; set; } = static () => Task.CompletedTask;

    /// <summary>Who wanted what lives beside the worker to begin anew, each time.</summary>
    public ConcurrentQueue<string> Renewals { get; } = new();

    public Func<HealthResult> Health { get; set; } = static () => new HealthResult(HealthStatus.Healthy, "fine");

    /// <summary>The step of the loop, or null for one that idles.</summary>
    public Func<LoopStep, Task>? Step { get; set; }

    public List<Schedule> Schedules { get; } = [];

    public int Stops;

    /// <summary>The instance of the last life.</summary>
    public ScriptedWorker? Last { get; set; }

    public int CountOf(string key) => Attempts.Count(attempt => attempt.Key == key);
}

/// <summary>A worker that does as the test says: <c>store</c> can be done again, <c>charge</c> cannot.</summary>
internal sealed class ScriptedWorker(Effects effects) : ServiceWorker
{
    private readonly TaskCompletionSource broken = new();

    public override IReadOnlyList<Loop> Loops => [new("script", step => effects.Step?.Invoke(step) ?? step.Idle(broken.Task))];

    public override IReadOnlyList<Schedule> Schedules => effects.Schedules;

    public override IReadOnlyList<Job> Jobs { get; } = [new("store", IsIdempotent: true), new("charge", IsIdempotent: false)];

    public override Task Initialize(CancellationToken cancellationToken)
    {
        effects.Launch = cancellationToken;
        return effects.Launching();
    }

    public override Task Renew(string by, CancellationToken cancellationToken)
    {
        effects.Renewals.Enqueue(by);
        return effects.Renewing();
    }

    public override Task Start(CancellationToken cancellationToken)
    {
        effects.Last = this;
        return Task.CompletedTask;
    }

    public override Task Stop(CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref effects.Stops);
        return Task.CompletedTask;
    }

    public override Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken)
    {
        effects.Attempts.Enqueue(attempt);
        return effects.Job(attempt, cancellationToken);
    }

    internal override async Task<ReadOnlyMemory<byte>> Serve(
        WorkerCall request, Action<ReadOnlyMemory<byte>> emit, CancellationToken cancellationToken)
    {
        emit(request.Request);
        await effects.Call(cancellationToken);
        return request.Request;
    }

    public override Task<HealthResult> CheckHealth(CancellationToken cancellationToken) => Task.FromResult(effects.Health());

    public void BreakNow(string why) => broken.SetException(new InvalidOperationException(why));
}

/// <summary>Stop the worker as a crash would: whatever it is at.</summary>
internal sealed record KillWorker(string Worker) : INoSerializationVerificationNeeded;

/// <summary>
/// A fake shard region with one worker per id. A message starts a missing worker. Messages to a stopping worker are lost.
/// </summary>
internal sealed class WorkerRegion : ReceiveActor
{
    public WorkerRegion(Func<string, Props> props)
    {
        Receive<KillWorker>(crash =>
        {
            if (Context.Child(crash.Worker) is { } child && !child.IsNobody()) Context.Stop(child);
        });
        Receive<IWorkerMessage>(message =>
        {
            var worker = Context.Child(message.Worker);
            if (worker.IsNobody()) worker = Context.ActorOf(props(message.Worker), message.Worker);
            worker.Forward(message);
        });
    }
}
