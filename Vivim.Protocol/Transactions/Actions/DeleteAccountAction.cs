namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender deletes its account. No device may send this.</summary>
public sealed record DeleteAccountAction : TransactionAction
{
    internal static Refusal? Decode(out TransactionAction? action)
    {
        action = new DeleteAccountAction();
        return null;
    }
}
