using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Tests.Chain;

/// <summary>A chain of which no block can be read: for what must be answered without.</summary>
internal sealed class ChainWithoutBlocks(IChainReader chain) : IChainReader
{
    public (ulong Oldest, ulong Newest) Heights() => chain.Heights();

    public BlockRecord? Read(ulong height) => throw new InvalidOperationException($"block {height} is read");

    public long? SizeOf(ulong height) => chain.SizeOf(height);

    public byte[]? ReadEvents(ulong height) => throw new InvalidOperationException($"the events of block {height} are read");

    public ulong SkipUnmatched(EventFilter filter, ulong from, ulong to) => chain.SkipUnmatched(filter, from, to);

    public IReadOnlyList<ValidatorSetChange> SetChangesBelow(ulong height) => chain.SetChangesBelow(height);

    public TransactionPosition? Find(Hash256 transactionId) => chain.Find(transactionId);

    public IReadOnlyList<Hash256> ListTransactionIds(Hash256 lowest, int limit) => chain.ListTransactionIds(lowest, limit);

    public Receipt? FindReceipt(Hash256 transactionId) => chain.FindReceipt(transactionId);
}
