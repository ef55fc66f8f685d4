using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Tokens;

/// <summary>Reads and moves tokens. Each debit needs a credit, or <see cref="SupplyAudit"/> stops the block.</summary>
public static class TokenState
{
    /// <summary>Returns the units that a DID has.</summary>
    public static ulong GetBalance(this IStateReader state, in Did did) =>
        TokenAmount.FromState(state.Get(GovernanceKey.Balance(did)));

    /// <summary>Creates all tokens of a chain.</summary>
    /// <param name="allocation">It has been validated.</param>
    internal static void Allocate(this WriteSet state, TokenAllocation allocation)
    {
        new TreasuryRecord((ulong)allocation.Supply, allocation.Treasury).Write(state);
        foreach (var payment in allocation.Payments) state.Credit(payment.Recipient, payment.Amount);
        state.SetParameters(allocation.Parameters);
    }

    internal static void SetParameters(this WriteSet state, GovernanceParameters parameters)
    {
        var writer = new CanonicalWriter();
        parameters.Encode(writer);
        state.Set(GovernanceKey.Parameters, writer.ToArray());
    }

    /// <summary>A mistyped did:vivim would swallow tokens. Any did:key can register later, and so claim them.</summary>
    internal static bool CanReceive(this IStateReader state, in Did did) =>
        did.Method == DidMethod.Key || state.Get(StateKey.Identity(did)) is not null;

    /// <summary>A key that signs for a person cannot register again, so that person gets its tokens.</summary>
    internal static Did HolderOf(this IStateReader state, in Did recipient) =>
        recipient.Method == DidMethod.Key && state.Get(StateKey.SigningKey(recipient.Key)) is { } person
            ? new Did(DidMethod.Vivim, new Hash256(person))
            : recipient;

    /// <summary>Adds to the balance of the recipient's <see cref="HolderOf"/>.</summary>
    /// <returns>The DID whose balance has grown.</returns>
    internal static Did Credit(this WriteSet state, in Did recipient, ulong amount)
    {
        var owner = state.HolderOf(recipient);
        var key = GovernanceKey.Balance(owner);
        state.Set(key, TokenAmount.ToState(checked(TokenAmount.FromState(state.Get(key)) + amount)));
        return owner;
    }

    internal static void Debit(this WriteSet state, in Did sender, ulong amount)
    {
        var key = GovernanceKey.Balance(sender);
        var balance = TokenAmount.FromState(state.Get(key));
        if (balance < amount) throw new BrokenInvariantException("a block includes only what its senders can pay");
        state.Set(key, TokenAmount.ToState(balance - amount));
    }

    internal static void CreditTreasury(this WriteSet state, ulong amount)
    {
        var treasury = state.GetTreasury();
        (treasury with { Balance = checked(treasury.Balance + amount) }).Write(state);
    }

    internal static TreasuryRecord GetTreasury(this IStateReader state) =>
        Invariant.Present(TreasuryRecord.Read(state), "only a chain with tokens includes what needs them");
}
