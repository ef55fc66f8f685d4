using Google.Protobuf;
using Vivim.Client;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;
using Vivim.Tests.Social.Messaging.Histories;

namespace Vivim.Tests.Social.Messaging;

/// <summary>Circles that move, change their name, or are left without their home (docs/spec/healing.md).</summary>
public sealed class SuccessorTests(HistoryStage stage) : IClassFixture<HistoryStage>
{
    [Fact]
    public async Task Members_follow_with_their_roles_and_one_history_and_the_old_home_cannot_take_it_back()
    {
        await using var choir = await Choir.Start(stage);
        var world = choir.World;
        await choir.Change(choir.Alma, RosterAction.SetRole, choir.Bruno, CircleRole.Admin);
        await choir.Send(choir.Alma, "slip");
        await world.Kill(choir.Home);
        await choir.Send(choir.Bruno, "waiting");
        await world.Move(choir.Alma.Person);

        var successor = await choir.Alma.Device.MoveCircleAsync(choir.Id, default);
        await choir.Send(choir.Alma, "moved");
        await choir.Alma.Device.DeleteAsync(world.List(choir.Alma).Single(one => one.Content.Text == "slip"), default);

        string[] history = ["first", "moved", "waiting"];
        Assert.Equal(history, await choir.Read(choir.Bruno));
        Assert.Equal(history, await choir.Read(choir.Alma));
        Assert.Equal("Alma Owner, Bruno Admin, Cleo Invited", choir.Describe(choir.Alma));

        await choir.Change(choir.Bruno, RosterAction.Remove, choir.Cleo);
        choir.Home.IsDead = false;
        choir.Home.IsDown = false;
        await choir.Send(choir.Cleo, "from the old home");
        await world.Link(true);

        Assert.Equal(history, await choir.Read(choir.Bruno));
        Assert.Equal(successor, choir.Bruno.FindCircle(choir.Id)!.Roster.Circle);
        Assert.Equal(history, await choir.Read(await world.Recover(choir.Alma.Person)));
    }

    [Fact]
    public async Task A_removal_that_the_owner_has_not_seen_holds_in_the_successor()
    {
        await using var choir = await Choir.Start(stage);
        var world = choir.World;
        await choir.Change(choir.Alma, RosterAction.SetRole, choir.Cleo, CircleRole.Admin);
        await world.Link(false);
        await choir.Change(choir.Cleo, RosterAction.Remove, choir.Bruno);
        await world.Kill(choir.Home);
        await world.Move(choir.Alma.Person);
        await choir.Alma.Device.MoveCircleAsync(choir.Id, default);
        await choir.Sync(choir.Bruno);

        await world.Move(choir.Cleo.Person);
        await choir.Send(choir.Cleo, "secret");
        await choir.Sync(choir.Alma, choir.Cleo);

        Assert.Equal(["first"], await choir.Read(choir.Bruno));
        Assert.Equal("Alma Owner, Cleo Admin", choir.Describe(choir.Cleo));
    }

    [Fact]
    public async Task A_successor_by_somebody_who_is_not_the_owner_is_only_an_invitation()
    {
        await using var choir = await Choir.Start(stage);
        var bruno = choir.Bruno;
        var roster = choir.Home.FindRoster(choir.Id)!;
        var terms = new CircleTerms(roster.Terms) { Home = bruno.Person.Home.Name };
        var body = new EntryBody
        {
            Circle = CircleId.Derive(terms, bruno.Person.Id),
            Sender = bruno.Person.Id,
            Installation = ByteString.CopyFrom(new byte[32]),
            Counter = 1,
            Create = terms,
            Succession = new() { Predecessors = { choir.Id }, RosterHash = roster.Hash, Members = { roster.Members } },
        };
        await Assert.ThrowsAsync<VivimException>(() => bruno.Device.MoveCircleAsync(choir.Id, default));

        var entry = CircleEntry.Sign(body, null, bruno.Key, choir.World.Chain.ChainId);
        await bruno.Connection.AppendEntryAsync(new() { Entry = entry, Home = terms.Home });
        await choir.Sync(bruno, choir.Cleo);

        Assert.Equal(choir.Id, choir.Cleo.FindCircle(choir.Id)!.Roster.Circle);
        Assert.Equal(CircleRole.Invited, choir.Cleo.FindCircle(body.Circle)!.Roster.RoleOf(choir.Cleo.Person.Id));
    }

    [Fact]
    public async Task A_home_that_was_away_learns_later_that_somebody_has_left()
    {
        await using var choir = await Choir.Start(stage);
        await choir.World.Link(false);

        await choir.Change(choir.Bruno, RosterAction.Leave);

        Assert.True(await choir.World.Sync(choir.Bruno));
        Assert.Equal("Alma Owner, Cleo Member", choir.Describe(choir.Bruno));
        await choir.World.Link(true);
        await choir.Sync(choir.Bruno);
        Assert.Equal("Alma Owner, Cleo Member", choir.Describe());
    }

    [Fact]
    public async Task An_admins_new_name_leaves_the_roster_alone_and_outlasts_a_restore_and_the_retention()
    {
        await using var choir = await Choir.Start(stage);
        var hash = choir.Home.FindRoster(choir.Id)!.Hash;
        await Assert.ThrowsAsync<VivimException>(() => choir.Bruno.Device.RenameCircleAsync(choir.Id, "mine", default));

        await choir.Alma.Device.RenameCircleAsync(choir.Id, "Chor", default);
        await choir.Restore();
        await choir.World.Link(true);
        await choir.World.Wait(TimeSpan.FromDays(500));

        Assert.Equal(hash, choir.Home.FindRoster(choir.Id)!.Hash);
        await choir.Admit(choir.Bruno, choir.Dora);
        Assert.Equal("Chor", choir.Dora.FindCircle(choir.Id)!.Roster.ShownName());
    }
}
