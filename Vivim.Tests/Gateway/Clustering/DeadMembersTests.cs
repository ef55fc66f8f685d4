using Vivim.Actors.Settings;
using Vivim.Gateway.Clustering;

namespace Vivim.Tests.Gateway.Clustering;

public sealed class DeadMembersTests
{
    [Theory]
    [InlineData("abc", "c", "ab", "c")]
    [InlineData("abc", "c", "abc", "")] // It is only slow.
    [InlineData("abc", "", "ab", "")] // It has only lost the database.
    [InlineData("abc", "c", "a", "")] // A failover has ended the locks.
    [InlineData("abc", "bc", "a", "")] // The other side is the majority.
    [InlineData("abcd", "cd", "ab", "")]
    public void A_majority_downs_who_is_unreachable_and_has_no_lock(string all, string unreachable, string locked, string dead) =>
        Assert.Equal(ToNodes(dead), DeadMembers.Select(ToNodes(all), ToNodes(unreachable), ToNodes(locked)));

    private static List<HostPort> ToNodes(string names) => [.. names.Select(name => new HostPort($"{name}", 4053))];
}
