using Vivim.Agents.Events;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Memory;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reasoning;
using Vivim.Agents.Runtime;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Loop;

/// <summary>
/// Takes a custom agent's task from step to step, within one read or write. A step's transcript is stored with its
/// decisions, and the next step is due once they are all closed, however long that takes and on whichever node.
/// </summary>
internal sealed class TaskSteps(AgentTables tables, AgentProfile agent)
{
    /// <summary>Lists the tasks whose next step is due.</summary>
    public List<WorkItem> ListDue() => agent.Definition.IsCustom
        ? tables.Transcripts.ListSettled(agent.Name).ConvertAll(transcript => new WorkItem(transcript.Task))
        : [];

    /// <summary>Finds a task's earlier steps, with the outcomes of their acts. Null before its first.</summary>
    public Transcript? Find(AgentTask task)
    {
        if (tables.Transcripts.Find(agent.Name, task.Id) is not { } transcript) return null;
        foreach (var call in transcript.ListCalls().Where(call => call.Decision != 0))
        {
            transcript.Settle(call, tables.Decisions.Require(call.Decision));
        }

        return transcript;
    }

    /// <summary>Follows a step's decisions: keeps the task for its next step, or ends it.</summary>
    /// <param name="transcript">Null if no model has decided.</param>
    public void Conclude(AgentTask task, Transcript? transcript, IReadOnlyList<Decision> decisions)
    {
        if (!agent.Definition.IsCustom) return;
        RecentActs.Remember(tables, agent.Name, decisions);
        if (transcript is null)
        {
            End(task);
            return;
        }

        var hasActs = transcript.ListCalls().Any(call => decisions.Any(decision => decision.Id == call.Decision));
        var goesOn = hasActs && transcript.Steps < agent.Definition.MaxSteps;
        Inboxes.MarkHandled(tables, agent.Name, InboxCore.SelectHandled(transcript, hasEnded: !goesOn));
        if (goesOn) tables.Transcripts.Save(agent.Name, transcript);
        else tables.Transcripts.Delete(agent.Name, task.Id);
    }

    /// <summary>Leaves a task's next step to <see cref="OpenReviews"/>.</summary>
    public void Stall(AgentTask task)
    {
        if (tables.Transcripts.Find(agent.Name, task.Id) is not { } transcript) return;
        transcript.IsStalled = true;
        tables.Transcripts.Save(agent.Name, transcript);
    }

    /// <summary>Ends a task after its last stored step, if it has one.</summary>
    public void End(AgentTask task)
    {
        if (tables.Transcripts.Find(agent.Name, task.Id) is not { } transcript) return;
        Inboxes.MarkHandled(tables, agent.Name, InboxCore.SelectHandled(transcript, hasEnded: true));
        tables.Transcripts.Delete(agent.Name, task.Id);
    }
}
