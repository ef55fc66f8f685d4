using Vivim.Actors.Tasks;
using Vivim.Extensions;

namespace Vivim.Tests.Actors.Tasks;

/// <summary>The protocol of durable tasks, without an actor: a journal is a list, a crash forgets all but that.</summary>
public sealed class TaskCoreTests
{
    private const long Minute = 60_000;

    private static readonly TaskLimits Limits =
        new(5, 1 << 20, TimeSpan.FromSeconds(10), new RetryPolicy(3, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30), 0));

    private static readonly Job[] Kinds = [new("store", IsIdempotent: true), new("charge", IsIdempotent: false)];

    [Fact]
    public void A_task_is_intended_started_and_done_and_taken_once()
    {
        var worker = new JournaledCore();
        worker.Begin("node-1", 0);
        Assert.Equal(TaskRefusal.None, worker.Submit("t", "charge", 0).Refusal);
        Assert.Empty(worker.Core.Submit("t", "charge", "", 0, 1).Events);
        Assert.Equal(TaskRefusal.IdTaken, worker.Core.Submit("t", "store", "", 0, 1).Refusal);
        var started = worker.Next(5)!;
        Assert.Equal(new TaskLease("node-1", 1, 10_005), started.Lease);
        Assert.Null(worker.Next(6));
        worker.Finish(started, AttemptEnd.Succeeded, 7);
        Assert.Equal((TaskPhase.Done, 7L, 1), (worker.Task("t").Phase, worker.Task("t").EndedAtMs, worker.Task("t").Attempts));
        Assert.Empty(worker.Core.Submit("t", "charge", "", 0, 8).Events);
        Assert.Equal("w/t", worker.Core.KeyOf(worker.Task("t")));
    }

    [Fact]
    public void What_has_failed_without_effect_is_tried_again_after_a_pause_and_given_up_in_the_end()
    {
        var worker = new JournaledCore();
        worker.Begin("node-1", 0);
        worker.Submit("t", "charge", 0);
        foreach (var (at, due) in new[] { (0L, 1_000L), (1_000L, 3_000L) })
        {
            worker.Finish(worker.Next(at)!, AttemptEnd.NothingDone, at);
            Assert.Equal((TaskPhase.Intended, due), (worker.Task("t").Phase, worker.Core.WakeAt()));
            Assert.Null(worker.Next(due - 1));
        }

        worker.Finish(worker.Next(3_000)!, AttemptEnd.NothingDone, 3_000);
        Assert.Equal((TaskPhase.Failed, 3), (worker.Task("t").Phase, worker.Task("t").Attempts));
        Assert.Equal(1UL, worker.Core.Book.Failed);
        worker.Keep(worker.Core.Resolve("t", TaskDecision.Again, "op", 4_000).Events);
        worker.Finish(worker.Next(4_000)!, AttemptEnd.Succeeded, 4_000);
        Assert.Equal(TaskPhase.Done, worker.Task("t").Phase);
    }

    [Theory]
    [InlineData(TaskDecision.Done, TaskPhase.Done)]
    [InlineData(TaskDecision.Again, TaskPhase.Intended)]
    public void What_may_have_had_its_effect_waits_for_a_decision_unless_it_can_be_done_again(TaskDecision decision, TaskPhase then)
    {
        var worker = new JournaledCore();
        worker.Begin("node-1", 0);
        worker.Submit("a", "store", 0);
        worker.Finish(worker.Next(0)!, AttemptEnd.Unknown, 0);
        Assert.Equal(TaskPhase.Intended, worker.Task("a").Phase);
        worker.Submit("b", "charge", 0);
        worker.Finish(worker.Next(0)!, AttemptEnd.Unknown, 0);
        Assert.Equal(TaskPhase.InDoubt, worker.Task("b").Phase);
        for (long now = 0; now < 100 * Minute; now += Minute) Assert.NotEqual("b", worker.Next(now)?.Id);
        Assert.Equal(TaskRefusal.NotInDoubt, worker.Core.Resolve("a", decision, "op", 1).Refusal);
        Assert.Equal(TaskRefusal.UnknownTask, worker.Core.Resolve("x", decision, "op", 1).Refusal);
        worker.Keep(worker.Core.Resolve("b", decision, "op", 1).Events);
        Assert.Equal(then, worker.Task("b").Phase);
    }

    [Fact]
    public void The_next_life_takes_over_what_can_be_done_again_at_once_on_the_same_node_and_after_the_lease_on_another()
    {
        var worker = new JournaledCore();
        worker.Begin("node-1", 0);
        worker.Submit("t", "store", 0);
        var first = worker.Next(0)!;

        var same = worker.Crash();
        same.Begin("node-1", 1);
        var second = same.Next(1)!;
        Assert.Equal((2, 2UL), (second.Attempts, second.Lease!.Incarnation));
        // The first life's answer comes late: it changes nothing.
        Assert.Null(same.Core.Finish("t", first.Lease!.Incarnation, AttemptEnd.Succeeded, "", 2, 0));

        var other = same.Crash();
        other.Begin("node-2", 2);
        Assert.Null(other.Next(10_000));
        Assert.Equal(10_001, other.Core.WakeAt());
        Assert.Equal(3, other.Next(10_001)!.Attempts);

        // Whoever brings its worker down each time is given up as well.
        var last = other.Crash();
        last.Begin("node-2", 10_002);
        Assert.Equal(TaskPhase.Failed, last.Next(10_003)!.Phase);
        Assert.Equal(3UL, last.Core.Book.Crashes);
    }

    [Fact]
    public void The_queue_is_bounded_in_number_and_bytes_and_says_so()
    {
        var worker = new JournaledCore();
        worker.Begin("node-1", 0);
        for (var i = 0; i < 5; i++) Assert.Equal(TaskRefusal.None, worker.Submit($"t{i}", "store", 0).Refusal);
        var full = worker.Submit("t5", "store", 0);
        Assert.Equal(TaskRefusal.QueueFull, full.Refusal);
        Assert.Contains("5 open tasks", full.Message, StringComparison.Ordinal);
        worker.Finish(worker.Next(0)!, AttemptEnd.Succeeded, 0);
        Assert.Equal(TaskRefusal.None, worker.Submit("t5", "store", 0).Refusal);

        var small = new JournaledCore(Limits with { MaxBytes = 20_000 });
        small.Begin("node-1", 0);
        small.Keep(small.Core.Submit("a", "store", new string('x', 10_000), 0, 0).Events);
        Assert.Equal(TaskRefusal.QueueFull, small.Core.Submit("b", "store", new string('x', 10_000), 0, 0).Refusal);
        Assert.Equal(TaskRefusal.Malformed, small.Core.Submit("c", "store", new string('x', WorkerTask.MaxArgument + 1), 0, 0).Refusal);
        Assert.Equal(TaskRefusal.Malformed, small.Core.Submit("", "store", "", 0, 0).Refusal);
        Assert.Equal(TaskRefusal.UnknownJob, small.Core.Submit("d", "nothing", "", 0, 0).Refusal);
    }

    [Fact]
    public void What_is_over_is_kept_up_to_a_number()
    {
        var worker = new JournaledCore();
        worker.Begin("node-1", 0);
        for (var i = 0; i < TaskBook.History + 50; i++)
        {
            worker.Submit($"t{i}", "store", i);
            worker.Finish(worker.Next(i)!, AttemptEnd.Succeeded, i);
        }

        Assert.Equal(TaskBook.History, worker.Core.Book.Over.Count);
        Assert.Equal((ulong)TaskBook.History + 50, worker.Core.Book.Done);
        // As journals of earlier versions have it.
        worker.Keep([new TasksForgotten(100)]);
        Assert.Equal(TaskBook.History - 50, worker.Core.Book.Over.Count);
    }

    [Fact]
    public void A_clock_that_was_ahead_and_is_set_right_holds_up_no_run_no_task_and_no_lease()
    {
        const long day = 24 * 60 * Minute;
        var schedule = new Schedule("tidy", "store", "", new IntervalTimes(10 * Minute), MissedRuns.RunOnce);
        var worker = new JournaledCore();
        worker.Begin("node-1", 0, schedule);
        worker.Due(day);
        worker.Finish(worker.Next(day)!, AttemptEnd.Succeeded, day);
        worker.Keep(worker.Core.Submit("submitted", "store", "", day, day).Events);
        worker.Keep(worker.Core.Submit("later", "store", "", 2 * day, day).Events);

        // Set right, to a quarter past.
        var now = 15 * Minute;
        worker.Due(now);
        var failed = worker.Next(now)!;
        Assert.Equal("submitted", failed.Id);
        worker.Finish(failed, AttemptEnd.NothingDone, day);
        Assert.Equal("submitted", worker.Next(now)!.Id);
        worker.Due(now + 10 * Minute);
        Assert.Contains(worker.Core.Book.Open, task => task.Id == $"tidy@{25 * Minute}");

        var other = worker.Crash();
        other.Begin("node-2", day, schedule);
        var taken = other.Next(day)!;
        var next = other.Crash();
        next.Begin("node-1", now, schedule);
        Assert.Equal(taken.Id, next.Next(now)!.Id);
        Assert.DoesNotContain(next.Core.Book.Open, task => task.Id == "later" && task.Phase != TaskPhase.Intended);
    }

    [Fact]
    public void A_run_that_a_clock_had_too_early_is_not_done_again()
    {
        var schedule = new Schedule("nightly", "charge", "", new CronTimes("0 4 * * *"), MissedRuns.RunOnce);
        var (three, four) = (3 * 60 * Minute, 4 * 60 * Minute);
        var worker = new JournaledCore();
        worker.Begin("node-1", 0, schedule);
        worker.Due(four);
        worker.Finish(worker.Next(four)!, AttemptEnd.Succeeded, four);

        worker.Due(three);
        worker.Due(four);

        Assert.Empty(worker.Core.Book.Open);
        Assert.Equal(four, Assert.Single(worker.Core.Book.Schedules).LastMs);
        Assert.Equal(1UL, worker.Core.Book.Done);
    }

    [Theory]
    [InlineData(MissedRuns.RunOnce, 1)]
    [InlineData(MissedRuns.Skip, 0)]
    public void Runs_that_nobody_was_there_for_are_done_once_or_left_out(MissedRuns missed, int late)
    {
        var schedule = new Schedule("tidy", "store", "", new IntervalTimes(10 * Minute), missed);
        var worker = new JournaledCore();
        worker.Begin("node-1", 0, schedule);
        Assert.Empty(worker.Core.Due(10 * Minute - 1));
        worker.Due(10 * Minute + 5);
        Assert.Equal("tidy@600000", Assert.Single(worker.Core.Book.Open).Id);
        worker.Finish(worker.Next(10 * Minute + 5)!, AttemptEnd.Succeeded, 10 * Minute + 6);

        var next = worker.Crash();
        var now = 55 * Minute;
        next.Begin("node-1", now, schedule);
        next.Due(now);
        Assert.Equal(late, next.Core.Book.Open.Count(task => task.Id == "tidy@3000000"));
        Assert.Equal(late, next.Core.Book.Open.Count);
        if (late > 0) next.Finish(next.Next(now)!, AttemptEnd.Succeeded, now);
        next.Due(now);
        Assert.Empty(next.Core.Book.Open);
        Assert.Equal(60 * Minute, next.Core.WakeAt());
        next.Due(60 * Minute);
        Assert.Equal("tidy@3600000", Assert.Single(next.Core.Book.Open).Id);
    }

    [Fact]
    public void A_run_waits_for_the_one_before_and_a_changed_or_dropped_schedule_is_journalled()
    {
        var schedule = new Schedule("tidy", "charge", "", new IntervalTimes(Minute), MissedRuns.RunOnce);
        var worker = new JournaledCore();
        worker.Begin("node-1", 0, schedule);
        worker.Due(Minute);
        var first = worker.Next(Minute)!;
        worker.Due(5 * Minute);
        Assert.Single(worker.Core.Book.Open);
        worker.Finish(first, AttemptEnd.Unknown, 5 * Minute);
        // In doubt: its schedule waits for the operator too.
        Assert.Empty(worker.Core.Due(6 * Minute));
        worker.Keep(worker.Core.Resolve(first.Id, TaskDecision.Done, "op", 6 * Minute).Events);
        worker.Due(6 * Minute);
        Assert.Equal("tidy@360000", Assert.Single(worker.Core.Book.Open).Id);

        var changed = worker.Crash();
        changed.Begin("node-1", 7 * Minute, schedule with { When = new CronTimes("0 4 * * *") });
        Assert.Equal(
            ("cron 0 4 * * *", 7 * Minute),
            (Assert.Single(changed.Core.Book.Schedules).Schedule.When.Text, Assert.Single(changed.Core.Book.Schedules).LastMs));
        var dropped = changed.Crash();
        dropped.Begin("node-1", 8 * Minute);
        Assert.Empty(dropped.Core.Book.Schedules);
    }

    [Fact]
    public void Cron_and_intervals_name_the_times_that_they_should()
    {
        static long At(string time) => DateTimeOffset.Parse(time + "Z").ToUnixTimeMilliseconds();
        var nightly = ScheduleTimes.Parse("cron 30 4 * * 1-5");
        Assert.Equal(At("2026-03-02T04:30"), nightly.NextAfter(At("2026-02-27T04:30")));
        Assert.Equal(At("2026-02-27T04:30"), nightly.LatestBetween(At("2025-01-01T00:00"), At("2026-03-01T12:00")));
        Assert.Null(nightly.LatestBetween(At("2026-02-27T04:30"), At("2026-03-01T12:00")));
        Assert.Null(ScheduleTimes.Parse("cron 0 0 31 2 *").NextAfter(0));
        Assert.Equal(At("2026-01-01T00:07"), ScheduleTimes.Parse("cron * * * * *").LatestBetween(0, At("2026-01-01T00:07") + 59_999));
        Assert.Equal(new IntervalTimes(90_000), ScheduleTimes.Parse("every 90s"));
        Assert.Equal(
            ["every 90s", "every 2m", "every 1h", "every 1500ms"],
            new[] { 90_000L, 120_000, 3_600_000, 1_500 }.Select(ms => new IntervalTimes(ms).Text));
        foreach (var wrong in (string[])["", "every", "every 0s", "every -1s", "every 5", "cron", "cron x", "cron 61 * * * *", "daily"])
            Assert.Throws<FormatException>(() => ScheduleTimes.Parse(wrong));
    }

    /// <summary>
    /// Runs random submissions, crashes, delays and decisions. A non-idempotent effect repeats only if an operator says "again".
    /// In the end, every task is over or waits for an operator.
    /// </summary>
    [Fact]
    public void No_effect_takes_place_twice_that_must_not_and_none_is_forgotten_whenever_a_worker_dies()
    {
        for (var seed = 0; seed < 2_000; seed++) new RandomLives(seed).Run();
    }

    /// <summary>One life over a journal that outlasts it.</summary>
    private sealed class JournaledCore(TaskLimits? limits = null, List<ITaskEvent>? journal = null)
    {
        private readonly List<ITaskEvent> journal = journal ?? [];

        public TaskCore Core { get; } = Recovered(limits ?? Limits, journal ?? []);

        public void Begin(string node, long now, params IReadOnlyList<Schedule> schedules) => Keep(Core.Begin(node, schedules, now));

        public TaskVerdict Submit(string id, string kind, long now)
        {
            var verdict = Core.Submit(id, kind, "", now, now);
            Keep(verdict.Events);
            return verdict;
        }

        public void Due(long now) => Keep(Core.Due(now));

        public WorkerTask? Next(long now)
        {
            if (Core.Next(now) is not { } next) return null;
            Keep([next]);
            return next.Task;
        }

        public void Finish(WorkerTask started, AttemptEnd end, long now)
        {
            if (Core.Finish(started.Id, started.Lease!.Incarnation, end, "", now, 0) is { } ended) Keep([ended]);
        }

        public WorkerTask Task(string id) => Core.Book.Find(id)!;

        public void Keep(IReadOnlyList<ITaskEvent> events)
        {
            foreach (var e in events)
            {
                journal.Add(e);
                Core.Book.Apply(e);
            }
        }

        /// <summary>What is left after a crash; sometimes the journal has been compacted before.</summary>
        public JournaledCore Crash(bool compacted = false) => new(limits, compacted ? [new TaskBookSaved(Core.Book.State)] : [.. journal]);

        private static TaskCore Recovered(TaskLimits limits, List<ITaskEvent> journal)
        {
            var core = new TaskCore("w", limits, Kinds);
            foreach (var e in journal) core.Book.Apply(e);
            return core;
        }
    }

    private sealed class RandomLives(int seed)
    {
        private readonly Random random = new(seed);
        private readonly Dictionary<string, int> effects = new(StringComparer.Ordinal);
        private readonly Dictionary<string, int> allowed = new(StringComparer.Ordinal);
        private readonly HashSet<string> taken = new(StringComparer.Ordinal);
        private JournaledCore worker = new();
        private long now;

        public void Run()
        {
            worker.Begin(Node(), now);
            for (var i = 0; i < 60; i++)
            {
                now += random.Next(15_000);
                switch (random.Next(5))
                {
                    case 0:
                        Submit();
                        break;
                    case 1:
                        Crash();
                        break;
                    case 2:
                        Decide();
                        break;
                    default:
                        Work(canDie: true);
                        break;
                }
            }

            for (var i = 0; i < 200; i++, now += 30_000) Work(canDie: false);
            Assert.All(worker.Core.Book.Open, task => Assert.Equal(TaskPhase.InDoubt, task.Phase));
            Assert.All(taken, id => Assert.NotNull(worker.Core.Book.Find(id)));
            Assert.All(
                worker.Core.Book.Over.Where(task =>
                    task.Phase == TaskPhase.Done && !task.Outcome.StartsWith("done, says", StringComparison.Ordinal)),
                task => Assert.True(effects.GetValueOrDefault(task.Id) > 0));
            Assert.All(effects.Where(effect => !worker.Task(effect.Key).IsIdempotent), effect =>
                Assert.InRange(effect.Value, 1, 1 + allowed.GetValueOrDefault(effect.Key)));
        }

        private string Node() => $"node-{random.Next(2)}";

        private void Submit()
        {
            var id = $"t{random.Next(12)}";
            if (worker.Submit(id, random.Next(2) == 0 ? "store" : "charge", now).Refusal == TaskRefusal.None) taken.Add(id);
        }

        private void Crash()
        {
            worker = worker.Crash(compacted: random.Next(3) == 0);
            worker.Begin(Node(), now);
        }

        private void Decide()
        {
            foreach (var task in worker.Core.Book.Open.Where(task => task.Phase == TaskPhase.InDoubt).ToList())
            {
                var again = random.Next(2) == 0;
                if (again) allowed[task.Id] = allowed.GetValueOrDefault(task.Id) + 1;
                worker.Keep(worker.Core.Resolve(task.Id, again ? TaskDecision.Again : TaskDecision.Done, "op", now).Events);
            }
        }

        private void Work(bool canDie)
        {
            if (worker.Next(now) is not { Phase: TaskPhase.Started } started) return;
            if (canDie && random.Next(6) == 0)
            {
                Crash();
                return;
            }

            var end = canDie ? (AttemptEnd)random.Next(3) : AttemptEnd.Succeeded;
            if (end == AttemptEnd.Succeeded || (end == AttemptEnd.Unknown && random.Next(2) == 0))
                effects[started.Id] = effects.GetValueOrDefault(started.Id) + 1;
            if (canDie && random.Next(6) == 0) Crash();
            else worker.Finish(started, end, now);
        }
    }
}
