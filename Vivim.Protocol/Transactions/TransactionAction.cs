namespace Vivim.Protocol.Transactions;

/// <summary>What a transaction asks for.</summary>
public abstract record TransactionAction;

/// <summary>An action of an authority: sent by the did:key of a current validator.</summary>
public abstract record AuthorityAction : TransactionAction;
