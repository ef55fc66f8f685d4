using System.CommandLine;
using Vivim.Cli.Commands.Starting;
using Vivim.Cli.Output;
using Vivim.Cli.Usage;
using Vivim.Protocol.Governance;

namespace Vivim.Cli.Commands.Governing;

/// <summary><c>vivim wallet balance|send</c> (docs/guides/governance.md).</summary>
internal static class WalletCommands
{
    public static Command Build(CommandRunner vivim)
    {
        var who = IdentityCommands.WhoOrSelf();
        var balance = vivim.Run(
            new Command("balance", "Show somebody's tokens") { who },
            (context, cancellationToken) => ShowBalanceAsync(context, context.Arguments.GetValue(who), cancellationToken));
        return vivim.Run(
            new DefaultCommand("wallet", "Show your tokens, or send some") { balance, Send(vivim) },
            (context, cancellationToken) => ShowBalanceAsync(context, who: null, cancellationToken));
    }

    private static async Task<int> ShowBalanceAsync(
        CommandContext context, string? who, CancellationToken cancellationToken)
    {
        await context.RequireTokensAsync(cancellationToken);
        var did = await context.FindHolderAsync(who, cancellationToken);
        var answer = await context.Client.GetBalanceAsync(did, cancellationToken);
        context.Terminal.Show(
            new { did = $"{did}", balance = $"{answer.Balance}", height = answer.Height },
            ("account", did),
            ("balance", TokenAmount.Format(answer.Balance)),
            ("height", answer.Height));
        return ExitCodes.Success;
    }

    private static Command Send(CommandRunner vivim)
    {
        var who = IdentityCommands.Who();
        var amount = GovernanceArguments.Amount();
        var fee = GovernanceArguments.Fee();
        var command = new Command("send", "Send tokens. Nothing can undo this") { who, amount, fee };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenAccountKey();
            var governance = await context.RequireTokensAsync(cancellationToken);
            var recipient = await context.FindRecipientAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            var units = context.Arguments.GetValue(amount);
            var paid = context.Arguments.GetValue(fee) ?? governance.MinFee;
            var sender = await context.OpenAccountAsync(key, cancellationToken);
            var receipt = await context.SendAsync(
                sender, () => sender.TransferAsync(recipient, units, paid, cancellationToken), cancellationToken);
            context.Terminal.Show(
                new
                {
                    sender = $"{sender.Did}",
                    recipient = $"{recipient}",
                    amount = $"{units}",
                    fee = $"{paid}",
                    height = receipt.Height,
                    transactionId = receipt.TransactionId,
                },
                ("from", sender.Did),
                ("to", recipient),
                ("amount", TokenAmount.Format(units)),
                ("fee", paid == 0 ? null : TokenAmount.Format(paid)),
                ("height", receipt.Height),
                ("transaction", receipt.TransactionId));
            return ExitCodes.Success;
        });
    }
}
