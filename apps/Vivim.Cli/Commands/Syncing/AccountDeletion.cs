using System.CommandLine;
using Vivim.Cli.Commands.Talking;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Devices.Circles;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Governance;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Syncing;

/// <summary><c>vivim account delete</c>.</summary>
internal static class AccountDeletion
{
    private const string Consequences =
        "Nodes hide the account at once, and erase its texts, files, messages, threads and grants after 72 hours. "
        + "All its devices and AI clients are signed out, and its pushes stop. "
        + "The chain keeps its DID, keys, devices and domain, and whom it followed, answered, paid or reacted to, and when. "
        + "Others keep the messages and files that they have, and open reports keep their evidence. "
        + "For a copy that you can read, first run: vivim account export FOLDER --private";

    public static Command Build(CommandRunner vivim)
    {
        var yes = new Option<bool>("--yes") { Description = "Do not ask" };
        var command = new Command("delete", "With your signing key: delete your account. The recovery code undoes that for 72 hours")
        {
            yes,
        };
        return vivim.Act(command, async (person, context, cancellationToken) =>
        {
            var losses = await ListLossesAsync(context, person, cancellationToken);
            if (context.Arguments.GetValue(yes)) losses.ForEach(context.Terminal.WarnOfEffect);
            else await ConfirmAsync(context.Terminal, person, [Consequences, .. losses], cancellationToken);

            var receipt = await person.DeleteAccountAsync(cancellationToken);
            new KnownChanges(context.Keys, person.Did).Add(KnownChanges.NameOfDeletion(receipt.Height));
            var openUntilMs = (await context.Client.GetIdentityAsync(person.Did, cancellationToken)).Deletion?.OpenUntilMs;
            context.Terminal.Show(
                new { did = $"{person.Did}", openUntilMs, receipt.Height, receipt.TransactionId },
                ("deleted", person.Did), ("undo window", openUntilMs is { } until ? $"open until {UtcTime.Of(until)}" : null),
                ("height", receipt.Height), ("transaction", receipt.TransactionId));
            context.Terminal.Remark($"To undo it: vivim id recover NEW-KEY --recovery FILE");
            context.Terminal.Remark($"This machine keeps its copies of your posts and messages in {context.Keys.Folder}.");
        });
    }

    private static async Task ConfirmAsync(Terminal terminal, Person person, List<string> warnings, CancellationToken cancellationToken)
    {
        if (!terminal.Input.IsInteractive)
        {
            throw new CommandFailedException("NOT_CONFIRMED", $"nothing was done; to delete it, add --yes. {string.Join(". ", warnings)}");
        }

        warnings.ForEach(terminal.Warn);
        if (!await terminal.ConfirmAsync($"Delete {person.Did}?", cancellationToken))
        {
            throw new CommandFailedException("NOT_CONFIRMED", "nothing was done");
        }
    }

    private static async Task<List<string>> ListLossesAsync(CommandContext context, Person person, CancellationToken cancellationToken)
    {
        List<string> losses = [];
        var identity = await context.Client.GetIdentityAsync(person.Did, cancellationToken);
        if (identity.RotationKeys.All(key => key == identity.SigningKey))
        {
            losses.Add("This account has no recovery code, so nothing can undo its deletion");
        }

        if (await DescribeTokensAsync(context.Client, person, cancellationToken) is { } tokens) losses.Add(tokens);
        using var key = context.OpenKey();
        if (identity.Deletion is not null) return losses;
        if (!DeviceFolder.Exists(context, key)) return losses;

        using var device = await DeviceFolder.OpenAsync(context, key, cancellationToken);
        await device.SyncAsync(MailboxClaim.IfMissing, cancellationToken);
        var owned = device.ListCircles(V1.CircleRole.Owner).Select(circle => circle.ShownName()).ToList();
        if (owned.Count > 0)
        {
            losses.Add(
                $"After 72 hours, your circles {string.Join(", ", owned)} pass to their oldest admin or member; "
                + "to choose who, see: vivim circle --help");
        }

        return losses;
    }

    private static async Task<string?> DescribeTokensAsync(VivimClient client, Person person, CancellationToken cancellationToken)
    {
        var balance = (await client.GetBalanceAsync(person.Did, cancellationToken)).Balance;
        var hasStake = await HasStakeAsync(client, person, cancellationToken);
        return balance == 0 && !hasStake
            ? null
            : $"Your {TokenAmount.Format(balance)}{(hasStake ? " and your stake" : "")} will be lost for good; see: vivim wallet --help";
    }

    private static async Task<bool> HasStakeAsync(VivimClient client, Person person, CancellationToken cancellationToken)
    {
        try
        {
            var stake = await client.GetStakeAsync(person.Did, cancellationToken);
            return stake.Delegations.Count + stake.Unbonding.Count > 0;
        }
        catch (VivimException e) when (e.Reason == ErrorReason.TokensMissing.Name)
        {
            return false;
        }
    }
}
