using Vivim.Protocol.Identities;

namespace Vivim.Protocol.Transactions;

/// <summary>What a transaction asks for.</summary>
public abstract record TransactionAction
{
    /// <summary>What a device needs to send this action. Null if no device may send it.</summary>
    public virtual Permission? NeededPermission => null;

    /// <summary>The units that the action takes from its sender's balance if it succeeds.</summary>
    public virtual ulong Outlay => 0;
}

/// <summary>An action of an authority: sent by the did:key of a current validator.</summary>
public abstract record AuthorityAction : TransactionAction;
