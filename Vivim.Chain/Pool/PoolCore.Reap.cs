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
    /// What the next block could include: durable, and nonces without gaps. The highest fees get up to half of it, and
    /// then senders take turns.
    /// </summary>
    public IReadOnlyList<TransactionEnvelope> Reap(int maxTransactions, long maxBytes)
    {
        var reaped = new List<TransactionEnvelope>();
        var registrationsLeft = tip.RegistrationsLeft;
        var blocked = new HashSet<Did>();
        foreach (var transaction in ListCandidates(maxTransactions, maxBytes))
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

    private IEnumerable<Transaction> ListCandidates(int maxTransactions, long maxBytes)
    {
        var working = turns.Where(queue => queue.HasWork).ToList();
        var first = FeeOrder.Select([.. working.SelectMany(ListPaying)], maxTransactions, maxBytes);
        foreach (var transaction in first) yield return transaction;

        var taken = first.CountBy(transaction => transaction.Sender).ToDictionary();
        var inTurn = new Queue<(SenderQueue Sender, int From)>(
            working.Select(queue => (queue, taken.GetValueOrDefault(queue.Sender))));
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

    private static IEnumerable<Transaction> ListPaying(SenderQueue queue)
    {
        for (var index = 0; queue.IsReapable(index) && queue[index].Transaction.Fee > 0; index++)
        {
            yield return queue[index].Transaction;
        }
    }
}
