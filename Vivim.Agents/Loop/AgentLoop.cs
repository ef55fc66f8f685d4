using Microsoft.Extensions.Logging;
using Vivim.Agents.Decisions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Runtime;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Loop;

/// <summary>
/// One cycle of an agent: fetch tasks, prioritize, execute, learn and report. The actor does the sleeping.
/// </summary>
internal sealed class AgentLoop(AgentRuntime runtime, Reasoner reasoner, Incarnation incarnation)
{
    /// <summary>How often a cycle that changes nothing is recorded.</summary>
    private const long IdleReportMs = 60_000;

    /// <summary>A proposal waits at least this long, so that a flapping problem does not get a new one in each cycle.</summary>
    private const long MinWaitMs = 60_000;

    private const int MaxTraceLength = 300;

    /// <summary>
    /// A long queue is split into cycles of about this length, so that votes and leases do not time out behind it.
    /// </summary>
    private static readonly TimeSpan TimeSlice = TimeSpan.FromSeconds(5);

    private readonly DecisionRunner runner = new(runtime, incarnation);
    private readonly Deliberation deliberation = new(runtime, reasoner, incarnation);
    private readonly List<Decision> decided = [];
    private readonly List<Decision> finished = [];
    private readonly HashSet<string> problems = [];

    private AgentProfile Agent => incarnation.Agent;

    /// <param name="observes">Whether to look for new tasks, beside the work that is waiting.</param>
    /// <returns>Whether there is more to observe at once.</returns>
    /// <exception cref="CallRefusedException">AGENTS_STOPPED.</exception>
    public async Task<bool> Run(bool observes, CancellationToken cancellation)
    {
        finished.AddRange(await runner.RunDue(cancellation));
        var memory = await runtime.Store.Read(tables => incarnation.RequireActive(tables), cancellation);
        await Attempt(() => deliberation.Vote(cancellation));

        Observation? observation = null;
        if (observes && !Agent.Definition.IsOnDemand)
            await Attempt(async () => observation = await Observe(memory.Cursor, cancellation));
        var fetched = await runtime.Store.Read(tables => FetchTasks(tables, observation), cancellation);
        var queue = fetched.OrderByDescending(item => LearningCore.AdjustPriority(memory, item.Task)).ToList();
        if (queue.Count > 0 && memory.IsStartUnlogged) await new Autostarter(runtime).LogStart(Agent.Name, cancellation);

        var isComplete = true;
        var isCutShort = false;
        var startedAt = runtime.Clock.GetTimestamp();
        foreach (var item in queue)
        {
            isCutShort = decided.Count > 0 && runtime.Clock.GetElapsedTime(startedAt) > TimeSlice;
            if (isCutShort) break;
            isComplete &= await Attempt(() => Execute(item, cancellation));
        }

        // The cursor moves only past tasks that are decided, so a crash skips none.
        var cursor = isComplete && !isCutShort && observation is not null ? observation.Cursor : memory.Cursor;
        var findings = observes ? observation?.Report : memory.LastCycle?.Report;
        await Report(memory, cursor, [.. (findings ?? []).Union(problems)], queue);
        return isCutShort || (isComplete && (observation is { HasMore: true } || await HasStepDue(cancellation)));
    }

    private static string Summarize(IEnumerable<string> items) =>
        PrintableText.Of(string.Join(", ", items.DefaultIfEmpty("nothing")), MaxTraceLength);

    private static string Describe(Decision decision) => $"decision {decision.Id} is {KebabCase.Of($"{decision.State}")}";

    private async Task<Observation> Observe(string cursor, CancellationToken cancellation)
    {
        var seen = await AskBehavior(cursor, cancellation);
        if (seen.IsMoot is { } isMoot) await Withdraw(isMoot, cancellation);
        return seen.TasksForModel.Count > 0 && await reasoner.FindLackOfModel(Agent, cancellation) is null
            ? seen with { Tasks = [.. seen.Tasks, .. seen.TasksForModel] }
            : seen;
    }

