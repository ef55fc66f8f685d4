using System.Reflection;
using Akka.Actor;
using Akka.Actor.Dsl;
using Vivim.Actors.Supervision;
using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using Vivim.Tests.Agents;

namespace Vivim.Tests.Gateway.Workers;

/// <summary>A worker of a real node that an operator has crashed.</summary>
internal sealed record CrashedWorker(CommunityNode Node, string Id, ulong Incarnation)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(30);

    public T Require<T>()
        where T : class => Node.Gateway.Node.Offers.Require<T>();

    /// <summary>Crashes a worker of a type, and returns once the supervision log has the event.</summary>
    public static async Task<CrashedWorker> Crash(CommunityNode node, string type)
    {
        var workers = node.Gateway.Node.Offers.Require<NodeWorkers>();
        var ids = await Eventually.ValueAsync(
            async () => (await workers.Ids(default)).Where(id => workers.Registry.TypeOf(id)?.Name == type).ToList(),
            found => found.Count > 0,
            _ => $"no worker of the type {type}");
        var worker = new CrashedWorker(node, ids[0], Incarnation: 0);
        var before = await worker.AwaitRestart();

        var isSeen = false;
        var system = node.Gateway.Node.ActorSystem();
        var listener = system.ActorOf(actor => actor.Receive<SupervisionRecorded>((recorded, _) =>
            isSeen |= recorded.Event.Entity == worker.Id && recorded.Event.Cause.Type == "CrashedOnPurposeException"));
        system.EventStream.Subscribe(listener, typeof(SupervisionRecorded));
        await node.Client.OperateWorkers(node.Gateway.OperatorKey).CrashAsync(worker.Id);
        await Eventually.Async(() => Task.FromResult(isSeen));
        system.Stop(listener);
        return worker with { Incarnation = before.Incarnation };
    }

    public Task<WorkerReport> AwaitRestart() => Eventually.ValueAsync(
        Read, report => report.State == WorkerState.Running && report.Incarnation > Incarnation, report => $"{report}");

    /// <summary>The crash is recorded before the worker's loops have ended.</summary>
    public Task AwaitFailed() => Eventually.ValueAsync(
        Read, report => report is { State: WorkerState.Failed, Health.Status: HealthStatus.Degraded }, report => $"{report}");

    /// <summary>Asserts that a job gets done, but not before the worker is back.</summary>
    public async Task AssertDoneOnlyAfterRestart(Func<Task<bool>> isDone)
    {
        await AwaitFailed();

        // Each of these jobs takes under two seconds.
        await Task.Delay(TimeSpan.FromSeconds(3));
        Assert.False(await isDone(), $"the job was done while {Id} was down");
        Assert.Equal(WorkerState.Failed, (await Read()).State);

        // Fires the worker's own restart timer early. An operator's restart would take another path.
        var timer = Activator.CreateInstance(typeof(WorkerActor).GetNestedType("RetryDue", BindingFlags.NonPublic)!);
        Node.Gateway.Node.ActorSystem().ActorSelection($"/system/sharding/workers/*/{Id}").Tell(timer);
        await Eventually.Async(isDone, $"the job of {Id}");
    }

    /// <inheritdoc cref="AssertDoneOnlyAfterRestart(Func{Task{bool}})"/>
    public Task AssertDoneOnlyAfterRestart(Func<bool> isDone) => AssertDoneOnlyAfterRestart(() => Task.FromResult(isDone()));

    /// <summary>Runs a task, and returns its outcome.</summary>
    public async Task<string> Run(string job)
    {
        var submit = new SubmitTask(Id, $"{Guid.NewGuid():n}", job, "", DueAtMs: 0);
        var answer = await Eventually.ValueAsync(
            () => Require<NodeWorkers>().Region.Ask<TaskAnswer>(submit, AnswerTimeout),
            now => now.Task?.Phase == TaskPhase.Done,
            now => $"{now}");
        return answer.Task!.Outcome;
    }

    private Task<WorkerReport> Read() => Require<NodeWorkers>().Region.Ask<WorkerReport>(new ReadWorker(Id), AnswerTimeout);
}
