using Vivim.Agents.Decisions;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Auditing;

/// <summary>
/// Replays the log, and checks that each act had the authority that it needed, and that none began in a stop.
/// </summary>
/// <param name="baseline">The state after the deleted entries, if there are any.</param>
internal sealed class ApprovalAudit(string chainId, ApprovalBaseline? baseline = null)
{
    private readonly Findings findings = new("approvals");
    private readonly Dictionary<long, Decision> open = baseline?.Open.ToDictionary(decision => decision.Id) ?? [];
    private readonly Dictionary<long, ToolCall> rollbacks = baseline?.Rollbacks.ToDictionary() ?? [];
    private readonly HashSet<string> running = [.. baseline?.Running ?? []];

    /// <summary>By decision, the number of the last attempt that a person has approved.</summary>
    private readonly Dictionary<long, uint> approvedAttempts = baseline?.ApprovedAttempts.ToDictionary() ?? [];

    private bool isStopped = baseline?.IsStopped ?? false;
    private long acts;
    private long approvedActs;

    public void Visit(DecisionLogEntry entry)
    {
        switch (entry.Kind)
        {
            case DecisionLogKind.EmergencyStop or DecisionLogKind.Resumed:
                isStopped = entry.Kind == DecisionLogKind.EmergencyStop;
                break;
            case DecisionLogKind.AgentStarted:
                running.Add(entry.Agent);
                break;
            case DecisionLogKind.AgentStopped:
                running.Remove(entry.Agent);
                break;
            case DecisionLogKind.ModelCall when entry.Agent.Length == 0:
                if (isStopped) findings.Add($"entry {entry.Sequence}: a model was called for {entry.By} during a stop");
                break;
            case DecisionLogKind.ExtensionAct when isStopped:
                findings.Add($"entry {entry.Sequence}: {entry.By} has acted during a stop");
                break;
            case DecisionLogKind.ModelCall or DecisionLogKind.Read when isStopped || !running.Contains(entry.Agent):
                findings.Add($"entry {entry.Sequence}: {entry.Agent} has made a call during a stop");
                break;
            case DecisionLogKind.Decision when entry.Decision is { } decision:
                VisitDecision(entry, decision);
                break;
        }
    }

    public AuditCheck Finish() => findings.ToCheck($"acts: {acts}, with an approval: {approvedActs}");

    /// <summary>Returns the state from which an audit can go on without the visited entries.</summary>
    public ApprovalBaseline ToBaseline() => new()
    {
        IsStopped = isStopped,
        Running = { running },
        Open = { open.Values },
        Rollbacks = { rollbacks },
        ApprovedAttempts = { approvedAttempts },
    };

    private void VisitDecision(DecisionLogEntry entry, Decision decision)
    {
        var before = open.GetValueOrDefault(decision.Id);
        if (decision.Approval is { } approval && !approval.Equals(before?.Approval) && approval.By == entry.By)
            approvedAttempts[decision.Id] = decision.Attempts + 1;
        if (decision is { State: DecisionState.Failed, Undo: { } undo } && open.ContainsKey(decision.UndoneBy))
            rollbacks[decision.UndoneBy] = undo;

        if (decision.State == DecisionState.Started && (before?.State != decision.State || before.Attempts != decision.Attempts))
        {
            acts++;
            if (decision.Approval is not null) approvedActs++;
            if (FindFault(decision, before, entry.AtMs) is { } fault) findings.Add($"decision {decision.Id} {fault}");
        }

        open[decision.Id] = decision;
        if (decision.IsOpen()) return;
        open.Remove(decision.Id);
        rollbacks.Remove(decision.Id);
        approvedAttempts.Remove(decision.Id);
    }

    private string? FindFault(Decision started, Decision? before, long atMs)
    {
        var approvedAttempt = approvedAttempts.GetValueOrDefault(started.Id);
        if (isStopped || !(running.Contains(started.Agent) || started.IsOverride())) return "began during a stop";
        if (before?.State != DecisionState.Scheduled) return "began without being scheduled";
        if (before.Digest != started.ComputeDigest()) return "ran another call than was logged";
        if (!started.Idempotent && started.Attempts > Math.Max(1, approvedAttempt))
        {
            return "was repeated without an approval";
        }

        if (started.Approval is not null)
            return approvedAttempt > 0 && started.HasValidApproval(atMs) ? null : "ran with an invalid approval";
        if (rollbacks.TryGetValue(started.Id, out var undo) && undo.Equals(started.Call)) return null;
        if (started.Votes.Count > 0 && !VoteCore.Count(chainId, started).HasPassed) return "ran without enough valid votes";
        return AutonomyCore.FindApprovalReason(started) is { } reason
            ? $"ran without an approval, although {reason}"
            : null;
    }
}