    /// <summary>A crash would repeat an extension's fault each second, and its agent's report would never name it.</summary>
    private async Task<Observation> AskBehavior(string cursor, CancellationToken cancellation)
    {
        try
        {
            return await Agent.Behavior.Observe(Agent.Context, cursor, cancellation);
        }
        catch (Exception e) when (Agent.Extensions.Count > 0 && e is not CallRefusedException && !cancellation.IsCancellationRequested)
        {
            runtime.Log.LogError(e, "the agent {Agent} has failed to observe", Agent.Name);
            throw ErrorReason.ToolFailed.Because($"its behavior has thrown {e.GetType().Name}: see the node's log");
        }
    }

    private async Task Withdraw(Func<AgentTask, bool> isMoot, CancellationToken cancellation)
    {
        if (await runtime.Store.Read(tables => ListMoot(tables).Count == 0, cancellation)) return;
        await runtime.Store.Write(tables =>
        {
            incarnation.RequireActive(tables);
            foreach (var decision in ListMoot(tables))
            {
                decision.MoveTo(DecisionState.Expired, "its problem has ended");
                tables.Decisions.Save(decision);
            }
        });

        List<Decision> ListMoot(AgentTables tables) => tables.Decisions.ListOpen(Agent.Name).FindAll(decision =>
            decision.State == DecisionState.AwaitingApproval && tables.NowMs - decision.CreatedMs > MinWaitMs
            && isMoot(decision.Task));
    }

    private List<WorkItem> FetchTasks(AgentTables tables, Observation? observation) =>
    [
        .. tables.Decisions.ListRunnable(Agent.Name)
            .Where(decision => decision.BeginsTask() && decision.HasValidApproval(tables.NowMs))
            .Select(permission => new WorkItem(permission.Task) { Permission = permission.Id }),
        .. tables.Assignments.ListLeased(Agent.Name)
            .OrderBy(assignment => assignment.DeadlineMs)
            .Select(assignment => new WorkItem(assignment.Task) { Assignment = assignment.Id }),
        .. new TaskSteps(tables, Agent).ListDue().UnionBy(
            (observation?.Tasks ?? [])
                .Where(task => !tables.Decisions.IsDecided(Agent.Name, task))
                .Select(task => new WorkItem(task)),
            item => item.Task.Id),
        .. new OpenReviews(tables, Agent).ListRetries(),
    ];

    private async Task<bool> HasStepDue(CancellationToken cancellation) => decided.Count > 0
        && await runtime.Store.Read(tables => new TaskSteps(tables, Agent).ListDue().Count > 0, cancellation);

    /// <summary>Also runs what people have approved meanwhile, so that no approval waits behind a long queue.</summary>
    private async Task Execute(WorkItem item, CancellationToken cancellation)
    {
        decided.AddRange(await deliberation.Decide(item, cancellation));
        finished.AddRange(await runner.RunDue(cancellation));
    }

    /// <summary>Runs a step. If it is refused, the report says why, and the next cycle tries again.</summary>
    private async Task<bool> Attempt(Func<Task> step)
    {
        try
        {
            await step();
            return true;
        }
        catch (CallRefusedException e) when (e.Reason != ErrorReason.AgentsStopped)
        {
            problems.Add($"blocked: {e.Message}");
            return false;
        }
    }

    private Task Report(AgentRecord memory, string cursor, List<string> report, List<WorkItem> queue)
    {
        var nowMs = runtime.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        var isIdle = decided.Count == 0 && finished.Count == 0 && cursor == memory.Cursor;
        var isKnown = memory.LastCycle is { } last
            && nowMs - last.AtMs < IdleReportMs && last.Node == runtime.NodeName && last.Report.SequenceEqual(report);
        if (isIdle && isKnown) return Task.CompletedTask;

        string[] trace =
        [
            $"fetch: {queue.Count} to decide",
            $"prioritize: {Summarize(queue.Select(item => $"{item.Task.Id} ({LearningCore.AdjustPriority(memory, item.Task)})"))}",
            $"execute: {Summarize(decided.Select(Describe))}",
            $"learn: {Summarize(finished.Select(Describe))}",
            $"report: {Summarize(report.Take(1))}",
            $"sleep: {Agent.Sleep.TotalSeconds} s",
        ];
        return runtime.Store.Write(tables =>
        {
            incarnation.RequireActive(tables);
            tables.Agents.Update(Agent.Name, record =>
            {
                record.Cursor = cursor;
                record.LastCycle = new AgentCycle
                {
                    AtMs = nowMs,
                    Node = runtime.NodeName,
                    Report = { report },
                    Trace = { trace },
                };
            });
        });
    }
}
