using Vivim.Protocol.V1;

namespace Vivim.Agents.Incidents;

/// <summary>An incident to store.</summary>
/// <param name="IsNews">Whether a person should hear of the change.</param>
internal sealed record IncidentChange(Incident Incident, bool IsNews);

/// <summary>Decides which incidents open, change and end.</summary>
internal static class IncidentCore
{
    /// <summary>A summary may hold a figure that changes with every reading, and each change costs a write.</summary>
    private const long RewordAfterMs = 60_000;

    /// <param name="lasting">The problems that have outlasted the grace period, as new incidents.</param>
    /// <param name="present">All problems. After a restart, an old one is in its grace period again, and has not ended.</param>
    public static List<IncidentChange> Compare(
        IReadOnlyList<Incident> open, IReadOnlyList<Incident> lasting, IReadOnlySet<string> present, long nowMs)
    {
        var changes = open.Where(incident => !present.Contains(incident.Problem))
            .Select(incident => new IncidentChange(new Incident(incident) { ResolvedMs = nowMs }, IsNews: true))
            .ToList();
        foreach (var found in lasting)
        {
            if (open.FirstOrDefault(incident => incident.Problem == found.Problem) is not { } known)
            {
                changes.Add(new IncidentChange(found.Clone(), IsNews: true));
            }
            else if (found.Draft != known.Draft || (found.Summary != known.Summary && nowMs - known.UpdatedMs >= RewordAfterMs))
            {
                var reworded = new Incident(found) { Id = known.Id, OpenedMs = known.OpenedMs, Analysis = known.Analysis };
                changes.Add(new IncidentChange(reworded, IsNews: found.Draft != known.Draft));
            }
        }

        return changes;
    }
}
