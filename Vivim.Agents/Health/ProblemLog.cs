using Microsoft.Extensions.Logging;

namespace Vivim.Agents.Health;

/// <summary>Logs each lasting problem once, and its end. Not thread-safe.</summary>
internal sealed class ProblemLog(ILogger log)
{
    private Dictionary<string, NetworkIssue> logged = [];

    public void Update(IReadOnlyList<NetworkIssue> lasting)
    {
        var current = lasting.ToDictionary(issue => issue.Id);

        // The event's name keeps the log from counting one problem as a repeat of another.
        foreach (var issue in lasting.Where(issue => !logged.ContainsKey(issue.Id)))
        {
            log.LogWarning(new EventId(0, issue.Id), "the health agent finds a problem: {Problem}", issue.ToLine());
        }

        foreach (var issue in logged.Values.Where(issue => !current.ContainsKey(issue.Id)))
        {
            log.LogInformation("the health agent no longer finds that {Problem}", issue.Description);
        }

        logged = current;
    }
}
