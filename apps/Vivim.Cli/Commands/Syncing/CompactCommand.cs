using System.CommandLine;
using Vivim.Cli.Commands.Talking;
using Vivim.Cli.Output;
using Vivim.Sync.Compaction;

namespace Vivim.Cli.Commands.Syncing;

/// <summary><c>vivim sync compact</c>.</summary>
internal static class CompactCommand
{
    public static Command Build(CommandRunner vivim)
    {
        var force = new Option<bool>("--force")
        {
            Description = "Give up changes that no device can deliver",
        };
        var command = new Command("compact", "Drop replaced and deleted texts from your logs now") { force };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            using var device = await DeviceFolder.OpenAsync(context, key, cancellationToken);
            using var replica = await ReplicaFolder.OpenAsync(context, key, cancellationToken);
            var report = await replica.CompactAsync(device, context.Arguments.GetValue(force), cancellationToken);
            var outcome = report.Compaction ?? new CompactionOutcome(Obstacle.None);
            if (outcome.Obstacle != Obstacle.None)
            {
                throw new CommandFailedException("SYNC_NOT_COMPACTED", Explain(outcome.Obstacle));
            }

            var status = replica.ReadStatus();
            context.Terminal.Show(
                new { outcome.Dropped, outcome.DroppedBytes, status.Operations, digest = $"{status.Digest}" },
                ("dropped", outcome.Dropped),
                ("freed bytes", outcome.DroppedBytes),
                ("changes", status.Operations),
                ("digest", status.Digest));
            SyncCommands.Warn(context.Terminal, report, status);
            return ExitCodes.Success;
        });
    }

    private static string Explain(Obstacle obstacle) => obstacle switch
    {
        Obstacle.MissingKey =>
            "this device has no key for some changes: run 'vivim sync' on an older device and then here. "
            + "If none has the key, use --force",
        Obstacle.MissingOperations =>
            "your operator lacks changes that the last checkpoint keeps: sync on your other devices and with your "
            + "signing key, and then here. If none has them, --force gives them up",
        Obstacle.WithheldOperations =>
            "your operator lacks changes by a former key: sync with your signing key. If they are forged, use --force",
        _ => "what you still keep is too much for a checkpoint, or for the operator's sync.max-bytes: remove drafts, "
            + "list items or bookmarks, and try again",
    };
}
