using Vivim.Protocol.Errors;

namespace Vivim.Protocol.Transactions;

/// <summary>Why a transaction cannot be included. The names, in upper snake case, are the reasons a gRPC client sees.</summary>
public enum RefusalReason
{
    /// <summary>Not a canonical envelope or body. Build it with a client library.</summary>
    Malformed,

    /// <summary>The body is longer than the chain's limit.</summary>
    TooLarge,

    /// <summary>Made for another chain id.</summary>
    WrongChain,

    /// <summary>The body names an action that these rules do not know. Upgrade the node, or use an older client.</summary>
    UnknownAction,

    /// <summary>The signature does not verify, or the key is of small order.</summary>
    BadSignature,

    /// <summary>The sender is not registered (yet). Register, wait for the receipt, then send.</summary>
    SenderUnknown,

    /// <summary>The signer is not a key of the sender.</summary>
    SignerNotAuthorized,

    /// <summary>Only the did:key of a current validator may do this.</summary>
    NotAnAuthority,

    /// <summary>The nonce is used. Ask for the account's next nonce.</summary>
    NonceStale,

    /// <summary>Another transaction with this nonce is waiting in the pool.</summary>
    NonceConflict,

    /// <summary>The nonce is too far beyond the committed one. Wait for commits.</summary>
    NonceTooFar,

    /// <summary>
    /// The nonce skips ahead of the sender's next nonce. No block can include the transaction yet, and a pool holds only a few such
    /// transactions. Send the missing nonce first.
    /// </summary>
    NonceGap,

    /// <summary>The expiry height has passed.</summary>
    Expired,

    /// <summary>The expiry height is further ahead than the chain allows.</summary>
    ExpiryTooFar,

    /// <summary>The chain has no tokens to pay a fee with.</summary>
    FeeNotZero,

    /// <summary>The sender has used up its quota for this window. Wait for the next window.</summary>
    QuotaExceeded,

    /// <summary>The chain has reached its registration limit for this window. Wait for the next window.</summary>
    RegistrationsExceeded,

    /// <summary>The pool is full, and no other sender occupies more of it than this one. Retry later.</summary>
    PoolFull,

    /// <summary>The sender's network address has had its share of the window's registrations. Wait for the next window.</summary>
    RegistrationsLimited,

    /// <summary>An operator of the node has dropped the sender's waiting transactions from the pool.</summary>
    DroppedByOperator,

    /// <summary>The chain requires an invitation or a proof of work. This registration has neither, or has too little work.</summary>
    RegistrationUnpaid,

    /// <summary>The key operation follows an operation that does not exist, is undone, or set other keys.</summary>
    PreviousUnknown,

    /// <summary>The key operation would undo an operation that an equally strong or stronger key signed.</summary>
    KeyTooWeak,

    /// <summary>The key operation would undo an operation that is more than 72 hours old.</summary>
    UndoTooLate,

    /// <summary>The identity has changed its keys too often in the last 72 hours. An undo is still possible.</summary>
    TooManyKeyOperations,

    /// <summary>The key operation's new signing key signs for another identity.</summary>
    KeyInUse,

    /// <summary>The action needs tokens, and the validators have not approved a first allocation.</summary>
    TokensMissing,

    /// <summary>The sender's balance does not cover this transaction and its earlier ones.</summary>
    BalanceTooLow,

    /// <summary>The fee of an action that spends tokens is below the parameter minFee.</summary>
    FeeTooLow,

    /// <summary>The parameter is unknown or fixed, or its value is out of bounds.</summary>
    ParameterInvalid,

    /// <summary>The account is deleted. For 72 hours, its recovery code can undo that.</summary>
    AccountDeleted,
}

/// <summary>The refusal of a transaction, with a readable message for its sender.</summary>
public sealed record Refusal(RefusalReason Reason, string Message)
{
    /// <summary>
    /// The code that clients receive instead of a reason if the pool did not answer. The pool may or may not have accepted the transaction.
    /// The client can safely resend the same bytes.
    /// </summary>
    public const string OutcomeUnknown = "OUTCOME_UNKNOWN";

    /// <summary>The values that the sender needs to act on the refusal.</summary>
    public ErrorMetadata Metadata { get; init; } = ErrorMetadata.None;

    /// <summary>The reason as clients see it: upper snake case.</summary>
    public string Code => CodeOf(Reason);

    /// <summary>Upper snake case, e.g. NONCE_STALE.</summary>
    public static string CodeOf(RefusalReason reason) => UpperSnakeCase.Of(reason.ToString());

    /// <summary>The refusal of a body above a limit. Both numbers count bytes.</summary>
    public static Refusal TooLarge(int bytes, long limit) =>
        new(RefusalReason.TooLarge, $"the body has {bytes} bytes, at most {limit} are allowed")
        {
            Metadata = ErrorMetadata.OfLimit(limit, "bytes"),
        };

    /// <summary>The refusal of a transaction that is signed for another chain.</summary>
    public static Refusal WrongChain(string signedFor, string chainId) =>
        new(RefusalReason.WrongChain, $"the transaction is for '{signedFor}', this chain is '{chainId}'")
        {
            Metadata = new() { ChainId = chainId },
        };

    internal static Refusal Malformed(string message) => new(RefusalReason.Malformed, message);
}
