using Vivim.Chain.Branches;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Chain.Pool;

// Which transactions the next block gets, and in which order.
public sealed partial class PoolCore
{
    /// <summary>The most transactions of one sender in a turn, so that nobody fills a block while others wait.</summary>
    private const int MaxTurnLength = 16;

    /// <summary>
    /// What the next block could include: durable, and nonces without gaps. The highest fees get up to half of it, and
    /// then senders take turns.
    /// </summary>
    /// <param name="branch">
    /// On a mined chain, the blocks before that one. Their transactions wait here until they are final.
    /// </param>
    /// <param name="shares">See <see cref="Pool.Reap.Shares"/>.</param>
    public IReadOnlyList<TransactionEnvelope> Reap(int maxTransactions, long maxBytes, BranchView? branch = null, int shares = 1)
    {
        var reaped = new List<TransactionEnvelope>();
        // A sender goes to the back only when its block is final. Until then, those with less on the branch come first.
        var working = turns.Where(queue => queue.HasWork)
            .Select(queue => new Turn(queue, branch?.CountInOrder(queue.Transactions) ?? 0))
            .OrderBy(turn => turn.From)
            .ToList();
        var registrationsLeft = tip.RegistrationsLeft - working.Sum(CountMinedRegistrations);
        var height = branch is null ? tip.NextHeight : branch.Head.Height + 1;
        var blocked = new HashSet<Did>();
        var paying = FeeOrder.Select([.. working.SelectMany(ListPaying)], maxTransactions, maxBytes);
        var share = ((maxTransactions - 1) / shares) + 1;
        maxTransactions = (int)Math.Min(maxTransactions, (long)paying.Count + share);
        maxBytes = Math.Min(maxBytes, paying.Sum(transaction => (long)transaction.Envelope.Size) + (maxBytes / shares));
        // Turns are shorter when many wait, so that a sender who has just come gets into this block.
        var turnLength = Math.Clamp(share / Math.Max(1, working.Count), 1, MaxTurnLength);
        foreach (var transaction in ListCandidates(working, paying, turnLength))
        {
            var isRegistration = transaction.Action is RegisterIdentityAction;
            if ((isRegistration && registrationsLeft <= 0) || tip.Terms.GetLastHeight(transaction) < height)
            {
                blocked.Add(transaction.Sender);
            }

            if (blocked.Contains(transaction.Sender)) continue;

            var envelope = transaction.Envelope;
            if (reaped.Count >= maxTransactions || envelope.Size > maxBytes) break;
            reaped.Add(envelope);
            maxBytes -= envelope.Size;
            if (isRegistration) registrationsLeft--;
        }

        return reaped;
    }

    /// <summary>About how many ready transactions a sender's last one waits for, while senders take turns.</summary>
    public int CountAhead(in Did sender) =>
        (int)Math.Min(space.Ready, (long)(senders.GetValueOrDefault(sender)?.Ready ?? 0) * senders.Count);

    /// <summary>
    /// Ends the turns of the senders whose transactions a mined block has skipped. They would otherwise fill every
    /// block, and keep out the registrations that they wait for.
    /// </summary>
    public void OnSkipped(IEnumerable<Hash256> ids)
    {
        foreach (var id in ids)
        {
            if (byId.TryGetValue(id, out var waiting)) EndTurn(waiting.Queue);
        }
    }

    private void EndTurn(SenderQueue queue)
    {
        turns.Remove(queue.Turn);
        turns.AddLast(queue.Turn);
    }

    private static int CountMinedRegistrations(Turn turn) =>
        turn.Sender.Transactions.Take(turn.From).Count(transaction => transaction.Action is RegisterIdentityAction);

    private static IEnumerable<Transaction> ListCandidates(List<Turn> working, IReadOnlyList<Transaction> first, int turnLength)
    {
        foreach (var transaction in first) yield return transaction;

        var taken = first.CountBy(transaction => transaction.Sender).ToDictionary();
        var inTurn = new Queue<Turn>(
            working.Select(turn => turn with { From = turn.From + taken.GetValueOrDefault(turn.Sender.Sender) }));
        while (inTurn.TryDequeue(out var turn))
        {
            var index = turn.From;
            for (; index < turn.From + turnLength && turn.Sender.IsReapable(index); index++)
            {
                yield return turn.Sender[index].Transaction;
            }

            if (index == turn.From + turnLength) inTurn.Enqueue(turn with { From = index });
        }
    }

    private static IEnumerable<Transaction> ListPaying(Turn turn)
    {
        var queue = turn.Sender;
        for (var index = turn.From; queue.IsReapable(index) && queue[index].Transaction.Fee > 0; index++)
        {
            yield return queue[index].Transaction;
        }
    }

    /// <summary>A sender, and the index of its next transaction to take.</summary>
    private readonly record struct Turn(SenderQueue Sender, int From);
}
