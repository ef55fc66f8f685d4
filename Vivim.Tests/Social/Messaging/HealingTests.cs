using Vivim.Client;
using Vivim.Protocol.Identities;
using Vivim.Protocol.V1;
using Vivim.Tests.Social.Messaging.Histories;

namespace Vivim.Tests.Social.Messaging;

/// <summary>What devices and operators do after a home has gone back (docs/spec/healing.md).</summary>
public sealed class HealingTests(HistoryStage stage) : IClassFixture<HistoryStage>
{
    [Fact]
    public async Task Another_operator_hands_back_a_removal_and_a_message_before_any_device_is_online()
    {
        await using var choir = await Choir.Start(stage);
        await choir.Send(choir.Bruno, "lost");
        await choir.Change(choir.Alma, RosterAction.Remove, choir.Cleo);

        await choir.Restore();
        await choir.World.Link(true);

        Assert.Equal("Alma Owner, Bruno Member", choir.Describe());
        await choir.Send(choir.Bruno, "secret");
        Assert.Equal(["first", "lost"], await choir.Read(choir.Cleo));
        Assert.Equal(["first", "lost", "secret"], await choir.Read(choir.Alma));
        Assert.Contains(choir.World.Log, line => line.Contains("check your circles' members", StringComparison.Ordinal));
    }

    [Fact]
    public async Task After_a_fork_neither_the_removed_member_nor_their_guest_reads_and_the_owner_merges()
    {
        await using var choir = await Choir.Start(stage);
        await choir.Change(choir.Alma, RosterAction.Remove, choir.Cleo);
        await choir.Restore();
        await choir.Change(choir.Cleo, RosterAction.Invite, choir.Dora);
        await choir.World.Link(true);
        await choir.Change(choir.Dora, RosterAction.Join);

        var report = await choir.Send(choir.Bruno, "secret");
        await choir.Sync(choir.Cleo, choir.Dora, choir.Bruno);

        Assert.Contains(report.Warnings, warning => warning.Contains("until an admin removes them", StringComparison.Ordinal));
        Assert.Equal(["first"], await choir.Read(choir.Cleo));
        Assert.Empty(await choir.Read(choir.Dora));
        Assert.Equal(["first", "secret"], await choir.Read(choir.Alma));
        Assert.Equal("Alma Owner, Bruno Member", choir.Describe());

        await choir.Admit(choir.Alma, choir.Cleo);
        await choir.Send(choir.Bruno, "forgiven");
        Assert.Equal(["first", "forgiven"], await choir.Read(choir.Cleo));
    }

    [Fact]
    public async Task A_change_by_a_revoked_key_comes_back_only_through_an_admin()
    {
        await using var choir = await Choir.Start(stage);
        var alma = choir.Alma.Person;
        var tablet = await choir.World.Install(alma, choir.World.AddKey(alma, Device.MessagesPurpose));
        await choir.Change(tablet, RosterAction.Invite, choir.Dora);
        await choir.Sync(choir.Alma, choir.Cleo);
        alma.Devices.Clear();

        await choir.Restore();
        await choir.World.Link(true);
        await choir.Sync(choir.Cleo);
        Assert.Equal("Alma Owner, Bruno Member, Cleo Member", choir.Describe());

        await choir.Sync(choir.Alma);
        Assert.Equal("Alma Owner, Bruno Member, Cleo Member, Dora Invited", choir.Describe());
    }

    [Fact]
    public async Task A_home_takes_an_entry_back_once_and_only_under_its_own_date()
    {
        await using var choir = await Choir.Start(stage);
        await choir.Send(choir.Alma, "lost");
        var node = choir.Cleo.Connection;
        var lost = (await node.ReadEntriesAsync(new() { Circle = choir.Id, WithHealing = true })).Entries[^1];
        await choir.Restore();

        Assert.Equal(new RestoreEntriesResponse { Refused = 1 }, await HandBack(new(lost) { Sequence = lost.Sequence - 1 }));
        Assert.Equal(1U, (await HandBack(lost)).Restored);
        Assert.Equal(0U, (await HandBack(lost)).Restored);

        var refusal = await Assert.ThrowsAsync<VivimException>(() => node.ReadEntriesAsync(new() { Circle = choir.Id }));
        Assert.Contains("upgrade it to 0.2.0", refusal.Message, StringComparison.Ordinal);

        Task<RestoreEntriesResponse> HandBack(LoggedEntry entry) =>
            node.RestoreEntriesAsync(new() { Circle = choir.Id, Home = choir.Home.Name, Entries = { entry } });
    }

    [Fact]
    public async Task A_healed_loss_does_not_make_a_device_accept_a_former_friend()
    {
        await using var choir = await Choir.Start(stage);
        var alma = choir.Alma.Person;
        var cleo = choir.Cleo.Person;
        alma.Friends.Add(cleo);
        cleo.Friends.Add(alma);
        await choir.Alma.Device.SendAsync(cleo.Id, TestDevice.Text("hello"), null, default);
        await choir.Sync(choir.Cleo);
        await choir.Restore();
        await choir.Sync(choir.Cleo, choir.Cleo);

        alma.Friends.Clear();
        cleo.Friends.Clear();
        await choir.Sync(choir.Cleo);

        var direct = choir.Cleo.Device.History.ListCircles().Single(known => known.Conversation == alma.Id);
        Assert.Equal(MailboxStatus.Request, direct.Status);
    }

    [Fact]
    public async Task The_retention_of_a_silent_circle_is_no_loss()
    {
        await using var choir = await Choir.Start(stage);
        await choir.World.Wait(stage.Settings.KeepHeaders + TimeSpan.FromDays(1));
        await choir.Send(choir.Alma, "again");

        Assert.Equal(["first", "again"], await choir.Read(choir.Cleo));
        Assert.DoesNotContain(choir.World.Log, line => line.Contains("has lost", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_circle_heals_that_has_broken_before_devices_kept_entries(int backup)
    {
        await using var choir = await Choir.Start(stage);
        await choir.Change(choir.Alma, RosterAction.Remove, choir.Bruno);
        await choir.Change(choir.Alma, RosterAction.SetRole, choir.Cleo, CircleRole.Admin);
        await choir.Sync(choir.Cleo);
        await choir.Restore(backup);
        foreach (var device in choir.World.Devices) await device.DropJournal();

        await choir.Sync(choir.Cleo, choir.Alma, choir.Cleo, choir.Alma);
        await choir.World.Link(true);
        await choir.Send(choir.Cleo, "again");

        Assert.Equal("Alma Owner, Cleo Admin", choir.Describe());
        Assert.Equal(["first", "again"], await choir.Read(choir.Alma));
        Assert.Equal(["first"], await choir.Read(choir.Bruno));
    }

    [Fact]
    public async Task With_nothing_lost_each_operator_compares_once_and_a_device_only_lists_its_mailbox()
    {
        await using var choir = await Choir.Start(stage);
        await choir.Sync(choir.Alma);
        await choir.World.Link(false);
        var frames = choir.Home.FramesSent;
        var calls = choir.Alma.Connection.Calls;

        await choir.World.Link(true);
        await choir.Sync(choir.Alma);

        // It asks for the other's name and heads, and answers the same two requests.
        Assert.Equal(4, choir.Home.FramesSent - frames);

        // Two calls list the mailbox, and two look for new devices that need the archive's key.
        Assert.Equal(4, choir.Alma.Connection.Calls - calls);
    }
}
