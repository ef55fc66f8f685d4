using Vivim.Agents.Decisions;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Coordination;

/// <summary>Keeps agents from repeating or contradicting each other, within one write.</summary>
internal sealed class Mediator(AgentTables tables, AgentRegistry registry)
{
    /// <summary>Refuses a new decision, hands it to a person, or leaves it without a state if it may go on.</summary>
    /// <returns>The rivals that have changed. The caller saves them after the decision.</returns>
    public List<Decision> Mediate(Decision decision)
    {
        if (decision.Effect == ToolEffect.None) return [];
        var related = tables.Decisions.ListRelated(decision);
        if (related.Find(other => MediationCore.IsDuplicate(decision, other)) is { } original)
        {
            decision.MoveTo(DecisionState.Refused, $"{original.Agent} has made the same decision, {original.Id}");
            return [];
        }

        var rivals = related.FindAll(other => AreOpposed(decision, other));
        if (rivals.Count == 0) return [];
        if (rivals.Find(rival => rival.IsOpen() && MediationCore.Outweighs(rival, decision, GetWeight)) is { } winner)
        {
            Defeat(decision, winner);
            return [];
        }

        if (rivals.TrueForAll(rival => MediationCore.IsNegotiable(rival) && MediationCore.Outweighs(decision, rival, GetWeight)))
        {
            rivals.ForEach(rival => Defeat(rival, decision));
            return rivals;
        }

        var negotiable = rivals.FindAll(MediationCore.IsNegotiable);
        Escalate(decision, rivals[0]);
        negotiable.ForEach(rival => Escalate(rival, decision));
        return negotiable;
    }

    /// <summary>Refuses the pending rivals of a decision that a person has approved.</summary>
    public void Settle(Decision approved, string by)
    {
        var related = tables.Decisions.ListRelated(approved);
        foreach (var rival in related.Where(other => other.IsPending() && AreOpposed(approved, other)))
        {
            Defeat(rival, approved);
            tables.Decisions.Save(rival, by);
        }
    }

    private static void Defeat(Decision loser, Decision winner)
    {
        loser.ConflictsWith = winner.Id;
        loser.MoveTo(DecisionState.Refused, $"it has lost against decision {winner.Id} of {winner.Agent}");
    }

    private void Escalate(Decision decision, Decision rival)
    {
        decision.ConflictsWith = rival.Id;
        new ApprovalGate(tables, registry.Require(decision.Agent))
            .AskPerson(decision, $"it contradicts decision {rival.Id} of {rival.Agent}");
    }

    /// <summary>An agent that is no longer defined is nobody's rival.</summary>
    private bool AreOpposed(Decision decision, Decision other) =>
        registry.Find(other.Agent)?.AreOpposed(decision.Call.Tool, other.Call.Tool) == true;

    private uint GetWeight(string agent) => registry.Require(agent).Definition.Weight;
}
