using Akka.Actor;
using Akka.Event;
using Vivim.Actors.Sharding;
using Vivim.Actors.Tasks;

namespace Vivim.Actors.Workers;

/// <summary>
/// Manages all workers of a scalable type, and is addressed by the type's name.
/// It assigns each task to a worker, measures the load, and adjusts the number of workers.
/// A retiring worker gets no new tasks and finishes its open tasks before stopping, so no task is lost or moved.
/// A resubmitted task is found wherever it was placed, provided that messages between this actor and its workers arrive in order.
/// The only exception is a submission still in flight from a node that has just died.
/// </summary>
public sealed class WorkerScale : JournaledActor, IWithTimers
{
    /// <summary>After this many journal entries, all but the last are deleted.</summary>
    private const int KeepEntries = 64;

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly Dictionary<string, Sample> samples = new(StringComparer.Ordinal);
    private readonly IActorRef self = Context.Self;
    private readonly WorkerSettings settings;
    private readonly ScaleLimits limits;
    private readonly ScaleCore core;
    private readonly string type;
    private double load;
    private bool isSampling;
    private int lastCalled;

    /// <exception cref="ArgumentException">The type is not scalable.</exception>
    public WorkerScale(string type, WorkerSettings settings)
        : base($"scale-{type}", WorkerActor.JournalGroup)
    {
        this.type = type;
        this.settings = settings;
        limits = settings.Registry.ScaleOf(type) ?? throw new ArgumentException($"{type} is not scalable", nameof(type));
        core = new ScaleCore(limits);
        Recover<ScaleRecorded>(core.Apply);
        Command<WakeWorker>(_ => { });
        Command<SubmitTask>(OnSubmit);
        Command<OfferCall>(OnOffer);
        Command<Placed>(OnPlaced);
        Command<SampleDue>(_ => TakeSample());
        Command<Sampled>(OnSampled);
        Command<WorkerRetired>(OnRetired);
        Command<ReadScale>(_ => Sender.Tell(Report()));
        Command<SetScale>(OnSet);
        Command<LeaveWorker>(_ => Context.Stop(Self));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private long Now => settings.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>A worker's total busy time at the last sample.</summary>
    private readonly record struct Sample(ulong Incarnation, TimeSpan Busy, long AtMs);

    private sealed record SampleDue : INoSerializationVerificationNeeded;

    /// <param name="Reports">The reports of the workers that answered.</param>
    private sealed record Sampled(IReadOnlyList<WorkerReport> Reports) : INoSerializationVerificationNeeded;

    /// <param name="Count">The worker count used to choose the partition and to search earlier partitions.</param>
    /// <param name="Known">The answer of a worker that already knows the task.</param>
    /// <param name="Silent">The worker that did not answer, or null if all answered.</param>
    private sealed record Placed(SubmitTask Submit, IActorRef ReplyTo, int Count, TaskAnswer? Known, string? Silent)
        : INoSerializationVerificationNeeded;

    protected override void PreStart()
    {
        base.PreStart();
        Timers.StartPeriodicTimer(nameof(SampleDue), new SampleDue(), settings.ScaleInterval);
    }

    private string IdOf(int partition) => new WorkerId(type, partition).ToString();

    private ScaleReport Report(string refusal = "") => new(core.State, limits.Least, limits.Most, load, refusal);

    /// <summary>A call has no id to be found by, so the workers simply take turns.</summary>
    private void OnOffer(OfferCall offer)
    {
        lastCalled = (lastCalled + 1) % core.State.Count;
        settings.Region().Forward(offer with { Worker = IdOf(lastCalled) });
    }

    private void OnSubmit(SubmitTask submit)
    {
        var (count, region, replyTo) = (core.State.Count, settings.Region(), Sender);
        var place = TaskPlacement.Of(submit.Id, count);
        var others = TaskPlacement.Ever(submit.Id, core.State.MostEver).Where(partition => partition != place).Select(IdOf).ToList();
        if (others.Count == 0) region.Tell(submit with { Worker = IdOf(place) }, replyTo);
        else Find(others, submit, replyTo, count, region).PipeTo(self);
    }

    private async Task<Placed> Find(IReadOnlyList<string> workers, SubmitTask submit, IActorRef replyTo, int count, IActorRef region)
    {
        foreach (var worker in workers)
        {
            try
            {
                var found = await region.Ask<TaskAnswer>(new FindTask(worker, submit.Id), settings.AnswerLimit);
                if (found.Task is not null) return new Placed(submit, replyTo, count, found, null);
            }
            catch (AskTimeoutException)
            {
                return new Placed(submit, replyTo, count, null, worker);
            }
        }

        return new Placed(submit, replyTo, count, null, null);
    }

    private void OnPlaced(Placed placed)
    {
        var submit = placed.Submit;
        if (placed.Silent is { } silent)
            placed.ReplyTo.Tell(
                new TaskAnswer(TaskRefusal.WorkerAway, $"{silent}, which may have task {submit.Id}, does not answer: try again", null));
        else if (placed.Known is { Task: { } known } answer)
            placed.ReplyTo.Tell(known.Job == submit.Job && known.Argument == submit.Argument
                ? answer
                : new TaskAnswer(TaskRefusal.IdTaken, $"{type} has another task {submit.Id}", null));
        else if (placed.Count != core.State.Count)
            self.Tell(submit, placed.ReplyTo);
        else
            settings.Region().Tell(submit with { Worker = IdOf(TaskPlacement.Of(submit.Id, placed.Count)) }, placed.ReplyTo);
    }

    private void OnSet(SetScale set)
    {
        log.Info("{0} wants {1} workers of type {2}", set.By, set.Count == 0 ? "as the load asks" : $"{set.Count}", type);
        var replyTo = Sender;
        var changed = set.IsSuggestion ? core.Suggest(set.Count, set.By, Now) : core.Set(set.Count, set.By, Now);
        if (changed is not null) Record(changed, () => replyTo.Tell(Report()));
        else if (set.IsSuggestion && core.State.IsFixed) replyTo.Tell(Report($"an operator or a proposal has fixed the number of {type}"));
        else replyTo.Tell(Report($"{set.Count} workers are not possible: {limits.Least} to {limits.Most}, or 0 to leave it to the load"));
    }

    private void TakeSample()
    {
        if (isSampling) return;
        isSampling = true;
        // The request also wakes any worker that a failure has stopped.
        var workers = Enumerable.Range(0, core.State.Count).Select(IdOf).ToList();
        foreach (var partition in core.State.Draining) settings.Region().Tell(new RetireWorker(IdOf(partition)), self);
        Ask(workers, settings.Region()).PipeTo(self);
    }

    private async Task<Sampled> Ask(IReadOnlyList<string> workers, IActorRef region)
    {
        var reports = await Task.WhenAll(workers.Select(async worker =>
        {
            try
            {
                return await region.Ask<WorkerReport>(new ReadWorker(worker), settings.AnswerLimit);
            }
            catch (AskTimeoutException)
            {
                return null;
            }
        }));
        return new Sampled([.. reports.OfType<WorkerReport>()]);
    }

    private void OnSampled(Sampled sampled)
    {
        isSampling = false;
        var loads = sampled.Reports.Where(report => report.State == WorkerState.Running).Select(LoadOf).OfType<double>().ToList();
        foreach (var gone in samples.Keys.Except(sampled.Reports.Select(report => report.Config.WorkerId)).ToList()) samples.Remove(gone);
        // A mean that omits unresponsive or stopped workers would be a guess.
        if (loads.Count < core.State.Count) return;
        load = loads.Average();
        if (core.Judge(load, Now) is { } changed) Record(changed, () => { });
    }

    /// <summary>
    /// The fraction of time since the last sample that the worker was busy or throttled. Null if this incarnation has no earlier sample.
    /// </summary>
    private double? LoadOf(WorkerReport report)
    {
        var (id, busy, now) = (report.Config.WorkerId, report.Metrics.Processing + report.Metrics.Throttled, Now);
        var known = samples.TryGetValue(id, out var before) && before.Incarnation == report.Incarnation && before.AtMs < now;
        samples[id] = new Sample(report.Incarnation, busy, now);
        return known ? Math.Clamp((busy - before.Busy).TotalMilliseconds / (now - before.AtMs), 0, 1) : null;
    }

    private void OnRetired(WorkerRetired retired)
    {
        if (WorkerId.Parse(retired.Worker, type).Number is { } partition && core.Retire(partition, Now) is { } changed)
            Record(changed, () => { });
    }

    private void Record(ScaleRecorded changed, Action then)
    {
        var before = core.State.Count;
        Persist(changed, recorded =>
        {
            core.Apply(recorded);
            if (recorded.Count != before)
                log.Info("{0} workers of type {1} accept tasks, before {2}: {3}", recorded.Count, type, before, recorded.Cause);
            for (var partition = before; partition < recorded.Count; partition++) settings.Region().Tell(new WakeWorker(IdOf(partition)));
            if (LastSequenceNr % KeepEntries == 0) DeleteMessages(LastSequenceNr - 1);
            then();
        });
    }
}
