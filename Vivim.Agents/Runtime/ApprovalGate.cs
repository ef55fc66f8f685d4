using Vivim.Agents.Decisions;
using Vivim.Agents.Persistence;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Runtime;

/// <summary>Decides, within one write, whether an agent's call needs a person. The caller saves the decision.</summary>
internal sealed class ApprovalGate(AgentTables tables, AgentProfile agent)
{
    /// <summary>Schedules a call, or asks for its approval.</summary>
    public void Admit(Decision decision)
    {
        if (FindApprovalReason(decision) is { } reason)
        {
            AskPerson(decision, reason);
        }
        else if (decision is { Level: AutonomyLevel.Assisted, Effect: not ToolEffect.None })
        {
            decision.MoveTo(
                DecisionState.Scheduled, "begins unless a person denies it", tables.NowMs + agent.Definition.DelayMs);
        }
        else
        {
            decision.MoveTo(DecisionState.Scheduled, "", tables.NowMs);
        }
    }

    public void AskPerson(Decision decision, string reason) =>
        decision.MoveTo(DecisionState.AwaitingApproval, reason, tables.NowMs + agent.Definition.ApprovalTimeoutMs);

    /// <summary>Checks a scheduled call again when it is due, since settings and feedback may have changed.</summary>
    /// <returns>False if the decision has moved to another state.</returns>
    public bool Confirm(Decision decision)
    {
        if (decision.IsConcealed() && !decision.BeginsTask())
        {
            decision.MoveTo(DecisionState.Refused, "the call's private arguments are no longer kept");
        }
        else if (decision.Undoes == 0 && !decision.BeginsTask() && agent.FindViolation(decision.Task, decision.Call) is { } violation)
        {
            decision.MoveTo(DecisionState.Refused, violation);
        }
        else if (decision.Approval is not null && !decision.HasValidApproval(tables.NowMs))
        {
            decision.MoveTo(DecisionState.Expired, "the approval has expired");
        }
        else if (decision is { Approval: null, Undoes: 0 })
        {
            ConfirmUnapproved(decision);
        }

        return decision.State == DecisionState.Scheduled;
    }

    private void ConfirmUnapproved(Decision decision)
    {
        decision.Level = agent.RequireCapability(decision.Task).Level;
        decision.Effect = agent.Tools.Require(decision.Call.Tool).Effect;
        if (FindApprovalReason(decision) is { } reason)
        {
            AskPerson(decision, reason);
        }
        else if (tables.NowMs - decision.DueMs > agent.Definition.ApprovalTimeoutMs)
        {
            AskPerson(decision, "the act is long overdue");
        }
        else
        {
            tables.Agents.Update(agent.Name, record => AutonomyCore.RecordAct(record, tables.NowMs));
        }
    }

    private string? FindApprovalReason(Decision decision)
    {
        if (tables.Decisions.FindObjection(decision) is { } objection)
            return $"a person has objected to the same act in decision {objection.Id}";
        if (AutonomyCore.FindApprovalReason(decision) is { } reason) return reason;
        if (agent.FindApprovalReason(decision.Call) is { } guard) return guard;
        if (agent.IsCritical(decision.Call) && decision.Votes.Count == 0) return "the tool has become critical";
        var limit = agent.Definition.MaxActsPerHour;
        var acts = AutonomyCore.CountActs(tables.Agents.Get(agent.Name), tables.NowMs);
        return acts < limit ? null : $"the agent has reached its limit of {limit} acts in this hour";
    }
}
