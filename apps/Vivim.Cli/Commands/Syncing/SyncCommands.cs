using System.CommandLine;
using Vivim.Cli.Commands.Talking;
using Vivim.Cli.Output;
using Vivim.Cli.Usage;
using Vivim.Devices.Replicas;
using Vivim.Protocol;
using Vivim.Sync.Compaction;
using Vivim.Sync.Documents;
using Vivim.Sync.Sessions;

namespace Vivim.Cli.Commands.Syncing;

/// <summary><c>vivim sync [status|conflicts|compact]</c>.</summary>
internal static class SyncCommands
{
    public static Command Build(CommandRunner vivim)
    {
        var command = new DefaultCommand("sync", "Exchange drafts, lists, bookmarks and read marks with your other devices")
        {
            Status(vivim),
            Conflicts(vivim),
            CompactCommand.Build(vivim),
        };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            using var device = await DeviceFolder.OpenAsync(context, key, cancellationToken);
            using var replica = await ReplicaFolder.OpenAsync(context, key, cancellationToken);
            var report = await replica.SyncAsync(device, cancellationToken);
            await new PreferenceCopy(context, key).SyncAsync(cancellationToken);
            var status = replica.ReadStatus();
            var conflicts = replica.ListConflicts().Count;
            var dropped = report.Compaction?.Dropped ?? 0;
            context.Terminal.Show(
                new
                {
                    report.Received,
                    report.Sent,
                    report.Rounds,
                    report.IsEqual,
                    conflicts,
                    dropped,
                    digest = $"{status.Digest}",
                },
                ("received", report.Received),
                ("sent", report.Sent),
                ("dropped", dropped > 0 ? dropped : null),
                ("conflicts", conflicts > 0 ? $"{conflicts}; see: vivim sync conflicts" : null),
                ("digest", status.Digest));
            Warn(context.Terminal, report, status);
            return ExitCodes.Success;
        });
    }

    /// <summary>Names what a synchronisation has left open.</summary>
    public static void Warn(Terminal terminal, ReplicaReport report, ReplicaStatus status)
    {
        foreach (var warning in report.Warnings) terminal.Warn(warning);
        if (report.HasNewLog) terminal.Warn("this device's store is an old copy, so it has begun a new log");
        if (status.Locked > 0)
        {
            terminal.Warn(
                $"this device has no key for {status.Locked} changes: run 'vivim sync' on an older device and then here, "
                + "or 'vivim messages restore'. If none of your devices opens them, they are forged");
        }

        if (status.Invalid > 0) terminal.Warn($"{status.Invalid} changes are forged or invalid, and have no effect");
        if (report.Compaction is { Obstacle: not Obstacle.None })
        {
            terminal.Warn("your logs cannot be compacted, and so keep growing. For the cause, run: vivim sync compact");
        }

        if (!report.IsEqual)
        {
            terminal.Warn(
                "the operator's digest still differs: sync again. Changes by a former key move only with your signing key");
        }
    }

    private static Command Status(CommandRunner vivim) =>
        vivim.UseReplica(new Command("status", "Show this device's digest"), (replica, context) =>
        {
            var status = replica.ReadStatus();
            var conflicts = replica.ListConflicts().Count;
            context.Terminal.Show(
                new
                {
                    digest = $"{status.Digest}",
                    status.Operations,
                    status.Logs,
                    status.Pending,
                    conflicts,
                    status.Locked,
                    status.Invalid,
                    status.SyncedMs,
                },
                ("digest", status.Digest),
                ("changes", status.Operations),
                ("logs", status.Logs),
                ("not yet sent", status.Pending),
                ("conflicts", conflicts),
                ("without a key", status.Locked > 0 ? status.Locked : null),
                ("invalid", status.Invalid > 0 ? status.Invalid : null),
                ("last equal", status.SyncedMs > 0 ? UtcTime.Of(status.SyncedMs) : "never"));
        });

    private static Command Conflicts(CommandRunner vivim)
    {
        var accept = new Option<bool>("--accept") { Description = "Keep each winner, and drop the other versions" };
        var command = new Command("conflicts", "Show your devices' concurrent changes, and which won") { accept };
        return vivim.UseReplica(command, (replica, context) =>
        {
            var conflicts = replica.ListConflicts();
            var forks = replica.ListForks();
            context.Terminal.Show(new { conflicts = conflicts.Select(ToJson), forks }, page =>
            {
                foreach (var conflict in conflicts) Print(page, conflict);
                foreach (var fork in forks)
                {
                    page.Line(
                        $"log {fork.Log}: copies of one store have signed {fork.Operations} changes as {fork.Sequence}");
                }

                if (conflicts.Count + forks.Count == 0) page.Line($"No conflicts.");
            });
            if (conflicts.Count == 0) return;
            if (!context.Arguments.GetValue(accept))
            {
                context.Terminal.Remark($"Change an entry again to settle it, or keep all winners with --accept.");
                return;
            }

            // An entry with an unsent edit shows that edit, which must stay.
            foreach (var conflict in conflicts.Where(one => replica.Find(one.Key) is { IsPending: false }))
            {
                replica.Write([conflict.Key], conflict.Outcome.Winner.Value);
            }

            context.Terminal.Remark($"The winners are kept. Send that to your other devices with: vivim sync");
        });
    }

    private static object ToJson(EntryConflict conflict) => new
    {
        conflict.Key.Document,
        conflict.Key.Name,
        conflict.Key.Item,
        rule = KebabCase.Of($"{conflict.Outcome.Rule}"),
        winner = ToJson(conflict.Outcome.Winner),
        losers = conflict.Outcome.Losers.Select(ToJson),
    };

    private static object ToJson(Write write) =>
        new { cid = SyncMessages.ToCid(write.Id), changedMs = write.Clock / 1_000, write.Value };

    private static void Print(Page page, EntryConflict conflict)
    {
        var (key, outcome) = conflict;
        var rule =
            outcome.Rule == Protocol.V1.ResolutionRule.Latest ? "the later change wins" : "a change wins over a removal";
        page.Line($"{key.Document} {key.Name}{(key.Item.Length > 0 ? $" {key.Item}" : "")}: {rule}");
        foreach (var (rank, write) in outcome.Losers.Prepend(outcome.Winner).Index())
        {
            var change = write.Value is null ? "removed" : "written";
            page.Line($"{(rank == 0 ? "won" : "lost")}: {change} at {UtcTime.Of((long)(write.Clock / 1_000))}");
            if (write.Value is { Length: > 0 } text) page.Quote(text);
        }

        page.Line($"");
    }
}
