using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Governing;

/// <summary>Finds the account behind a key or a name. Unlike elsewhere, a key that is not registered has one too.</summary>
internal static class TokenAccounts
{
    private const int MaxPolls = 25;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Reads the key that --key names. The caller disposes it.</summary>
    public static SigningKey OpenAccountKey(this CommandContext context)
    {
        if (context.HasKey || context.Arguments.GetResult(GlobalOptions.Key) is { Implicit: false })
        {
            return context.OpenKey();
        }

        throw new CommandFailedException(
            "KEY_NOT_FOUND",
            "name a key with --key. A new chain's tokens and votes are its validators', as in: --key data/keys/validator.key");
    }

    /// <summary>Reads the chain's governance.</summary>
    /// <exception cref="CommandFailedException">The chain has no tokens.</exception>
    public static async Task<V1.GetGovernanceResponse> RequireTokensAsync(
        this CommandContext context, CancellationToken cancellationToken)
    {
        var governance = await context.Client.GetGovernanceAsync(cancellationToken);
        return governance.HasTokens
            ? governance
            : throw new CommandFailedException("TOKENS_MISSING", governance.ActivationHint);
    }

    /// <summary>Acts for the person that a key signs for, or else as the key itself, which suits a validator.</summary>
    public static async Task<Person> OpenAccountAsync(
        this CommandContext context, SigningKey key, CancellationToken cancellationToken)
    {
        var did = await context.FindOwnerAsync(Did.OfKey(key.PublicKey), cancellationToken);
        if (did.Method == DidMethod.Vivim) return await context.Client.AsAsync(key, did, cancellationToken);

        // The governance worker signs with this key too, and a pending transaction would hold the nonce.
        for (var poll = 0; poll < MaxPolls; poll++)
        {
            if ((await context.Client.GetNonceAsync(did, cancellationToken)).Pending == 0) break;
            await Task.Delay(PollInterval, cancellationToken);
        }

        return context.Client.AsValidator(key);
    }

    /// <summary>Finds whom to pay. It asks before it trusts a profile's name.</summary>
    public static async Task<Did> FindRecipientAsync(
        this CommandContext context, string who, CancellationToken cancellationToken)
    {
        var found = await context.People.FindAsync(who, context.Client, cancellationToken);
        return found.IsGuess
            ? await context.ResolveAsync(who, cancellationToken)
            : await context.FindOwnerAsync(found.Did, cancellationToken);
    }

    /// <summary>Finds whose balance to read. Without a name it is that of the key that --key names.</summary>
    public static async Task<Did> FindHolderAsync(
        this CommandContext context, string? who, CancellationToken cancellationToken)
    {
        if (who is not null)
        {
            return await context.FindOwnerAsync(
                await context.FindForReadingAsync(who, cancellationToken), cancellationToken);
        }

        using var key = context.OpenAccountKey();
        return await context.FindOwnerAsync(Did.OfKey(key.PublicKey), cancellationToken);
    }

    private static async Task<Did> FindOwnerAsync(
        this CommandContext context, Did did, CancellationToken cancellationToken) =>
        await context.People.TryResolveAsync(did, context.Client, cancellationToken) ?? did;
}
