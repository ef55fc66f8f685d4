using Vivim.Agents.Reputation;

namespace Vivim.Tests.Agents.Reputation;

public sealed class ReputationCoreTests
{
    [Fact]
    public void A_ring_is_found_despite_its_camouflage_and_without_the_people_it_follows()
    {
        const int victim = 42;
        var camouflage =
            from fake in Enumerable.Range(30, 12) from real in Enumerable.Range(0, 30).Append(victim) select (fake, real);
        var graph = new FollowerGraph(43, [.. Clique(0, 30), .. Clique(30, 12), (1, 30), (2, 31), .. camouflage]);

        var ring = Assert.Single(FindRings(graph, 0));

        Assert.Equal(Enumerable.Range(30, 12), ring.Members);
        Assert.Equal(12 * 11, ring.InsideFollows);
        Assert.Equal(2, ring.OutsideFollows);
    }

    [Fact]
    public void An_account_that_nobody_follows_cannot_clear_a_ring()
    {
        var graph = new FollowerGraph(
            43, [.. Clique(0, 30), .. Clique(30, 12), .. Enumerable.Range(30, 12).Select(fake => (42, fake))]);

        Assert.Equal(0, Assert.Single(FindRings(graph, 0)).OutsideFollows);
    }

    [Fact]
    public void A_ring_without_mutual_follows_is_found()
    {
        var oneWay =
            from i in Enumerable.Range(0, 12) from step in Enumerable.Range(1, 4) select (30 + i, 30 + ((i + step) % 12));

        var ring = Assert.Single(FindRings(new FollowerGraph(42, [.. Clique(0, 30), .. oneWay]), 0));

        Assert.Equal(Enumerable.Range(30, 12), ring.Members);
    }

    [Fact]
    public void A_community_is_no_ring_if_it_has_a_seed_or_outside_followers_or_is_small()
    {
        var followed = Enumerable.Range(0, 10).Select(i => (i, 40 + i));
        var graph = new FollowerGraph(
            57, [.. Clique(0, 30), .. Clique(30, 10), .. Clique(40, 10), .. followed, .. Clique(50, 7)]);

        Assert.Equal(Enumerable.Range(30, 10), Assert.Single(FindRings(graph, 0)).Members);
        Assert.Empty(FindRings(graph, 0, 35));
        Assert.Empty(FindRings(graph));
    }

    [Fact]
    public void Trusted_members_who_are_no_roots_clear_a_group_only_if_they_are_a_quarter()
    {
        var graph = new FollowerGraph(42, [.. Clique(0, 30), .. Clique(30, 12)]);
        HashSet<int> roots = [0];

        Assert.Single(RingFinderCore.Find(graph, roots, new HashSet<int> { 30, 31 }));
        Assert.Empty(RingFinderCore.Find(graph, roots, new HashSet<int> { 30, 31, 32 }));
    }

    [Fact]
    public void A_long_cycle_of_follows_does_not_overflow_the_stack()
    {
        const int count = 100_000;
        var graph = new FollowerGraph(count, [.. Enumerable.Range(0, count).Select(i => (i, (i + 1) % count))]);

        Assert.Equal(count, Assert.Single(graph.FindStrongComponents(partition: new int[count])).Count);
    }

    private static List<Ring> FindRings(FollowerGraph graph, params int[] seeds) =>
        RingFinderCore.Find(graph, seeds.ToHashSet());

    private static IEnumerable<(int, int)> Clique(int first, int count) =>
        from one in Enumerable.Range(first, count) from other in Enumerable.Range(first, count) where one != other select (one, other);
}
