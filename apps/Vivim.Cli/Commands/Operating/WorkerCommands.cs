using System.CommandLine;
using System.Globalization;
using Vivim.Cli.Output;
using Vivim.Client;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Operating;

/// <summary>
/// <c>vivim workers list|show|restart|crash|scale|ping|run|tasks|resolve</c>: operator commands for a cluster's service workers and their
/// durable tasks.
/// </summary>
internal static class WorkerCommands
{
    private const string Automatic = "auto";

    /// <summary>Tasks that the node gives at once, and those that are listed where the user names no number.</summary>
    private const int LargestPage = 500, DefaultTasks = 1_000;

    private static readonly Argument<string> Worker = new("WORKER") { Description = "The worker, as 'vivim workers list' prints it" };

    private static readonly Argument<string> Job = new("JOB") { Description = "The job, as 'vivim workers show' prints it" };

    private static readonly Argument<string?> JobArgument =
        new("ARGUMENT") { Description = "For a job that takes one", Arity = ArgumentArity.ZeroOrOne };

    public static Command Build(
        CommandRunner vivim) => new("workers", "The service workers of a cluster and their tasks, for its operators")
    {
        Operate(
            vivim,
            new Command("list", "List the workers and how they are"),
            async (operation, context, cancellationToken) => List(context.Terminal, await operation.ListAsync(cancellationToken))),
        Operate(
            vivim,
            new Command("show", "Show a worker with its signs, limits, jobs, schedules and last changes") { Worker },
            async (operation, context, cancellationToken) =>
                Show(context.Terminal, await operation.ShowAsync(context.Arguments.GetRequiredValue(Worker), cancellationToken))),
        Restart(vivim),
        Operate(
            vivim,
            new Command("crash", "Make a worker fail on purpose, to see what supervision and durable tasks are worth") { Worker },
            async (operation, context, cancellationToken) =>
            {
                var worker = (await operation.CrashAsync(context.Arguments.GetRequiredValue(Worker), cancellationToken)).Worker;
                context.Terminal.ShowLine(
                    View(worker), $"{worker.WorkerId} was {Word(worker.State)} and fails now; see: vivim supervision watch --last 10");
            }),
        Operate(
            vivim,
            new Command("ping", "Ask a worker over the workers' bus whether it hears") { Worker },
            async (operation, context, cancellationToken) =>
            {
                var worker = context.Arguments.GetRequiredValue(Worker);
                var took = (await operation.PingAsync(worker, cancellationToken)).TookUs;
                context.Terminal.ShowLine(new { worker, tookUs = took }, $"{worker} has answered in {took / 1_000.0:0.0} ms");
            }),
        Operate(
            vivim,
            new Command("run", "Have a worker run one of its jobs now, and print the outcome") { Worker, Job, JobArgument },
            (operation, context, cancellationToken) => WorkerTask.RunAsync(
                operation,
                context.Terminal,
                context.Arguments.GetRequiredValue(Worker),
                context.Arguments.GetRequiredValue(Job),
                "TASK_FAILED",
                cancellationToken,
                argument: context.Arguments.GetValue(JobArgument) ?? "")),
        Scale(vivim),
        Tasks(vivim),
        Resolve(vivim),
    };

    private static Command Restart(CommandRunner vivim)
    {
        var reset = new Option<bool>("--reset") { Description = "Also undo what proposals and agents have changed" };
        var command = new Command("restart", "Have a worker stop, after what it has begun, and start again") { Worker, reset };
        return Operate(vivim, command, async (operation, context, cancellationToken) =>
        {
            var id = context.Arguments.GetRequiredValue(Worker);
            var answer = context.Arguments.GetValue(reset)
                ? await operation.ResetAsync(id, cancellationToken)
                : await operation.RestartAsync(id, cancellationToken);
            var worker = answer.Worker;
            var note = worker.State == V1.WorkerState.Stopped ? $": {worker.Note}" : "";
            context.Terminal.ShowLine(View(worker), $"{worker.WorkerId} is {Word(worker.State)}{note}");
        });
    }

