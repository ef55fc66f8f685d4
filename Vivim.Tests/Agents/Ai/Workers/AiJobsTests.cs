using Akka.Actor;
using Akka.Actor.Dsl;
using Google.Protobuf;
using Vivim.Actors.Stores;
using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Agents.Ai.Stores;
using Vivim.Agents.Ai.Tables;
using Vivim.Agents.Ai.Workers;
using Vivim.Agents.Forms.V1;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Tests.Actors;
using Vivim.Tests.Actors.Messaging;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Ai.Workers;

/// <summary>
/// The caller's clock stands still unless a test moves it, so until then only a signal can wake the caller.
/// </summary>
[Collection(ActorTests.Collection)]
public sealed class AiJobsTests : IClassFixture<BusCluster>, IDisposable
{
    private const string JobId = "memory-key";

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    private readonly TemporaryFolder folder = new();
    private readonly CountingTime clock = new();
    private readonly TableStore file;
    private readonly AiStores stores;
    private readonly JobSignals callerSignals;
    private readonly JobSignals workerSignals;
    private readonly AiJobs jobs;
    private volatile TaskPhase phase = TaskPhase.Started;

    public AiJobsTests(BusCluster cluster)
    {
        file = AiData.Tables.OpenStore(folder.PathOf("ai.db"));
        stores = new AiStores(file);
        callerSignals = new JobSignals(cluster.Buses[0], clock);
        workerSignals = new JobSignals(cluster.Buses[1], clock);
        var region = cluster.Systems[0].ActorOf(actor => actor.Receive<SubmitTask>((submit, context) =>
            context.Sender.Tell(new TaskAnswer(TaskRefusal.None, "", new() { Id = submit.Id, Job = submit.Job, Phase = phase }))));
        jobs = new AiJobs(stores, callerSignals, () => region, clock);
    }

    public void Dispose()
    {
        callerSignals.Dispose();
        workerSignals.Dispose();
        file.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task A_worker_on_another_node_wakes_every_caller_that_still_waits()
    {
        await AwaitSubscription();
        using var leaving = new CancellationTokenSource();
        Task<V1.Note>[] staying = [Remember(), Remember()];
        var gone = Remember(leaving.Token);
        await AwaitCallers(3);
        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => gone);

        await new MemoryWorker(new(stores, workerSignals, new LiveJobs(() => null!)))
            .Execute(new TaskAttempt(JobId, 1, 1, "change", JobId), default);

        Assert.All(await Task.WhenAll(staying), note => Assert.Equal("note", note.Id));
    }

    [Fact]
    public async Task After_a_lost_signal_the_next_check_finds_the_outcome()
    {
        var answer = Remember();
        await AwaitCallers(1);
        var outcome = new JobOutcome { Answer = new V1.Note { Id = "unsignalled" }.ToByteString() };
        await stores.Run(() => stores.Jobs.Finish(JobId, outcome.ToByteArray()), default);

        clock.Advance(CheckInterval);

        Assert.Equal("unsignalled", (await answer).Id);
    }

    [Fact]
    public async Task The_next_check_refuses_a_task_that_has_come_into_doubt()
    {
        var answer = Remember();
        await AwaitCallers(1);
        phase = TaskPhase.InDoubt;

        clock.Advance(CheckInterval);

        Assert.Equal(ErrorReason.NotAnswered, (await Assert.ThrowsAsync<CallRefusedException>(() => answer)).Reason);
    }

    private Task<V1.Note> Remember(CancellationToken cancellation = default)
    {
        var job = MemoryWorker.JobOf(new NoteJob { Owner = "ann", Remember = new() { Id = "note", Text = "tea" } });
        return jobs.Run(job with { Id = "key" }, V1.Note.Parser, cancellation).WaitAsync(Timeout, CancellationToken.None);
    }

    private Task AwaitCallers(int count) => Eventually.Async(() => Task.FromResult(clock.Timers == count));

    /// <summary>Other nodes learn of a subscription by gossip.</summary>
    private async Task AwaitSubscription()
    {
        using var probe = callerSignals.Listen("probe");
        await Eventually.Async(() =>
        {
            workerSignals.Publish("probe");
            return Task.FromResult(probe.Signalled.IsCompleted);
        });
    }
}
