using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Commands;

/// <summary><c>vivim id register|invite|show</c>: identities on the chain.</summary>
internal static class IdentityCommands
{
    public static Command Build(CommandRunner vivim)
    {
        var register = new Command("register", "Register the identity of the key that --key names");
        vivim.Run(register, RegisterAsync);

        var who = Who();
        var show = new Command("show", "Show somebody's identity and account") { who };
        vivim.Run(show, (context, cancellationToken) => ShowAsync(context, context.Arguments.GetRequiredValue(who), cancellationToken));
        return new Command("id", "Identities on the chain") { register, Invite(vivim), show };
    }

    /// <summary>The argument that names a person.</summary>
    public static Argument<string> Who(string name = "WHO") => new(name) { Description = "A key's name, a did:key or a did:vivim" };

    private static Command Invite(CommandRunner vivim)
    {
        var invited = new Argument<Did>("KEY")
        {
            Description = "The newcomer's did:key",
            CustomParser = static result => ValidatorCommands.ParseKey(result.Tokens[0].Value, result),
        };
        var asValidator =
            new Option<bool>("--as-validator") { Description = "--key names a validator's key: spend one of its invitations" };
        var command = new Command("invite", "Let a new key register without work") { invited, asValidator };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            var did = context.Arguments.GetValue(invited);
            var receipt = await context.Client.As(key).InviteAsync(did, context.Arguments.GetValue(asValidator), cancellationToken);
            context.Terminal.Show(
                new { invited = did.ToString(), height = receipt.Height, transactionId = receipt.TransactionId },
                ("invited", did), ("height", receipt.Height), ("transaction", receipt.TransactionId));
            return ExitCodes.Success;
        });
    }

    private static async Task<int> RegisterAsync(CommandContext context, CancellationToken cancellationToken)
    {
        using var key = context.OpenKey();
        var person = context.Client.As(key);
        var receipt = await person.RegisterAsync(cancellationToken);
        context.Terminal.Show(
            new
            {
                did = person.Did.ToString(),
                keyDid = person.KeyDid.ToString(),
                height = receipt.Height,
                transactionId = receipt.TransactionId,
            },
            ("did", person.Did), ("key", person.KeyDid), ("height", receipt.Height), ("transaction", receipt.TransactionId));
        return ExitCodes.Success;
    }

    private static async Task<int> ShowAsync(CommandContext context, string who, CancellationToken cancellationToken)
    {
        var did = context.People.Find(who);
        var identity = await context.Client.GetIdentityAsync(did, cancellationToken);
        if (!identity.Found)
            throw new CommandFailedException(
                "NOT_REGISTERED", $"{did} is not registered on this chain; its owner does so with: vivim id register");
        var account = await context.Client.GetAccountAsync(Did.Parse(identity.Did), cancellationToken);
        context.Terminal.Show(
            new
            {
                did = identity.Did,
                signingKey = identity.SigningKey,
                rotationKeys = identity.RotationKeys.ToArray(),
                registrationHeight = identity.RegistrationHeight,
                nonce = account.Nonce,
                quotaLeft = account.QuotaLeft,
                quotaRenewalHeight = account.QuotaRenewalHeight,
                followers = account.Followers,
                following = account.Following,
                height = account.Height,
            },
            ("did", identity.Did), ("signing key", identity.SigningKey), ("rotation keys", identity.RotationKeys),
            ("registered at", identity.RegistrationHeight),
            ("nonce", account.Nonce),
            ("quota left", $"{account.QuotaLeft}, renewed at height {account.QuotaRenewalHeight}"),
            ("followers", account.Followers), ("following", account.Following));
        return ExitCodes.Success;
    }
}
