using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Commands.Governing;

/// <summary>Checks whom a payment goes to, because nothing undoes one (docs/guides/governance.md).</summary>
internal static class Payees
{
    /// <summary>Returns the DID, unless it is a key that nobody can have.</summary>
    /// <exception cref="CommandFailedException">BAD_DID.</exception>
    public static Did RequireValid(Did payee) => payee.Method != DidMethod.Key || KeyValidity.IsValid(payee.Key)
        ? payee
        : throw new CommandFailedException(
            "BAD_DID", $"{payee} is not a valid Ed25519 key, so its tokens would be lost; check it for a changed letter");

    /// <summary>Finds whom to pay. It asks before it trusts a profile's name, or a key that it cannot place.</summary>
    /// <exception cref="CommandFailedException">The key is invalid, or the user does not confirm.</exception>
    public static async Task<Did> FindRecipientAsync(
        this CommandContext context, string who, CancellationToken cancellationToken)
    {
        var found = await context.People.FindAsync(who, context.Client, cancellationToken);
        if (found.IsGuess) return await context.ResolveAsync(who, cancellationToken);
        if (found.Did.Method != DidMethod.Key) return found.Did;

        var key = RequireValid(found.Did);
        var owner = await context.People.TryResolveAsync(key, context.Client, cancellationToken);
        if (owner is null && await context.IsValidatorAsync(key, cancellationToken)) return key;

        // A key from the user's own store cannot have a wrong letter.
        var isOwn = context.Keys.Contains(who);
        var recipient = owner ?? key;
        var history = await context.TryListOwnersAsync(key, cancellationToken);
        var others = history?.Where(person => person != owner).ToList();
        if (owner is null && others is [var former])
        {
            context.Terminal.WarnOfEffect($"{key} no longer signs for {former}: the tokens go to that person, and not to the key");
            return former;
        }

        // A thief can register a key again after its owner has removed it.
        var doubt = others switch
        {
            null => $"the node has not found out in time whose key {key} was: the tokens go to {recipient}",
            [var first, ..] => $"{key} has signed for several people, such as {first}, and may be stolen: "
                + $"the tokens go to {recipient}, unless you name a did:vivim instead",
            [] when owner is null && !isOwn && await context.IsEmptyAsync(key, cancellationToken) => DescribeUnknown(key),
            [] => null,
        };
        if (doubt is not null) await context.Terminal.ConfirmOrWarnAsync(doubt, cancellationToken);
        else if (owner is not null && !isOwn) context.Terminal.Remark($"That key belongs to {owner}, who gets the tokens.");

        return recipient;
    }

    /// <summary>Questions the keys of an allocation. It replaces none, since all validators must sign the same.</summary>
    /// <exception cref="CommandFailedException">The user does not confirm.</exception>
    public static async Task ConfirmPayeesAsync(
        this CommandContext context, TokenAllocation allocation, CancellationToken cancellationToken)
    {
        foreach (var key in allocation.Payments.Select(payment => payment.Recipient).Where(did => did.Method == DidMethod.Key))
        {
            if (await context.IsValidatorAsync(key, cancellationToken)) continue;

            var identity = await context.Client.GetIdentityAsync(key, cancellationToken);
            var history = await context.TryListOwnersAsync(key, cancellationToken) ?? [];
            var doubt = history.Where(person => $"{person}" != identity.Did).ToList() switch
            {
                [var former, ..] => $"{key} no longer signs for {former}: to pay that person, name the did:vivim",
                [] => identity.Found ? null : DescribeUnknown(key),
            };
            if (doubt is not null) await context.Terminal.ConfirmOrWarnAsync(doubt, cancellationToken);
        }
    }

    /// <summary>Warns of each did:vivim in a genesis, where nobody is registered yet.</summary>
    public static void WarnOfUnregistered(Terminal terminal, TokenAllocation allocation)
    {
        foreach (var payment in allocation.Payments.Where(payment => payment.Recipient.Method == DidMethod.Vivim))
        {
            terminal.WarnOfEffect(
                $"{payment.Recipient} does not exist on a new chain, and 'vivim id register' gives another DID: "
                + "name that person's did:key instead");
        }
    }

    /// <summary>A node that prunes or is busy may refuse the search, which is no reason to refuse the payment.</summary>
    private static async Task<IReadOnlyList<Did>?> TryListOwnersAsync(
        this CommandContext context, Did key, CancellationToken cancellationToken)
    {
        try
        {
            return await context.Client.ListKeyOwnersAsync(key.Key, cancellationToken);
        }
        catch (VivimException e) when (e.IsTransient || e.Reason == "CURSOR_TOO_OLD")
        {
            return null;
        }
    }

    private static string DescribeUnknown(Did key) =>
        $"the node knows no person, validator or balance of {key}: if that key is mistyped, the tokens are lost";

    private static async Task<bool> IsValidatorAsync(this CommandContext context, Did key, CancellationToken cancellationToken) =>
        (await context.Client.ListValidatorsAsync(cancellationToken)).Validators.Any(entry => entry.Validator == $"{key}");

    private static async Task<bool> IsEmptyAsync(this CommandContext context, Did key, CancellationToken cancellationToken) =>
        (await context.Client.GetBalanceAsync(key, cancellationToken)).Balance == 0;
}
