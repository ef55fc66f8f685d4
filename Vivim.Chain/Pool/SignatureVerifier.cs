using Akka.Actor;
using Vivim.Chain.Ledger;
using Vivim.Protocol;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Pool;

/// <summary>Decode and verify these; answered by <see cref="TransactionsChecked"/>.</summary>
public sealed record CheckTransactions(IReadOnlyList<TransactionEnvelope> Transactions) : INoSerializationVerificationNeeded;

/// <summary>A transaction in good form with a good signature, or why it is refused.</summary>
public readonly record struct CheckedTransaction(Hash256 Id, Transaction? Transaction, Refusal? Refusal);

/// <summary>Answer to <see cref="CheckTransactions"/>, in order.</summary>
public sealed record TransactionsChecked(IReadOnlyList<CheckedTransaction> Transactions) : INoSerializationVerificationNeeded;

/// <summary>
/// Decodes transactions and verifies their signatures on the verification dispatcher. A node runs one verifier per core behind a router.
/// </summary>
public sealed class SignatureVerifier : ReceiveActor
{
    /// <summary>The dispatcher it runs on.</summary>
    public const string Dispatcher = "vivim-dispatchers.verification";

    private readonly string chainId;
    private readonly VerifiedSignatures verified;
    private readonly Action<Hash256>? vouch;

    /// <param name="vouch">Gets the leaf hash of each envelope that this actor has verified itself.</param>
    public SignatureVerifier(string chainId, VerifiedSignatures verified, Action<Hash256>? vouch = null)
    {
        this.chainId = chainId;
        this.verified = verified;
        this.vouch = vouch;
        Receive<CheckTransactions>(message => Sender.Tell(new TransactionsChecked([.. message.Transactions.Select(Check)])));
    }

    private CheckedTransaction Check(TransactionEnvelope envelope)
    {
        if (!Transaction.TryDecode(envelope, out var transaction, out var refusal))
            return new CheckedTransaction(envelope.IdOn(chainId), null, refusal);
        if (transaction.ChainId != chainId)
            return new CheckedTransaction(envelope.IdOn(chainId), null, Refusal.WrongChain(transaction.ChainId, chainId));
        var id = transaction.Id;
        return verified.Verify(envelope, chainId, vouch)
            ? new CheckedTransaction(id, transaction, null)
            : new CheckedTransaction(
                id, null, new Refusal(RefusalReason.BadSignature, "the signature does not verify for this signer, body and chain"));
    }
}
