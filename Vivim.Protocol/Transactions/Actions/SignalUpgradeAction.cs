namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender says that its nodes have the rules of <paramref name="Version"/>.</summary>
public sealed record SignalUpgradeAction(uint Version) : AuthorityAction
{
    internal static Refusal? Decode(V1.SignalUpgrade message, out TransactionAction? action)
    {
        action = new SignalUpgradeAction(message.Version);
        return null;
    }
}
