using System.CommandLine;
using Vivim.Cli.Commands.Delegating;
using Vivim.Cli.Commands.Inspecting;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Commands.Starting;

/// <summary><c>vivim id</c>: identities on the chain.</summary>
internal static class IdentityCommands
{
    private const string WhoDescription = "A key's name, a DID or its start, a verified domain, or a profile's name";

    public static Command Build(CommandRunner vivim)
    {
        var who = Who();
        var show = new Command("show", "Show somebody's identity and account") { who };
        vivim.Run(show, (context, cancellationToken) => ShowAsync(context, context.Arguments.GetRequiredValue(who), cancellationToken));
        return new Command("id", "Identities on the chain")
        {
            Register(vivim), Invite(vivim), show, RotationCommands.Rotate(vivim), RotationCommands.Undo(vivim),
            RotationCommands.Recover(vivim), KeyHistoryCommand.Build(vivim), KeyWatch.Confirm(vivim),
            DeviceCommands.List(vivim, "devices"), Endpoints(vivim),
        };
    }

    /// <summary>The argument that names a person.</summary>
    public static Argument<string> Who(string name = "WHO") => new(name) { Description = WhoDescription };

    /// <summary>The argument that names a person, and may be left out for the user.</summary>
    public static Argument<string?> WhoOrSelf() =>
        new("WHO") { Description = $"{WhoDescription}. Without it, the owner of --key", Arity = ArgumentArity.ZeroOrOne };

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
            var isValidator = context.Arguments.GetValue(asValidator);
            var inviter = isValidator ? context.Client.As(key) : await context.PersonAsync(key, cancellationToken);
            var receipt = await inviter.InviteAsync(did, isValidator, cancellationToken);
            context.Terminal.Show(
                new { invited = did.ToString(), height = receipt.Height, transactionId = receipt.TransactionId },
                ("invited", did), ("height", receipt.Height), ("transaction", receipt.TransactionId));
            return ExitCodes.Success;
        });
    }

    private static Command Register(CommandRunner vivim)
    {
        var target = new Option<FileInfo?>("--recovery")
        {
            Description = "Write the recovery code to this new file, instead of showing it",
            HelpName = "FILE",
        };
        var link = new Option<string?>("--invitation") { Description = "The operator's invitation link", HelpName = "LINK" };
        var command = new Command("register", "Register an identity for the key that --key names, and make its recovery code")
        {
            target, link,
        };
        return vivim.Run(command, (context, cancellationToken) =>
            RegisterAsync(context, context.Arguments.GetValue(target), context.Arguments.GetValue(link), cancellationToken));
    }

    private static async Task<int> RegisterAsync(
        CommandContext context, FileInfo? target, string? invitation, CancellationToken cancellationToken)
    {
        using var key = context.OpenKey();
        OutputFile.RequireNew(target);
        var keyDid = Did.OfKey(key.PublicKey);
        var present = await context.Client.GetIdentityAsync(keyDid, cancellationToken);
        var undelivered = context.Keys.UndeliveredCodeOf(key.PublicKey);
        var code = undelivered.Exists ? RecoveryFile.Read(undelivered) : null;
        if (present.Found && !(Did.TryParse(present.Did, out var earlier) && code?.IsFor(earlier) == true))
            throw new CommandFailedException("KEY_IN_USE", $"this key signs for {present.Did} already; make another key");

        if (!present.Found) await JoinCommands.CheckNewcomerAsync(context, invitation, cancellationToken);
        code ??= RecoveryFile.Create(undelivered, recoveryKey => Person.DidOf(key.PublicKey, recoveryKey));
        using var recovery = code.RotationKey();
        var did = Person.DidOf(key.PublicKey, recovery.PublicKey);
        // An earlier run may have registered, and then ended before it delivered the code.
        var receipt = present.Found ? null : await context.Client.As(key).RegisterAsync(recovery.PublicKey, cancellationToken);
        context.Keys.Remember(key.PublicKey, did);
        if (target is not null) RecoveryFile.Write(target, code);
        var (height, shown) = (receipt?.Height ?? present.RegistrationHeight, target is null ? code.ToText() : null);
        context.Terminal.Show(
            new { did = $"{did}", keyDid = $"{keyDid}", height, transactionId = receipt?.TransactionId, recoveryCode = shown },
            ("did", did), ("key", keyDid), ("height", height), ("transaction", receipt?.TransactionId),
            ("recovery code", shown ?? $"in {target}"));
        context.Terminal.Remark($"Keep the recovery code away from this machine. Only that code can replace a lost or stolen key.");
        undelivered.Delete();

        // This comes last, so that a link which has ended meanwhile does not cost the recovery code.
        if (invitation is not null) await context.Client.Residents(key).MoveInAsync(invitation, cancellationToken);
        return ExitCodes.Success;
    }

    private static Command Endpoints(CommandRunner vivim)
    {
        var pairs = new Argument<string[]>("TYPE=URI") { Description = "Up to 8 services, such as mailbox=https://example.org; or none" };
        pairs.Validators.Add(static result =>
        {
            if (result.Tokens.Any(token => !token.Value.Contains('=', StringComparison.Ordinal))) result.AddError("write TYPE=URI");
        });
        var set = new Command("set-endpoints", "Replace all your service endpoints") { pairs };
        return vivim.Act(set, async (person, context, cancellationToken) =>
        {
            var endpoints = (context.Arguments.GetValue(pairs) ?? []).Select(pair => pair.Split('=', 2))
                .Select(pair => new ServiceEndpoint(pair[0], pair[1])).ToList();
            var receipt = await person.SetEndpointsAsync(endpoints, cancellationToken);
            context.Terminal.Show(
                new { endpoints, height = receipt.Height, transactionId = receipt.TransactionId },
                ("endpoints", endpoints.Count), ("height", receipt.Height), ("transaction", receipt.TransactionId));
        });
    }

    private static async Task<int> ShowAsync(CommandContext context, string who, CancellationToken cancellationToken)
    {
        var did = await context.ResolveForReadingAsync(who, cancellationToken);
        var identity = await context.Client.GetIdentityAsync(did, cancellationToken);
        if (!identity.Found) throw People.NotRegistered(did);
        var account = await context.Client.GetAccountAsync(did, cancellationToken);
        context.Terminal.Show(
            new
            {
                did = identity.Did,
                signingKey = identity.SigningKey,
                rotationKeys = identity.RotationKeys.ToArray(),
                endpoints = identity.Endpoints.Select(endpoint => new { endpoint.Type, endpoint.Uri }),
                registrationHeight = identity.RegistrationHeight,
                nonce = account.Nonce,
                quotaLeft = account.QuotaLeft,
                quotaRenewalHeight = account.QuotaRenewalHeight,
                followers = account.Followers,
                following = account.Following,
                height = account.Height,
                deletedAtMs = identity.Deletion?.TimeMs,
            },
            ("did", identity.Did), ("signing key", identity.SigningKey), ("rotation keys", identity.RotationKeys),
            ("endpoints", identity.Endpoints.Count > 0 ? identity.Endpoints.Select(endpoint => $"{endpoint.Type}={endpoint.Uri}") : null),
            ("registered at", identity.RegistrationHeight),
            ("deleted", identity.Deletion is { } deletion ? UtcTime.Of(deletion.TimeMs) : null),
            ("nonce", account.Nonce),
            ("quota left", $"{account.QuotaLeft}, renewed at height {account.QuotaRenewalHeight}"),
            ("followers", account.Followers), ("following", account.Following));
        return ExitCodes.Success;
    }
}
