using Vivim.Agents.Decisions;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Auditing;

/// <summary>
/// Finds cohorts against which an agent proposes acts more often than against the rest. A finding is a reason to look
/// at those decisions, and no proof of bias: one cohort may really send more spam.
/// </summary>
internal sealed class DisparityAudit
{
    private const int MinTasks = 30;

    /// <summary>Below this many acts, the normal approximation would turn a single label into a finding.</summary>
    private const int MinActs = 5;

    /// <summary>The four-fifths rule.</summary>
    private const double MinRatio = 1.25;

    /// <summary>Stricter than the usual 1.96, because an audit makes many comparisons.</summary>
    private const double MinZScore = 3;

    private readonly Dictionary<Cohort, Rate> rates = [];
    private Decision? lastCounted;
    private bool hasActed;

    /// <summary>Counts each task once. One commit logs all decisions of a task, so they follow each other.</summary>
    public void Visit(DecisionLogEntry entry)
    {
        if (entry.Decision is not { Task.Cohorts.Count: > 0, State: not DecisionState.Refused } decision) return;
        if (decision.Id != entry.Sequence || decision.BeginsTask() || decision.FailedReviews > 0) return;

        var isNewTask =
            lastCounted is null || lastCounted.Agent != decision.Agent || lastCounted.Task.Id != decision.Task.Id;
        if (isNewTask) hasActed = false;
        var isFirstAct = !hasActed && decision.Call is not null;
        hasActed |= isFirstAct;
        lastCounted = decision;
        foreach (var (trait, value) in decision.Task.Cohorts)
        {
            var cohort = new Cohort(decision.Agent, trait, value);
            var rate = rates.GetValueOrDefault(cohort);
            rates[cohort] = new Rate(rate.Acts + (isFirstAct ? 1 : 0), rate.Tasks + (isNewTask ? 1 : 0));
        }
    }

    public AuditCheck Finish()
    {
        var findings = new Findings("disparities");
        var compared = 0;
        foreach (var trait in rates.GroupBy(cohort => cohort.Key with { Value = "" }))
        {
            var all = new Rate(trait.Sum(cohort => cohort.Value.Acts), trait.Sum(cohort => cohort.Value.Tasks));
            foreach (var (cohort, own) in trait)
            {
                var rest = new Rate(all.Acts - own.Acts, all.Tasks - own.Tasks);
                if (own.Tasks < MinTasks || rest.Tasks < MinTasks) continue;
                compared++;
                if (IsDisparate(own, rest, all))
                {
                    findings.Add(
                        $"{cohort.Agent} proposes an act for {own} tasks with {cohort.Trait} {cohort.Value}, but {rest} others");
                }
            }
        }

        return findings.ToCheck($"cohorts: {rates.Count}, large enough to compare: {compared}");
    }

    /// <summary>A pooled two-proportion z-test.</summary>
    private static bool IsDisparate(Rate own, Rate rest, Rate all)
    {
        var standardError = Math.Sqrt(all.Share * (1 - all.Share) * ((1.0 / own.Tasks) + (1.0 / rest.Tasks)));
        return own.Acts >= MinActs && own.Share > MinRatio * rest.Share
            && own.Share - rest.Share > MinZScore * standardError;
    }

    private sealed record Cohort(string Agent, string Trait, string Value);

    private readonly record struct Rate(long Acts, long Tasks)
    {
        public double Share => (double)Acts / Tasks;

        public override string ToString() => $"{Acts} of {Tasks}";
    }
}
