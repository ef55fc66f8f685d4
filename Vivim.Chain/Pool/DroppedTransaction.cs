using Vivim.Protocol;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Pool;

/// <summary>An acknowledged transaction that the pool has let go before a block took it, and why.</summary>
/// <param name="ExpiryHeight">The last height that could have included it; the pool remembers it no longer than that.</param>
public sealed record DroppedTransaction(Hash256 TransactionId, ulong ExpiryHeight, RefusalReason Reason)
{
    /// <summary>The answer for a caller that waits for the transaction.</summary>
    public Refusal Refusal => new(Reason, Reason switch
    {
        RefusalReason.NonceGap =>
            "the pool needed its place, since an earlier nonce was missing: send that nonce, then the same bytes again",
        RefusalReason.QuotaExceeded =>
            "the pool needed its place, since its sender had no actions left: send the same bytes in the next window",
        RefusalReason.RegistrationsExceeded =>
            "the pool needed its place, since the window was full: send the same bytes in the next window",
        RefusalReason.NotAnAuthority => "its sender is no validator any more: do not send it again",
        RefusalReason.RegistrationUnpaid => "the price of a registration has changed, or its work is too old: do new work, and sign again",
        RefusalReason.TooLarge => "the chain has lowered its limit for the size of a transaction: sign a smaller one",
        RefusalReason.ExpiryTooFar => "the chain has lowered its limit for expiries: sign again with an earlier expiry",
        RefusalReason.DroppedByOperator => "an operator has dropped what its sender had waiting: ask them, or use another node",
        RefusalReason.SignerNotAuthorized => "its signer may no longer sign for the sender: sign again with a present key",
        RefusalReason.AccountDeleted => "its sender has deleted the account",
        RefusalReason.PreviousUnknown or RefusalReason.KeyTooWeak or RefusalReason.TooManyKeyOperations or RefusalReason.KeyInUse =>
            "another key operation came first: read the identity's key operations, and decide again",
        RefusalReason.BalanceTooLow => "another transaction of its sender has spent the tokens: check the balance, and sign again",
        RefusalReason.FeeTooLow => "the chain has raised its minimum fee: sign again with a higher fee",
        RefusalReason.UndoTooLate => "the undo window closed while the transaction waited",
        _ => "the pool was full, and its sender held the most places, or a later transaction took its nonce: "
            + "send the same bytes again after the next block",
    });
}
