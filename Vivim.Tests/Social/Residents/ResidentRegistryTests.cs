using Vivim.Actors.Residents;
using Vivim.Actors.Stores;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Residents;

namespace Vivim.Tests.Social.Residents;

/// <summary>The policies, invitations and totals, on a real table. Each registry stands for a node or a restart.</summary>
public sealed class ResidentRegistryTests : IDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly FakeTimeProvider clock = new(DateTimeOffset.UnixEpoch);
    private readonly TableStore store;
    private readonly InvitationLinks links;

    public ResidentRegistryTests()
    {
        store = ResidentData.Tables.OpenStore(folder.PathOf("residents.db"));
        links = new InvitationLinks(store, new Uri("https://vivim.example"), clock);
    }

    public void Dispose()
    {
        store.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task Those_who_stored_something_stay_when_the_operator_closes()
    {
        var open = Start(ResidentPolicy.Open);
        await open.Require(Person(1), default);
        Assert.True(await open.MayLiveHere(Person(2), default));

        var closed = Start(ResidentPolicy.Closed);
        Assert.True(await closed.MayLiveHere(Person(1), default));
        await AssertRefused("takes no new people", closed.MoveIn(Person(2), await Invite(1), default));
    }

    [Fact]
    public async Task A_link_lets_in_as_many_people_as_it_has_uses_however_often_each_tries()
    {
        var registry = Start(ResidentPolicy.Invitation);
        var link = await Invite(3);
        await Task.WhenAll(Enumerable.Range(0, 20).Select(
            i => Record.ExceptionAsync(() => registry.MoveIn(Person(i / 2), link, default)).AsTask()));

        Assert.Equal(3, (await registry.List("", 100, default)).Count);
        Assert.Equal(3U, Assert.Single(await links.List(default)).Uses);
        await AssertRefused("used up", registry.CheckMoveIn(link, default));
    }

    [Fact]
    public async Task A_link_that_does_not_work_says_why()
    {
        var registry = Start(ResidentPolicy.Invitation);
        var link = await Invite(1);
        Assert.StartsWith("https://vivim.example/join#invitation=", link);
        await registry.CheckMoveIn($" <{link}>.\n", default);

        await AssertRefused("copy the whole link", registry.CheckMoveIn(link[..^1], default));
        await AssertRefused("not from this operator", registry.CheckMoveIn(new string('0', 32), default));
        clock.Advance(TimeSpan.FromMinutes(1));
        await AssertRefused("expired", registry.CheckMoveIn(link, default));
        await links.Revoke(link);
        await AssertRefused("revoked", registry.CheckMoveIn(link, default));
    }

    [Theory]
    [InlineData(ResidentPolicy.Open)]
    [InlineData(ResidentPolicy.Invitation)]
    public async Task A_removal_reaches_another_node_and_outlasts_links_and_restarts(ResidentPolicy policy)
    {
        var holdings = new Holdings { Owners = { _ => Task.FromResult<List<string>>([$"{Person(1)}", "strangers"]) } };
        var other = Start(policy);
        await other.Adopt(holdings, default);
        await other.Require(Person(1), default);

        await Start(policy).SetState(Person(1), ResidenceState.Removed, "spam");
        clock.Advance(TimeSpan.FromSeconds(1));
        await other.Adopt(holdings, default);

        await AssertRefused("removed you (spam)", other.MoveIn(Person(1), await Invite(1), default));
        Assert.Single(await other.List("", 100, default));
    }

    [Fact]
    public async Task A_full_operator_refuses_newcomers_without_using_their_link()
    {
        var registry = Start(ResidentPolicy.Invitation, maxPeople: 1);
        var link = await Invite(2);
        await registry.MoveIn(Person(1), link, default);
        await AssertRefused("is full", registry.MoveIn(Person(2), link, default));

        await registry.SetState(Person(1), ResidenceState.Removed, "gone");
        Assert.Equal(ResidenceState.Resident, (await registry.MoveIn(Person(2), link, default)).State);
    }

    [Fact]
    public async Task A_total_counts_all_pages_keeps_concurrent_writes_and_saves_its_end_for_small_ones()
    {
        const int MiB = 1 << 20;
        await store.Write(sql => ResidentTable.AddMissing(sql, Enumerable.Range(0, 85).Select(i => $"{i}"), 0), default);
        var quota = new TotalQuota("limit", "files", 100 * MiB);
        var holdings = new Holdings();
        holdings.AddTotal(quota, store, $"SELECT person AS key, {MiB} AS bytes FROM resident WHERE person > @p0");
        quota.Add(7 * MiB);
        Assert.Null(quota.Warning);

        await quota.Recount(() =>
        {
            quota.Add(3 * MiB);
            return holdings.Totals[0].Count(default);
        });

        Assert.StartsWith("files take 88% of limit", quota.Warning);
        quota.RequireRoom(4 * MiB);
        Assert.Throws<CallRefusedException>(() => quota.RequireRoom(5 * MiB));
    }

    private static Did Person(int number) => Did.OfRegistration([(byte)number]);

    private static async Task AssertRefused(string cause, Task call) =>
        Assert.Contains(cause, (await Assert.ThrowsAsync<CallRefusedException>(() => call)).Message);

    private ResidentRegistry Start(ResidentPolicy policy, long maxPeople = 100) =>
        new(store, new ResidentSettings(new OperatorTerms { Policy = policy }, maxPeople, null), clock);

    private async Task<string> Invite(uint uses) =>
        (await links.Create(new CreateInvitationRequest { MaxUses = uses, LifetimeMs = 60_000 })).Link;
}
