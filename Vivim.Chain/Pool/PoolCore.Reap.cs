using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Chain.Pool;

// Which transactions the next block gets, and in which order.
public sealed partial class PoolCore
{
    /// <summary>Transactions of one sender taken in a turn, so that nobody fills a block while others wait.</summary>
    private const int TurnLength = 16;

    /// <summary>
    /// What the next block could include: durable, and nonces without gaps. Higher fees come first, and then senders
    /// take turns with their free transactions.
    /// </summary>
    public IReadOnlyList<TransactionEnvelope> Reap(int maxTransactions, long maxBytes)
    {
        var reaped = new List<TransactionEnvelope>();
        var registrationsLeft = tip.RegistrationsLeft;
        var blocked = new HashSet<Did>();
        foreach (var transaction in ListCandidates())
        {
            var isRegistration = transaction.Action is RegisterIdentityAction;
            if (isRegistration && registrationsLeft == 0) blocked.Add(transaction.Sender);
            if (blocked.Contains(transaction.Sender)) continue;

            var envelope = transaction.Envelope;
            if (reaped.Count >= maxTransactions || envelope.Size > maxBytes) break;
            reaped.Add(envelope);
            maxBytes -= envelope.Size;
            if (isRegistration) registrationsLeft--;
        }

        return reaped;
    }

    private IEnumerable<Transaction> ListCandidates()
    {
        var paying = new List<Transaction>();
        var inTurn = new Queue<(SenderQueue Sender, int From)>();
        foreach (var queue in turns.Where(queue => queue.HasWork))
        {
            var index = 0;
            for (; queue.IsReapable(index) && queue[index].Transaction.Fee > 0; index++) paying.Add(queue[index].Transaction);
            inTurn.Enqueue((queue, index));
        }

        foreach (var transaction in FeeOrder.Sort(paying)) yield return transaction;
        while (inTurn.TryDequeue(out var turn))
        {
            var index = turn.From;
            for (; index < turn.From + TurnLength && turn.Sender.IsReapable(index); index++)
            {
                yield return turn.Sender[index].Transaction;
            }

            if (index == turn.From + TurnLength) inTurn.Enqueue((turn.Sender, index));
        }
    }
}
