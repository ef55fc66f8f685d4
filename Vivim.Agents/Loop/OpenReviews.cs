using Vivim.Agents.Decisions;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Loop;

/// <summary>
/// Keeps the tasks open that no model has decided, within one read or write. Such a task is first a scheduled
/// permission to begin again, and then a question to a person. After an outage, the agent takes that question back.
/// </summary>
internal sealed class OpenReviews(AgentTables tables, AgentProfile agent)
{
    /// <summary>
    /// Lists the tasks that an outage or a spent budget has left to a person, and that are due for another try.
    /// </summary>
    public IEnumerable<WorkItem> ListRetries()
    {
        var count = RetryCore.CountRetries(agent.FindModelFailure(tables), tables.NowMs);
        if (count == 0) return [];
        return tables.Decisions.ListHandedOver(agent.Name, RetryCore.BatchSize)
            .Where(waiting => RetryCore.IsDue(waiting, tables.NowMs))
            .Take(count)
            .Select(waiting => new WorkItem(waiting.Task) { Permission = waiting.Id, IsHandedOver = true });
    }

    /// <summary>Logs a failed try.</summary>
    /// <param name="earlier">The open decision that has led to this try, if any.</param>
    /// <returns>The decision that now keeps the task open.</returns>
    public Decision Keep(AgentTask task, Decision? earlier, ModelFailure failure)
    {
        var open = earlier ?? agent.DraftPermission(task, "the task stays open until a model or a person decides it");
        open.FailedReviews++;
        var note = $"no model has decided: {failure.Cause}";
        if (open.State == DecisionState.AwaitingApproval)
        {
            open.MoveTo(DecisionState.AwaitingApproval, note, open.DueMs);
        }
        else if (RetryCore.FindPause(failure, open.FailedReviews) is { } pauseMs)
        {
            Schedule(open, note, tables.NowMs + pauseMs);
        }
        else
        {
            // ListHandedOver tells by this state which tasks are worth another try.
            open.MoveTo(failure.Kind == ModelFailureKind.BadAnswer ? DecisionState.Refused : DecisionState.Failed, note);
            tables.Decisions.Save(open);
            open = HandOver(task, open.FailedReviews, note);
        }

        tables.Decisions.Save(open);
        return open;
    }

    /// <summary>The agent permits the next try itself, and its loop takes that up like a person's permission.</summary>
    private void Schedule(Decision permission, string note, long dueMs)
    {
        if (permission.Id == 0) tables.Decisions.Identify(permission);
        permission.Approval ??= new DecisionApproval { By = agent.Name, Digest = permission.Digest };
        permission.Approval.ExpiresMs = dueMs + agent.Definition.ApprovalTimeoutMs;
        permission.MoveTo(DecisionState.Scheduled, note, dueMs);
    }

    private Decision HandOver(AgentTask task, uint failures, string note)
    {
        var question = agent.Behavior.HandOver(task) is { } proposal
            ? agent.Draft(task, proposal)
            : agent.DraftPermission(task, "approve it for another try, or deny it to drop the task");
        question.FailedReviews = failures;
        if (question.IsOpen()) new ApprovalGate(tables, agent).AskPerson(question, note);
        return question;
    }
}
