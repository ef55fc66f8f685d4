using System.CommandLine;
using Vivim.Cli.Commands.Inspecting;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Cli.Commands.Starting;

/// <summary><c>vivim id history</c>: every key that an identity has had, and which changes can still be undone.</summary>
internal static class KeyHistoryCommand
{
    public static Command Build(CommandRunner vivim)
    {
        var who = IdentityCommands.Who();
        var prove = new Option<bool>("--prove") { Description = "Verify every operation, and that none is missing" };
        var trusted = GenesisCommand.Trusted();
        var command = new Command("history", "List somebody's key operations") { who, prove, trusted };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var did = await context.ResolveForReadingAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            var file = context.Arguments.GetValue(trusted);
            var genesis = context.Arguments.GetValue(prove) || file is not null
                ? await GenesisCommand.TrustedOrNodesAsync(context, file, cancellationToken)
                : null;
            if (genesis is not null) await ChainStall.TryAwaitCertifiedAsync(context, cancellationToken);
            var history = await context.Client.GetKeyHistoryAsync(did, genesis, cancellationToken) ?? throw People.NotRegistered(did);
            var operations = history.Entries.Select(entry => ViewOf(entry, history));
            context.Terminal.Show(new { did = $"{did}", proven = genesis is not null, history.Height, operations }, text =>
            {
                text.Table(
                    ["operation", "height", "signing key", "state"],
                    history.Entries.Select(
                        entry => (object[])[entry.Number, entry.Height, Did.OfKey(entry.Keys.SigningKey), StateOf(entry, history)]));
                if (genesis is not null) text.Line($"Proven complete as of height {history.Height} of {genesis.ChainId}.");
            });
            return ExitCodes.Success;
        });
    }

    private static object ViewOf(KeyLogEntry entry, KeyHistory history) => new
    {
        entry.Number,
        entry.Previous,
        entry.Height,
        signingKey = Did.OfKey(entry.Keys.SigningKey).ToString(),
        rotationKeys = entry.Keys.RotationKeys.Select(key => Did.OfKey(key).ToString()),
        undoneBy = entry.UndoneBy > 0 ? entry.UndoneBy : (uint?)null,
        openUntilMs = entry.IsOpen(history.TimeMs) ? entry.OpenUntilMs : (long?)null,
    };

    private static string StateOf(KeyLogEntry entry, KeyHistory history) =>
        entry.UndoneBy > 0 ? $"undone by {entry.UndoneBy}"
        : entry.IsOpen(history.TimeMs) ? $"open until {UtcTime.Of(entry.OpenUntilMs)}"
            + (history.ReplacesRecoveryKey(entry) ? "; replaces the recovery code" : "")
        : "final";
}
