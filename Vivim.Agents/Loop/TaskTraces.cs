using System.Diagnostics;
using System.Text;
using Vivim.Agents.Ai.Telemetry;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Loop;

/// <summary>
/// Finds the trace that the work on a task belongs to. Each method returns the parent for a new span, or null if this node
/// makes no spans.
/// <para>
/// An act may run days after its proposal, and on another node. So a trace's id is derived from the task, and nothing is
/// stored or sent for it. Nodes sample by that id, and thus agree on whether to record. No span can stay open for that
/// long, so a trace has several roots: one for each step, and one for each run of a decision.
/// </para>
/// <para>
/// If a transaction has caused the task, the trace's id is the first half of the transaction's. The call that submitted it
/// may have been at another operator, and the chain does not carry that call's trace.
/// </para>
/// </summary>
internal sealed class TaskTraces(AgentRuntime runtime)
{
    private const string Caller = "agents";
    private const int TraceIdBytes = 16;

    /// <summary>Finds the parent of a task's next step. That of the first is the event, whose span this records.</summary>
    public async Task<ActivityContext?> BeginStep(string agent, AgentTask task, bool isFirst, CancellationToken cancellation)
    {
        if (!AiSpan.IsOn) return null;
        var trace = await Find(task, tables => tables.Decisions.FindLatest(agent, task.Id), cancellation);
        return isFirst && FindCause(task) is { } cause ? await RecordEvent(cause, trace, cancellation) ?? trace : trace;
    }

    /// <summary>Finds the parent of a vote on a decision, or of its run.</summary>
    public async Task<ActivityContext?> Resume(Decision decision, CancellationToken cancellation) =>
        AiSpan.IsOn ? await Find(decision.Task, tables => FindBeforeStep(tables, decision), cancellation) : null;

    /// <summary>The id of an event's task ends with that of its post, if it has one.</summary>
    private static Hash256? FindCause(AgentTask task) =>
        task.Id.Split('/') is ["event", .., { Length: 2 * Hash256.Size } last] && last.All(char.IsAsciiHexDigit)
            ? Hash256.FromHex(last)
            : null;

    /// <summary>The decisions of one step are logged in one commit, and so have the same time.</summary>
    private static Decision? FindBeforeStep(AgentTables tables, Decision decision)
    {
        var earlier = decision;
        while (earlier?.CreatedMs == decision.CreatedMs)
        {
            earlier = tables.Decisions.FindLatest(decision.Agent, decision.Task.Id, before: earlier.Id);
        }

        return earlier;
    }

    /// <summary>The trace of a task that repeats would never end, so each of its steps has one of its own.</summary>
    /// <param name="findPrevious">Finds the task's last decision before the step.</param>
    private async Task<ActivityContext> Find(
        AgentTask task, Func<AgentTables, Decision?> findPrevious, CancellationToken cancellation)
    {
        var previous = task.RepeatAfterMs == 0 ? null : await runtime.Store.Read(findPrevious, cancellation);
        var seed = FindCause(task) ?? Hash256.Of(Encoding.UTF8.GetBytes($"{runtime.ChainId} {previous?.Id} {task.Id}"));

        // A remote parent leaves the choice to the sampler.
        var id = ActivityTraceId.CreateFromBytes(seed.Bytes[..TraceIdBytes]);
        return new ActivityContext(id, spanId: default, ActivityTraceFlags.None, isRemote: true);
    }

    /// <summary>Records the time since a transaction's block.</summary>
    /// <returns>Null if the trace is not sampled, or this node cannot read that block.</returns>
    private async Task<ActivityContext?> RecordEvent(Hash256 transaction, ActivityContext trace, CancellationToken cancellation)
    {
        try
        {
            if (await runtime.Blocks.FindReceipt(Caller, transaction, cancellation) is not { } receipt) return null;
            if (runtime.Blocks.TimeOf(receipt.Height) is not (> 0 and var timeMs)) return null;

            // A block's time may be ahead of this node's clock.
            var startMs = Math.Min(timeMs, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
            using var span = AiSpan.Start("event wait", trace, DateTimeOffset.FromUnixTimeMilliseconds(startMs));
            span?.Set("vivim.transaction", $"{transaction}").Set("vivim.height", (long)receipt.Height);
            return span?.Sampled;
        }
        catch (CallRefusedException)
        {
            // A task does not wait for its trace.
            return null;
        }
    }
}
