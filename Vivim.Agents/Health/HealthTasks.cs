using System.Text.Json;
using Vivim.Actors.Workers;
using Vivim.Agents.Incidents;
using Vivim.Extensions;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Health;

/// <summary>The health agent's two kinds of task: a repair by the rules, and an investigation by a model.</summary>
internal static class HealthTasks
{
    public const string Repair = "repair_network";
    public const string Investigate = "investigate_incident";

    /// <param name="issue">It must have a remedy.</param>
    public static V1.AgentTask CreateRepair(NetworkIssue issue) => new()
    {
        Id = issue.Id,
        Capability = Repair,

        // A model is shown the summaries of decisions that a person has objected to.
        Summary = InvestigationTools.Mask(issue.Description),
        Input = JsonSerializer.Serialize(issue, JsonSerializerOptions.Web),
        Priority = issue.Kind == IssueKind.WorkerFailed ? 60 : 50,
        RepeatAfterMs = (long)GetRemedy(issue).RepeatAfter.TotalMilliseconds,
    };

    /// <summary>Returns the rules' proposal for a repair. It leaves nothing for a model to judge.</summary>
    public static Proposal Propose(V1.AgentTask repair)
    {
        var issue = JsonSerializer.Deserialize<NetworkIssue>(repair.Input, JsonSerializerOptions.Web)!;
        var remedy = GetRemedy(issue);
        var worker = issue.Worker;
        var figure = $"{worker}/{issue.Sign}";
        object arguments = remedy.Tool switch
        {
            Remedy.RetuneWorker => new { worker, setting = Tunable.MaxCpuPercent.Name, value = issue.CpuPercent, figure },
            Remedy.RunJob => new { worker, job = issue.Job, figure },
            Remedy.RestartWorker => new { worker },
            Remedy.ReconnectPeer or Remedy.LiftBan => new { node = issue.Node, peer = issue.Peer },
            Remedy.RetryDelivery => new { node = issue.Node, @operator = issue.Operator },
            _ => new { node = issue.Node },
        };
        return new Proposal(Proposal.CreateCall(remedy.Tool, arguments), remedy.Reason, Remedy.Confidence) { IsFinal = true };
    }

    /// <summary>Whether the rules have no remedy for an issue and cannot name its cause, or their remedy has failed.</summary>
    public static bool NeedsInvestigation(NetworkIssue issue, V1.Incident incident)
    {
        if (incident.Analysis is not null) return false;
        if (Remedy.Find(issue) is not null) return incident.Acts.Any(act => act.State == V1.DecisionState.Failed);
        return issue.Kind is not (IssueKind.PeerBannedByOperator or IssueKind.SpamWave or IssueKind.ValidatorSilent);
    }

    /// <summary>An incident may quote a peer, so the task's summary names only its problem.</summary>
    public static V1.AgentTask CreateInvestigation(V1.Incident incident) => new()
    {
        Id = IncidentBook.NameInvestigation(incident.Id),
        Capability = Investigate,
        Summary = $"Investigate incident {incident.Id}: {incident.Problem.Split('/')[0]}",
        Input = JsonSerializer.Serialize(
            new
            {
                UntrustedSummary = InvestigationTools.Mask(incident.Summary),
                UntrustedEvidence = incident.Evidence.Select(InvestigationTools.Mask),
                UntrustedActs = incident.Acts.Select(act => InvestigationTools.Mask($"{act.Call.Tool}: {act.State} {act.Note}")),
            },
            JsonSerializerOptions.Web),
        Priority = 40,
        BoundArguments = { [InvestigationTools.IncidentArgument] = $"{incident.Id}" },
        RepeatAfterMs = TimeSpan.MillisecondsPerHour,
    };

    private static Remedy GetRemedy(NetworkIssue issue) =>
        Invariant.Present(Remedy.Find(issue), "only an issue with a remedy becomes a repair");
}