    private static Command Scale(CommandRunner vivim)
    {
        var type = new Argument<string>("TYPE") { Description = "The type of the workers" };
        var count = new Argument<string>("COUNT") { Description = "How many are to accept tasks; auto leaves it to the load" };
        count.Validators.Add(result =>
        {
            if (CountOf(result.GetValueOrDefault<string>()) is null) result.AddError($"COUNT is a number from 1, or {Automatic}");
        });
        var command = new Command("scale", "Fix how many workers of a type accept tasks, or leave it to the load") { type, count };
        return Operate(vivim, command, async (operation, context, cancellationToken) =>
        {
            var answer = await operation.ScaleAsync(
                context.Arguments.GetRequiredValue(type), CountOf(context.Arguments.GetRequiredValue(count))!.Value, cancellationToken);
            var view = new
            {
                type = answer.Type,
                count = answer.Count,
                least = answer.Least,
                most = answer.Most,
                @fixed = answer.Fixed,
                load = answer.Load,
                draining = answer.Draining.ToArray(),
            };
            context.Terminal.ShowLine(
                view,
                $"{answer.Count} of {answer.Least} to {answer.Most} workers of type {answer.Type} accept tasks, "
                + $"{(answer.Fixed ? "fixed" : $"by their load, now {answer.Load:0.00}")}; {answer.Draining.Count} end what they have");
        });
    }

    /// <summary>0 for what the load asks; null for what is no count.</summary>
    private static uint? CountOf(string? text) =>
        text == Automatic ? 0 : uint.TryParse(text, CultureInfo.InvariantCulture, out var count) && count > 0 ? count : null;

    private static Command Tasks(CommandRunner vivim)
    {
        var phase = new Option<string?>("--phase") { Description = "Only these: intended, started, done, in-doubt or failed" };
        phase.AcceptOnlyFromAmong("intended", "started", "done", "in-doubt", "failed");
        var limit = LimitOption.Of("Tasks to list, in the order of their names", DefaultTasks);
        var command = new Command("tasks", "List a worker's open tasks, and the last that are over") { Worker, phase, limit };
        return Operate(vivim, command, async (operation, context, cancellationToken) =>
        {
            var most = context.Arguments.GetValue(limit);
            var wanted = context.Arguments.GetValue(phase) is { } word
                ? Enum.GetValues<V1.TaskPhase>().First(p => Word(p) == word)
                : V1.TaskPhase.Unspecified;
            var tasks = new List<V1.WorkerTask>();
            var page = new V1.ListTasksResponse();
            do
            {
                var size = (uint)Math.Min(most - tasks.Count, LargestPage);
                page = await operation.ListTasksAsync(
                    context.Arguments.GetRequiredValue(Worker), wanted, page.NextPageToken, size, cancellationToken);
                tasks.AddRange(page.Tasks);
            }
            while (page.NextPageToken.Length > 0 && page.Tasks.Count > 0 && tasks.Count < most);
            if (page.NextPageToken.Length > 0)
                context.Terminal.Remark($"There are more than these {tasks.Count}: give a higher --limit, or --phase.");
            context.Terminal.Show(new { tasks = tasks.Select(View).ToList() }, text => text.Table(
                ["task", "job", "phase", "attempts", "due", "ended", "outcome"],
                tasks.Select(task => (string[])
                [
                    task.Id, task.Job, Word(task.Phase), $"{task.Attempts}", Time(task.DueAtMs), Time(task.EndedAtMs), task.Outcome,
                ])));
        });
    }

