using Vivim.Protocol.Governance;

namespace Vivim.Protocol.Transactions.Actions;

/// <summary>The sender agrees to the chain's first allocation of tokens. The rules validate it.</summary>
public sealed record ApproveAllocationAction(TokenAllocation Allocation) : AuthorityAction
{
    internal static Refusal? Decode(V1.ApproveAllocation message, out TransactionAction? action)
    {
        action = new ApproveAllocationAction(new TokenAllocation
        {
            Treasury = message.Treasury,
            Accounts = [.. message.Accounts.Select(entry => new AllocatedAccount(entry.Recipient, entry.Amount))],
            Parameters = GovernanceParameters.FromMessage(message.Terms ?? new()),
        });
        return null;
    }
}
