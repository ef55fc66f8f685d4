using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Chain.Pool;

/// <summary>A transaction in the pool.</summary>
/// <param name="places">How many places it takes.</param>
internal sealed class WaitingTransaction(Transaction transaction, SenderQueue queue, int places)
{
    public Transaction Transaction { get; } = transaction;

    public SenderQueue Queue { get; } = queue;

    public int Places { get; } = places;

    /// <summary>
    /// The address that is charged with a registration (<see cref="SubmitTransactions.Origin"/>); empty for none. A registration behind a
    /// gap needs no place of the window, so it is charged only to the address that closes the gap.
    /// </summary>
    public string Origin { get; set; } = "";

    /// <summary>The height up to which it surely lasts. The pool looks again then.</summary>
    public ulong LastHeight { get; set; }

    public bool IsRegistration => Transaction.Action is RegisterIdentityAction;

    /// <summary>The journal's sequence number; 0 while the write is under way, or if there is none.</summary>
    public long SequenceNr { get; set; }

    /// <summary>Whether it is in memory only, because another operator has acknowledged it and announces it again.</summary>
    public bool IsPulled { get; set; }

    /// <summary>
    /// The journal's entry that says that this transaction was dropped before, needed until another says that it waits; 0 for none.
    /// </summary>
    public long DropSequenceNr { get; set; }
}
