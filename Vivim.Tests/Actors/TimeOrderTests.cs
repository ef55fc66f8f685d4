using Vivim.Actors;

namespace Vivim.Tests.Actors;

public sealed class TimeOrderTests
{
    [SeededProperty]
    public void Each_node_keeps_its_order_whatever_its_clock_says(long[][] times)
    {
        var logs = times.Select((log, node) => log.Select((atMs, index) => (Node: node, Index: index, AtMs: atMs)).ToList()).ToList();

        var merged = TimeOrder.Merge(logs, entry => entry.AtMs).ToLookup(entry => entry.Node);

        Assert.All(logs, (log, node) => Assert.Equal(log, merged[node]));
    }

    [Fact]
    public void Entries_of_a_clock_that_was_ahead_do_not_count_as_the_newest() =>
        Assert.Equal([1, 2, 900, 3, 4, 5], TimeOrder.Merge<long>([[1, 900, 3, 5], [2, 4]], atMs => atMs));
}
