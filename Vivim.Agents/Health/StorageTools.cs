using System.Text.Json;
using Vivim.Actors.Workers;
using Vivim.Extensions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Health;

/// <summary>
/// The remedies for a node's disk and backups. Each runs the jobs that a worker declares for the sign, and only while the
/// problem exists. The jobs are durable tasks under the call's key, so a call that is repeated after its timeout waits
/// for the same.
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
            [V1.AgentPermission.Alone]),
        CreateDiskTool(
            Remedy.DeleteExpired,
            "Deletes the unwanted files and expired messages of a node with a nearly full disk now, and compacts its databases.",
            V1.ToolEffect.Irreversible,
            [V1.AgentPermission.WithApproval, V1.AgentPermission.Alone]) with
        {
            FindApprovalReason = _ => "the act is irreversible",
        },

        // It may displace the oldest backup, but only as the scheduled one should have done by now.
        new Tool(Remedy.MakeBackup, "Has a node make and test its overdue backup now.", NodeSchema, MakeBackup)
        {
            Effect = V1.ToolEffect.Compensable,
            IsIdempotent = true,
            Timeout = TimeSpan.FromMinutes(3),
            Verify = (arguments, _, cancellation) => Verify(GetNode(arguments), FindBackupIssue, cancellation),
        },
    ];

    private static string GetNode(JsonElement arguments) => arguments.GetProperty("node").GetString()!;

    private static NetworkIssue? FindDiskIssue(string node, NodeMetrics metrics) =>
        metrics.LowDisk is { } disk ? NodeDiagnosisCore.Diagnose(node, disk, keeper: null) : null;

    /// <summary>It looks at the folder alone, as if the worker were idle.</summary>
    private static NetworkIssue? FindBackupIssue(string node, NodeMetrics metrics) => metrics.Backups is { } backups
        ? NodeDiagnosisCore.Diagnose(
            node, backups, new WorkerReading("WORKER", WorkerState.Running, HealthStatus.Unknown, "", 0))
        : null;

    /// <param name="kinds">The kinds of job to run, in this order.</param>
    private Tool CreateDiskTool(string name, string description, V1.ToolEffect effect, V1.AgentPermission[] kinds)
    {
        return new Tool(name, description, NodeSchema, Run)
        {
            Effect = effect,
            IsIdempotent = true,
            Timeout = TimeSpan.FromSeconds(20),
            Verify = (arguments, _, cancellation) => Verify(GetNode(arguments), FindDiskIssue, cancellation),
        };

        async Task<string> Run(JsonElement arguments, string key, CancellationToken cancellation)
        {
            var node = GetNode(arguments);
            var isLow = (await cluster.RequireMetrics(node, cancellation)).LowDisk is not null;
            return await RunJobs(node, Sign.MissingDisk, isLow ? kinds : [], key, cancellation);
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
        return await RunJobs(node, Sign.BackupAge, issue is null ? [] : [V1.AgentPermission.Alone], key, cancellation);
    }

    private async Task<string> RunJobs(
        string node, string sign, V1.AgentPermission[] kinds, string key, CancellationToken cancellation)
    {
        if (kinds.Length == 0) return JsonSerializer.Serialize(new { changed = false });
        var worker = (await cluster.CollectMetrics(cancellation)).FindKeeper(node, sign)
            ?? throw new NothingDoneException($"no worker of node {node} that looks after {sign} answers");
        var jobs = kinds.SelectMany(kind => worker.Controls.Jobs.Where(job => job.Lowers == sign && job.Permission == kind));
        List<string> outcomes = [];
        foreach (var job in jobs)
        {
            // A backup's outcome goes on to list all that no backup holds.
            var outcome = await cluster.RunJob(worker.Id, job.Name, key, cancellation);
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
