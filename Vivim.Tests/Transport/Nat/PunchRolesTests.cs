using Vivim.Protocol.Peers;
using Vivim.Transport.Nat;

namespace Vivim.Tests.Transport.Nat;

public sealed class PunchRolesTests
{
    private static readonly PeerId Lower = new("a");
    private static readonly PeerId Higher = new("b");

    private readonly PunchRoles lower = new(Lower);
    private readonly PunchRoles higher = new(Higher);

    [Fact]
    public void Of_two_nodes_that_lead_at_once_only_the_higher_follows()
    {
        Assert.True(lower.TryTake(Higher, isLeader: true));
        Assert.True(higher.TryTake(Lower, isLeader: true));

        Assert.False(lower.TryTake(Higher, isLeader: false));
        Assert.True(higher.TryTake(Lower, isLeader: false));
    }

    [Fact]
    public void A_follower_takes_the_leaders_next_attempt_but_leads_only_afterwards()
    {
        Assert.True(lower.TryTake(Higher, isLeader: false));
        Assert.True(lower.TryTake(Higher, isLeader: false));
        lower.Release(Higher, isLeader: false);
        Assert.False(lower.TryTake(Higher, isLeader: true));

        lower.Release(Higher, isLeader: false);

        Assert.True(lower.TryTake(Higher, isLeader: true));
    }
}
