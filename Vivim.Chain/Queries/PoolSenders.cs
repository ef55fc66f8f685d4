using Akka.Actor;
using Vivim.Chain.Pool;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;

namespace Vivim.Chain.Queries;

/// <summary>Some senders of the pool, those with the most places first.</summary>
/// <param name="PoolSilent">Partitions that did not answer, and whose senders are missing.</param>
public sealed record SenderPage(IReadOnlyList<PoolSender> Senders, bool HasMore, int PoolSilent);

/// <summary>Shows operators who holds the pool's places, and drops what a sender has there.</summary>
public sealed class PoolSenders(PoolRoute pool)
{
    /// <summary>The most senders of one page. One more is asked for, to tell whether there is another page.</summary>
    public const int LargestPage = ListSenders.MaxLimit - 1;

    private static readonly TimeSpan PoolLimit = TimeSpan.FromSeconds(10);

    /// <summary>The page after the sender that had so many places; the first page after nobody.</summary>
    public async Task<SenderPage> List(int places, Did? after, int size, CancellationToken cancellation)
    {
        var lists = await pool.Region.AskAnswering<SendersListed>(number => new ListSenders(number, places, after, size + 1), cancellation);
        var senders = lists.SelectMany(list => list.Senders).Order(PoolSender.MostPlacesFirst).ToList();
        return new SenderPage([.. senders.Take(size)], senders.Count > size, PoolPartitions.Count - lists.Count);
    }

    /// <summary>Drops a sender's waiting transactions, and tells how many there were.</summary>
    /// <param name="by">The operator, for the log.</param>
    /// <exception cref="CallRefusedException">POOL_SILENT.</exception>
    public async Task<int> Drop(Did sender, string by, CancellationToken cancellation)
    {
        try
        {
            var drop = new DropSender(PoolPartitions.Of(sender), sender, by);
            return (await pool.Region.AskPool<SenderDropped>(drop, PoolLimit, cancellation)).Count;
        }
        catch (AskTimeoutException)
        {
            throw ErrorReason.PoolSilent.Because();
        }
    }
}
