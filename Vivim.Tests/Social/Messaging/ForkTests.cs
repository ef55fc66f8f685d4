using Vivim.Protocol.V1;
using Vivim.Tests.Social.Messaging.Histories;

namespace Vivim.Tests.Social.Messaging;

/// <summary>Which changes count when the branches of a roster contradict each other (docs/spec/healing.md#forks).</summary>
public sealed class ForkTests(HistoryStage stage) : IClassFixture<HistoryStage>
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_admin_signs_the_lost_invitation_of_a_removed_member(bool isReadBeforeRemoval)
    {
        await using var choir = await Choir.Start(stage);
        await choir.World.Link(false);
        if (!isReadBeforeRemoval)
        {
            await choir.Change(choir.Alma, RosterAction.Remove, choir.Cleo);
            choir.Home.BackUp(isSnapshot: true);
            await choir.Restore();
        }

        await choir.Change(choir.Cleo, RosterAction.Invite, choir.Dora);
        await choir.Sync(choir.Alma);
        await choir.Restore(isReadBeforeRemoval ? 1 : 2);
        if (isReadBeforeRemoval) await choir.Change(await Reinstall(choir, choir.Alma), RosterAction.Remove, choir.Cleo);

        await choir.Sync(choir.Alma);

        Assert.Equal("Alma Owner, Bruno Member", choir.Describe());
    }

    [Fact]
    public async Task A_former_owner_cannot_take_the_circle_back_on_the_restored_roster()
    {
        await using var choir = await Choir.Start(stage);
        await choir.Change(choir.Alma, RosterAction.SetRole, choir.Cleo, CircleRole.Owner);
        await choir.Sync(choir.Cleo);
        await choir.Restore();
        var unaware = await Reinstall(choir, choir.Alma);
        await choir.Change(unaware, RosterAction.SetRole, choir.Bruno, CircleRole.Admin);
        await choir.Change(unaware, RosterAction.Remove, choir.Cleo);

        await choir.Sync(choir.Alma, choir.Cleo, choir.Alma);

        Assert.Equal("Alma Admin, Bruno Member, Cleo Owner", choir.Describe());
    }

    [Fact]
    public async Task A_new_owner_does_not_give_the_circle_away_for_a_lost_branch()
    {
        await using var choir = await Choir.Start(stage);
        await choir.Change(choir.Alma, RosterAction.SetRole, choir.Cleo, CircleRole.Admin);
        await choir.Change(choir.Alma, RosterAction.SetRole, choir.Bruno, CircleRole.Owner);
        await choir.Sync(choir.Cleo);
        await choir.Restore();
        await choir.Change(await Reinstall(choir, choir.Alma), RosterAction.SetRole, choir.Cleo, CircleRole.Owner);

        await choir.Sync(choir.Cleo);

        Assert.Equal("Alma Admin, Bruno Member, Cleo Owner", choir.Describe());
    }

    [Fact]
    public async Task A_merge_by_a_device_that_has_missed_a_removal_pardons_nobody()
    {
        await using var choir = await Choir.Start(stage);
        await choir.Admit(choir.Alma, choir.Dora);
        var unaware = await Reinstall(choir, choir.Alma);
        await choir.Change(choir.Alma, RosterAction.Remove, choir.Dora);
        await choir.Restore();
        await choir.Change(choir.Cleo, RosterAction.Leave);

        await choir.Sync(unaware);
        Assert.Equal("Alma Owner, Bruno Member, Dora Invited", choir.Describe());

        await choir.Sync(choir.Alma);
        Assert.Equal("Alma Owner, Bruno Member", choir.Describe());
    }

    [Fact]
    public async Task A_member_who_is_merged_back_gets_what_was_sent_on_the_lost_branch()
    {
        await using var choir = await Choir.Start(stage);
        await choir.Change(choir.Cleo, RosterAction.Leave);
        choir.Home.BackUp(isSnapshot: true);
        await choir.Admit(choir.Alma, choir.Cleo);
        await choir.Send(choir.Alma, "unread");
        await choir.Restore(2);
        await choir.Change(await Reinstall(choir, choir.Alma), RosterAction.Invite, choir.Dora);

        await choir.Sync(choir.Alma, choir.Cleo, choir.Alma);

        Assert.Equal(["first", "unread"], await choir.Read(choir.Cleo));
    }

    /// <summary>Gives a person another device, which knows only what the home has.</summary>
    private static async Task<HistoryDevice> Reinstall(Choir choir, HistoryDevice device)
    {
        var added = await choir.World.Install(device.Person, device.Key);
        await choir.Sync(added);
        return added;
    }
}
