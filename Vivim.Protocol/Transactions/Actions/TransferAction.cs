using Vivim.Protocol.Governance;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender pays from its own balance.</summary>
public sealed record TransferAction(Payment Payment) : TransactionAction
{
    /// <inheritdoc/>
    public override ulong Outlay => Payment.Amount;

    internal static Refusal? Decode(V1.Transfer message, out TransactionAction? action) =>
        Fields.Read(() => new TransferAction(Payment.Read(message.Recipient, message.Amount)), out action);
}