    private static Command Resolve(CommandRunner vivim)
    {
        var task = new Argument<string>("TASK") { Description = "The task, as 'vivim workers tasks' prints it" };
        var decision = new Argument<string>("DECISION")
        {
            Description = "done: its effect has taken place; again: it has not, or does no harm twice",
        };
        decision.AcceptOnlyFromAmong("done", "again");
        var command = new Command("resolve", "Decide about a task in doubt, or have a failed one tried again") { Worker, task, decision };
        return Operate(vivim, command, async (operation, context, cancellationToken) =>
        {
            var decided = context.Arguments.GetRequiredValue(decision) == "done" ? V1.TaskDecision.Done : V1.TaskDecision.Again;
            var answer = await operation.ResolveTaskAsync(
                context.Arguments.GetRequiredValue(Worker), context.Arguments.GetRequiredValue(task), decided, cancellationToken);
            context.Terminal.ShowLine(View(answer.Task), $"{answer.Task.Id} is {Word(answer.Task.Phase)}");
        });
    }

    private static Command Operate(
        CommandRunner vivim, Command command, Func<WorkerOperator, CommandContext, CancellationToken, Task> body) =>
        vivim.Operate(command, (client, key) => client.OperateWorkers(key), body);

    private static void List(Terminal terminal, V1.ListWorkersResponse answer) => terminal.Show(
        new { workers = answer.Workers.Select(View).ToList() },
        text => text.Table(
            ["worker", "node", "state", "health", "done", "failed", "in doubt", "waiting", "crashes", "note"],
            answer.Workers.Select(worker => worker.Answered
                ? (string[])[
                    worker.WorkerId, worker.Node, Word(worker.State), Word(worker.Health), $"{worker.Metrics.Done}",
                    $"{worker.Metrics.Failed}", $"{worker.Metrics.InDoubt}", $"{worker.Metrics.Waiting}",
                    $"{worker.Metrics.Crashes}", worker.Note]
                : [worker.WorkerId, "", "no answer", "", "", "", "", "", "", worker.Note])));

    private static void Show(Terminal terminal, V1.ShowWorkerResponse answer)
    {
        var (worker, config) = (answer.Worker, answer.Config);
        var controls = answer.Controls ?? new();
        var view = new
        {
            worker = View(worker),
            config = new
            {
                priority = config.Priority,
                maxMemoryBytes = config.MaxMemoryBytes,
                maxCpuPercent = config.MaxCpuPercent,
                timeoutMs = config.TimeoutMs,
                retryPolicy = new
                {
                    attempts = config.Attempts,
                    firstPauseMs = config.FirstPauseMs,
                    longestPauseMs = config.LongestPauseMs,
                    jitterPercent = config.JitterPercent,
                },
                dependencies = config.Dependencies.ToArray(),
            },
            schedules = answer.Schedules.Select(schedule => new
            {
                name = schedule.Name,
                job = schedule.Job,
                when = schedule.When,
                missed = schedule.SkipsMissed ? "skip" : "run-once",
                nextMs = schedule.NextMs,
            }).ToList(),
            changes = answer.Changes
                .Select(change => new { from = Word(change.From), to = Word(change.To), atMs = change.AtMs, cause = change.Cause })
                .ToList(),
            controls = AnswerOutput.JsonOf(controls),
        };
        terminal.Show(view, text =>
        {
            text.Fields([.. Fields(worker, config), .. Fields(controls)]);
            if (answer.Schedules.Count > 0)
                text.Table(
                    ["schedule", "job", "when", "missed runs", "next"],
                    answer.Schedules.Select(s => (string[])[s.Name, s.Job, s.When, s.SkipsMissed ? "skip" : "run once", Time(s.NextMs)]));
            text.Table(
                ["at", "from", "to", "cause"], answer.Changes.Select(c => (string[])[Time(c.AtMs), Word(c.From), Word(c.To), c.Cause]));
        });
    }

