using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Pool;

/// <summary>When a block can include a transaction that waits in the pool.</summary>
/// <param name="EarliestHeight">The first such height, once the sender's earlier nonces are there.</param>
/// <param name="ParkedFor">Why the next block could not include the transaction. Null if it could.</param>
/// <param name="MissingNonce">With a gap, the first nonce that the sender still has to send. Otherwise 0.</param>
public sealed record PendingState(ulong EarliestHeight, RefusalReason? ParkedFor = null, ulong MissingNonce = 0);
