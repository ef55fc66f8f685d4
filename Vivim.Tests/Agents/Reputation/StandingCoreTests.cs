using Vivim.Agents.Reputation;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Social.Tables;
using TrustBasis = Vivim.Protocol.V1.TrustBasis;

namespace Vivim.Tests.Agents.Reputation;

public sealed class StandingCoreTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(50);

    private readonly TrustCircle circle = new();

    [Theory]
    [InlineData(-1, 0, true)]
    [InlineData(6.9, 6, true)]
    [InlineData(7, 7, false)]
    [InlineData(1_000, 30, false)]
    public void Age_alone_ends_newness_but_gives_no_trust(double days, int points, bool isNew)
    {
        var standing = circle.Assess(CreateDid(1), CreateAccount(days), Now);

        Assert.Equal((points, isNew, false), (standing.Points, standing.IsNew, standing.IsTrusted));
    }

    [Fact]
    public void Replies_without_a_follow_count_up_to_a_cap_and_give_no_trust()
    {
        foreach (var root in Enumerable.Range(1, 8)) Admit(root, TrustBasis.Seed, isFollowing: false, 100);

        var standing = circle.Assess(CreateDid(100), CreateAccount(days: 0), Now);

        Assert.Equal((50, 5, false, false), (standing.Points, standing.Replies.Count, standing.IsNew, standing.IsTrusted));
        Assert.Empty(circle.ListEndorsed());
    }

    [Theory]
    [InlineData(9, false)]
    [InlineData(10, true)]
    public void One_endorsement_by_a_root_needs_ten_days_of_age(int days, bool isTrusted)
    {
        Admit(1, TrustBasis.Founder, isFollowing: true, 2);

        var endorsed = Assert.Single(circle.ListEndorsed());

        Assert.Equal(isTrusted, circle.Consider(endorsed, TrustBasis.Endorsed, CreateAccount(days), Now));
    }

    [Fact]
    public void One_member_admits_nobody_and_two_admit_only_twenty()
    {
        int[] farm = [.. Enumerable.Range(100, 100)];

        Admit(1, TrustBasis.Invited, isFollowing: true, farm);
        Assert.Empty(circle.ListEndorsed());

        Admit(2, TrustBasis.Invited, isFollowing: true, farm);
        Assert.Equal(farm.Take(20).Select(CreateDid), circle.ListEndorsed());
    }

    [Theory]
    [InlineData(TrustBasis.Invited, 1, false, 15, false)]
    [InlineData(TrustBasis.Founder, 2, false, 60, true)]
    [InlineData(TrustBasis.Founder, 0, true, -90, false)]
    [InlineData(TrustBasis.Seed, 0, true, -90, true)]
    public void Labels_cost_points_once_for_each_post_and_end_all_trust_but_the_operators_own(
        TrustBasis basis, int posts, bool isAccountLabeled, int points, bool isTrusted)
    {
        var targets = Enumerable.Range(0, posts).Select(post => (Hash256?)CreateDid(post).Identifier).ToList();
        if (isAccountLabeled) targets.Add(null);
        var labels =
            from target in targets
            from labeler in Enumerable.Range(0, 2)
            select new UpheldLabel(target, CreateDid(labeler), new LabelRecord("spam", "", null, 0, ""));

        var standing = StandingCore.Assess(CreateAccount(days: 10, [.. labels]), basis, [], Now);

        Assert.Equal((points, isTrusted, targets.Count), (standing.Points, standing.IsTrusted, standing.UpheldLabels));
    }

    [Fact]
    public void A_pruned_blocks_time_lies_between_the_genesis_and_the_oldest_block() =>
        Assert.Equal(1_250, StandingCore.EstimateTimeMs(height: 10, genesisMs: 1_000, laterHeight: 40, laterMs: 2_000));

    private static Did CreateDid(int number) => new(DidMethod.Vivim, Hash256.Of(BitConverter.GetBytes(number)));

    private static AccountFacts CreateAccount(double days, params UpheldLabel[] labels) => new(
        new Registration(Height: 1, Now.AddDays(-days), IsEstimate: false),
        new Conduct(labels, HasPosted: true, IsAnswered: true, IsGone: false));

    private void Admit(int number, TrustBasis basis, bool isFollowing, params int[] answered)
    {
        var member = CreateDid(number);
        Assert.True(circle.Consider(member, basis, CreateAccount(days: 0), Now));
        circle.Add(member, [.. answered.Select(other => new GivenReply(default, member, CreateDid(other), isFollowing))]);
    }
}
