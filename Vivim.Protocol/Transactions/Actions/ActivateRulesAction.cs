namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender agrees that the rules of <paramref name="Version"/> are in force from <paramref name="Height"/> on.</summary>
public sealed record ActivateRulesAction(uint Version, ulong Height) : AuthorityAction
{
    internal static Refusal? Decode(V1.ActivateRules message, out TransactionAction? action)
    {
        action = new ActivateRulesAction(message.Version, message.Height);
        return message.Version == 0 ? Refusal.Malformed("rules-versions begin at 1") : null;
    }
}
