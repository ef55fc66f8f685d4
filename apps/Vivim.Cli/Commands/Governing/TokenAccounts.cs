using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Governing;

/// <summary>Finds the account behind a key or a name. Unlike elsewhere, a key that is not registered has one too.</summary>
internal static class TokenAccounts
{
    private const int MaxPolls = 25;
    private const int MaxAttempts = 3;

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
        return did.Method == DidMethod.Vivim
            ? await context.Client.AsAsync(key, did, cancellationToken)
            : context.Client.AsValidator(key);
    }

    /// <summary>
    /// Sends an action. A validator shares its key with its node's governance worker, so it waits for a free nonce, and
    /// signs again if the worker has taken that first.
    /// </summary>
    public static async Task<T> SendAsync<T>(
        this CommandContext context, Person sender, Func<Task<T>> send, CancellationToken cancellationToken)
    {
        if (sender.Did.Method != DidMethod.Key) return await send();
        for (var attempt = 1; ; attempt++)
        {
            var isFree = await context.AwaitFreeNonceAsync(sender.Did, cancellationToken);
            try
            {
                return await send();
            }
            catch (VivimException e) when (e.Reason == "NONCE_CONFLICT" && isFree && attempt < MaxAttempts)
            {
                // The pool has refused it, so sending again cannot repeat it.
            }
        }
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

    private static async Task<bool> AwaitFreeNonceAsync(this CommandContext context, Did did, CancellationToken cancellationToken)
    {
        for (var poll = 0; poll < MaxPolls; poll++)
        {
            if ((await context.Client.GetNonceAsync(did, cancellationToken)).Pending == 0) return true;
            await Task.Delay(PollInterval, cancellationToken);
        }

        return false;
    }

    private static async Task<Did> FindOwnerAsync(
        this CommandContext context, Did did, CancellationToken cancellationToken) =>
        await context.People.TryResolveAsync(did, context.Client, cancellationToken) ?? did;
}
