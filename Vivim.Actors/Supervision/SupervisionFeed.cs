using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Vivim.Actors.Supervision;

/// <summary>One item of a supervision feed: a node's event, or the number of that node's events that the watcher missed.</summary>
/// <param name="Event">Null if events were lost.</param>
public sealed record SupervisionItem(string Node, string Address, SupervisionEvent? Event, ulong Lost) : INoSerializationVerificationNeeded;

/// <summary>
/// Watches the supervision logs of all nodes of the cluster, as <see cref="NodeFeed{TPage}"/> reads them.
/// Each node's events arrive in order.
/// </summary>
public sealed class SupervisionFeed(ActorSystem system)
{
    /// <summary>
    /// Returns the newest events of all nodes, merged by time, then streams new events until cancelled.
    /// An unresponsive node is watched from the time it first answers. A node that joins later is watched from its first event.
    /// </summary>
    /// <param name="last">The number of past events to return, across all nodes.</param>
    /// <param name="node">The name of the only node to watch; null for all.</param>
    public async IAsyncEnumerable<SupervisionItem> Watch(
        SupervisionFilter filter, int last, string? node, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var isFirst = true;
        await foreach (var pages in Open(filter).Watch(last, cancellation))
        {
            var logs = pages.Where(page => node is null || page.Node == node).Select(Items);
            var items = isFirst ? TimeOrder.Merge(logs, item => item.Event!.AtMs).TakeLast(last) : logs.SelectMany(log => log);
            isFirst = false;
            foreach (var item in items) yield return item;
        }
    }

    /// <summary>Returns the newest events of all nodes that answer, merged by time.</summary>
    public async Task<List<SupervisionItem>> Tail(SupervisionFilter filter, int last, CancellationToken cancellation)
    {
        var pages = await Open(filter).Tails(last, cancellation);
        return [.. TimeOrder.Merge(pages.Select(Items), item => item.Event!.AtMs).TakeLast(last)];
    }

    private NodeFeed<SupervisionRead> Open(SupervisionFilter filter) => new(system, new NodeQuestions(
        SupervisionWatch.Name,
        count => new ReadSupervisionTail(count, filter),
        (incarnation, after) => new ReadSupervision(incarnation, after, filter)));

    private static IEnumerable<SupervisionItem> Items(SupervisionRead page) =>
        [
            .. page.Lost > 0 ? [new SupervisionItem(page.Node, page.Address, null, page.Lost)] : (SupervisionItem[])[],
            .. page.Events.Select(e => new SupervisionItem(page.Node, page.Address, e, 0)),
        ];
}
