using System.CommandLine;
using Spectre.Console;
using Vivim.Cli.Commands.Overseeing.Auditing;
using Vivim.Cli.Output;
using Vivim.Cli.Usage;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary><c>vivim audit</c>: has the node check the agents' decision log.</summary>
internal static class AuditCommand
{
    public static Command Build(CommandRunner vivim)
    {
        var command = new DefaultCommand(
            "audit", "Check the agents' log: completeness, approvals, budgets, disparities and costs")
        {
            SegmentCommands.Export(vivim),
            SegmentCommands.Verify(vivim),
            SegmentCommands.Show(vivim),
        };
        return vivim.OperateAgents(command, async (agents, context, cancellationToken) =>
        {
            var report = await agents.AuditAgentsAsync(new(), cancellationToken);
            context.ShowAnswer(report, page => WriteReport(page, report));
            if (report.Passed) return;
            var failed = report.Checks.Where(check => check.Findings.Count > 0).Select(check => check.Name);
            throw new CommandFailedException("AUDIT_FAILED", $"the audit has findings in: {string.Join(", ", failed)}");
        });
    }

    private static void WriteReport(Page page, V1.AuditReport report)
    {
        page.Fields(
        [
            ("log entries", report.Entries),
            ("anchored", report.AnchoredEntries),
            ("anchored by", report.AnchorSender.NullIfEmpty()),
        ]);
        if (report.ArchivedEntries > 0) page.Line($"{report.ArchivedEntries} of the entries lie in segments.");
        if (report.DeletedThrough > 0) page.Line($"Entries 1 to {report.DeletedThrough} are deleted, and not checked.");
        foreach (var check in report.Checks)
        {
            var passed = check.Findings.Count == 0;
            var color = passed ? Color.Green : Color.Red;
            page.Line($"", $"{(passed ? "PASS" : "FAIL")}", $"  {check.Name}: {check.Summary}", color);
            foreach (var finding in check.Findings) page.Line($"      - {finding}");
        }
    }
}
