using System.Text.Json;
using Vivim.Actors.Workers;
using Vivim.Agents.Ai.Tools;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Health;

/// <summary>
/// The remedies for a node's disk and backups. Each has a worker run its scheduled jobs early, and only while the problem
/// exists. The jobs are durable tasks under the call's key, so a call that is repeated after its timeout waits for the same.
/// </summary>
internal sealed class StorageTools(ClusterAccess cluster)
{
    private static readonly JsonElement NodeSchema = JsonElement.Parse("""
        {
          "type": "object",
          "properties": { "node": { "type": "string", "maxLength": 128 } },
          "required": ["node"],
          "additionalProperties": false
        }
        """);

    public IEnumerable<Tool> Create() =>
    [
        CreateDiskTool(
            Remedy.CompactDatabases,
            "Gives the unused space in a node's databases back to its nearly full disk. It deletes no data.",
            V1.ToolEffect.Compensable,
            WorkerJobs.FreeSpace),
        CreateDiskTool(
            Remedy.DeleteExpired,
            "Deletes the unwanted files and expired messages of a node with a nearly full disk now, and compacts its databases.",
            V1.ToolEffect.Irreversible,
            WorkerJobs.SweepContent, WorkerJobs.MessageUpkeep, WorkerJobs.FreeSpace),

        // It may displace the oldest backup, but only as the scheduled one should have done by now.
        new Tool(Remedy.MakeBackup, "Has a node make and test its overdue backup now.", NodeSchema, MakeBackup)
        {
            Effect = V1.ToolEffect.Compensable,
            IsIdempotent = true,
            Timeout = TimeSpan.FromMinutes(3),
            Verify = (arguments, cancellation) => Verify(GetNode(arguments), FindBackupIssue, cancellation),
        },
    ];

    private static string GetNode(JsonElement arguments) => arguments.GetProperty("node").GetString()!;

    private static NetworkIssue? FindDiskIssue(string node, NodeMetrics metrics) =>
        metrics.LowDisk is { } disk ? NodeDiagnosisCore.Diagnose(node, disk) : null;

    /// <summary>It looks at the folder alone, as if the worker were idle.</summary>
    private static NetworkIssue? FindBackupIssue(string node, NodeMetrics metrics) => metrics.Backups is { } backups
        ? NodeDiagnosisCore.Diagnose(node, backups, new WorkerReading("", WorkerState.Running, HealthStatus.Unknown, "", 0))
        : null;

    private Tool CreateDiskTool(string name, string description, V1.ToolEffect effect, params string[] jobs)
    {
        return new Tool(name, description, NodeSchema, Run)
        {
            Effect = effect,
            IsIdempotent = true,
            Timeout = TimeSpan.FromSeconds(20),
            Verify = (arguments, cancellation) => Verify(GetNode(arguments), FindDiskIssue, cancellation),
        };

        async Task<string> Run(JsonElement arguments, string key, CancellationToken cancellation)
        {
            var node = GetNode(arguments);
            var isLow = (await cluster.RequireMetrics(node, cancellation)).LowDisk is not null;
            return await RunJobs(WorkerJobs.GetGcWorker(node), isLow ? jobs : [], key, cancellation);
        }
    }

    private async Task<string> MakeBackup(JsonElement arguments, string key, CancellationToken cancellation)
    {
        var node = GetNode(arguments);
        var metrics = await cluster.RequireMetrics(node, cancellation);
        if (metrics.Backups is null)
        {
            throw new NothingDoneException($"node {node} makes no backups: start it with --backups FOLDER");
        }

        var issue = FindBackupIssue(node, metrics);
        if (issue?.Kind == IssueKind.BackupBlocked) throw new NothingDoneException(issue.ToLine());
        return await RunJobs(
            WorkerJobs.GetBackupWorker(node), issue is null ? [] : [WorkerJobs.CreateBackup], key, cancellation);
    }

    private async Task<string> RunJobs(string worker, string[] jobs, string key, CancellationToken cancellation)
    {
        if (jobs.Length == 0) return JsonSerializer.Serialize(new { changed = false });
        List<string> outcomes = [];
        foreach (var job in jobs)
        {
            // A backup's outcome goes on to list all that no backup holds.
            var outcome = await cluster.RunJob(worker, job, key, cancellation);
            outcomes.Add(outcome[..Math.Min(outcome.Length, NodeEndpoint.MaxCauseLength)]);
        }

        return JsonSerializer.Serialize(new { changed = true, outcomes });
    }

    private async Task<string?> Verify(
        string node, Func<string, NodeMetrics, NetworkIssue?> find, CancellationToken cancellation)
    {
        try
        {
            return find(node, await cluster.RequireMetrics(node, cancellation))?.ToLine();
        }
        catch (NothingDoneException e)
        {
            return e.Message;
        }
    }
}