    private static IEnumerable<(string Name, object? Value)> Fields(V1.Worker worker, V1.WorkerConfig config) =>
    [
        ("worker", worker.WorkerId), ("node", worker.Node),
        ("state", worker.Note.Length > 0 ? $"{Word(worker.State)}: {worker.Note}" : Word(worker.State)), ("since", Time(worker.SinceMs)),
        ("calls", $"{worker.Metrics.Calls}"),
        ("incarnation", $"{worker.Incarnation}, {worker.Metrics.Crashes} after a failure"),
        ("health", $"{Word(worker.Health)}: {worker.HealthMessage}"),
        ("tasks",
            $"{worker.Metrics.Done} done, {worker.Metrics.Failed} failed, "
            + $"{worker.Metrics.InDoubt} in doubt, {worker.Metrics.Waiting} waiting"),
        ("time", $"{Span(worker.Metrics.ProcessingMs)} at work, {Span(worker.Metrics.ThrottledMs)} held back"),
        ("priority", $"{config.Priority}"),
        ("limits", $"{config.MaxCpuPercent} % of a processor, {config.MaxMemoryBytes} bytes of tasks, {Span(config.TimeoutMs)} a task"),
        ("retry",
            $"{config.Attempts} attempts, {Span(config.FirstPauseMs)} to {Span(config.LongestPauseMs)} apart, "
            + $"less up to {config.JitterPercent} %"),
        ("depends on", config.Dependencies.Count == 0 ? "nothing" : string.Join(", ", config.Dependencies)),
    ];

    private static IEnumerable<(string Name, object? Value)> Fields(V1.WorkerControls controls) =>
    [
        ("signs", Join(controls.Signs.Select(sign => $"{sign.Name} {sign.Value:0.#} (limit {sign.Limit:0.#})"))),
        ("jobs", Join(controls.Jobs.Select(job => job.Name))),
        ("tunable", Join(controls.Tunables.Select(tunable => $"{tunable.Name} {tunable.Value} ({Describe(tunable)})"))),
    ];

    private static string Describe(V1.WorkerTunable tunable) => tunable.FixedBy + tunable.TunedBy is [_, ..] by
        ? $"set by {by}"
        : $"{tunable.Least} to {tunable.Most}";

    private static string Join(IEnumerable<string> items) => string.Join(", ", items.DefaultIfEmpty("none"));

    private static object View(V1.Worker worker) => new
    {
        workerId = worker.WorkerId,
        type = worker.Type,
        answered = worker.Answered,
        node = worker.Node,
        state = worker.Answered ? Word(worker.State) : null,
        sinceMs = worker.SinceMs,
        note = worker.Note,
        incarnation = worker.Incarnation,
        health = worker.Answered ? Word(worker.Health) : null,
        healthMessage = worker.HealthMessage,
        metrics = worker.Metrics is { } metrics
            ? new
            {
                done = metrics.Done,
                failed = metrics.Failed,
                inDoubt = metrics.InDoubt,
                waiting = metrics.Waiting,
                processingMs = metrics.ProcessingMs,
                throttledMs = metrics.ThrottledMs,
                crashes = metrics.Crashes,
                calls = metrics.Calls,
            }
            : null,
    };

    private static object View(V1.WorkerTask task) => new
    {
        id = task.Id,
        job = task.Job,
        phase = Word(task.Phase),
        idempotent = task.Idempotent,
        attempts = task.Attempts,
        intendedAtMs = task.IntendedAtMs,
        dueAtMs = task.DueAtMs,
        endedAtMs = task.EndedAtMs,
        outcome = task.Outcome,
    };

    private static string Word(V1.WorkerState state) => state.ToString().ToLowerInvariant();

    private static string Word(V1.WorkerHealth health) =>
        health == V1.WorkerHealth.Unspecified ? "unknown" : health.ToString().ToLowerInvariant();

    private static string Word(V1.TaskPhase phase) => phase == V1.TaskPhase.InDoubt ? "in-doubt" : phase.ToString().ToLowerInvariant();

    private static string Span(ulong milliseconds) => milliseconds < 1_000 ? $"{milliseconds} ms" : $"{milliseconds / 1_000.0:0.#} s";

    private static string Time(ulong milliseconds) =>
        milliseconds == 0
            ? ""
            : DateTimeOffset.FromUnixTimeMilliseconds((long)milliseconds).ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
