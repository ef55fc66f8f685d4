using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using static Vivim.Tests.Social.Messaging.SampleCircle;

namespace Vivim.Tests.Social.Messaging;

public sealed class RosterCoreTests
{
    [Theory]
    [InlineData(CircleKind.Public, null, null)]
    [InlineData(CircleKind.Invite, "CIRCLE_UNKNOWN", null)]
    [InlineData(CircleKind.Private, "CIRCLE_UNKNOWN", "CIRCLE_FORBIDDEN")]
    public void Each_visibility_has_its_rule_for_joining(CircleKind kind, string? uninvited, string? invitedByMember)
    {
        Assert.Equal(uninvited, ReasonOf(() => new SampleCircle(kind).Change(Carol, RosterAction.Join)));

        var circle = new SampleCircle(kind);
        circle.Admit(Bob);
        Assert.Equal(invitedByMember, ReasonOf(() => circle.Change(Bob, RosterAction.Invite, Carol)));
    }

    [Fact]
    public void Only_a_higher_role_removes_and_only_an_admin_readmits()
    {
        var circle = new SampleCircle(CircleKind.Public);
        circle.Admit(Bob, Carol);
        Assert.NotNull(ReasonOf(() => circle.Change(Bob, RosterAction.Remove, Carol)));
        Assert.NotNull(ReasonOf(() => circle.Change(Bob, RosterAction.SetRole, Bob, CircleRole.Admin)));
        circle.Change(Alice, RosterAction.SetRole, Bob, CircleRole.Admin);
        Assert.NotNull(ReasonOf(() => circle.Change(Bob, RosterAction.Remove, Alice)));

        circle.Change(Bob, RosterAction.Remove, Carol);
        circle.Change(Alice, RosterAction.SetRole, Bob, CircleRole.Member);
        Assert.NotNull(ReasonOf(() => circle.Change(Carol, RosterAction.Join)));
        Assert.NotNull(ReasonOf(() => circle.Change(Bob, RosterAction.Invite, Carol)));
        circle.Admit(Carol);
        Assert.Equal(CircleRole.Member, circle.RoleOf(Carol));
    }

    [Fact]
    public void A_circle_has_one_owner_until_it_ends()
    {
        var circle = new SampleCircle(CircleKind.Public);
        circle.Admit(Bob, Carol);
        circle.Change(Alice, RosterAction.SetRole, Carol, CircleRole.Owner);
        Assert.Equal(CircleRole.Admin, circle.RoleOf(Alice));
        circle.Change(Carol, RosterAction.Leave);
        Assert.Equal(CircleRole.Owner, circle.RoleOf(Alice));
        circle.Change(Alice, RosterAction.Leave);
        Assert.Equal(CircleRole.Owner, circle.RoleOf(Bob));
        circle.Change(Bob, RosterAction.Leave);
        Assert.Equal("CIRCLE_FORBIDDEN", ReasonOf(() => circle.Change(Carol, RosterAction.Join)));
    }

    [Fact]
    public void A_circle_holds_256_people()
    {
        var circle = new SampleCircle(CircleKind.Public);
        var persons = Enumerable.Range(0, 255).Select(i => $"{new Did(DidMethod.Vivim, Hash256.Of([(byte)i]))}");
        circle.Change(Alice, new RosterChange { Action = RosterAction.Invite, Persons = { persons } });
        Assert.Equal("CIRCLE_FULL", ReasonOf(() => circle.Change(Bob, RosterAction.Join)));
    }

    [Fact]
    public void A_packet_must_be_a_members_and_name_the_current_roster()
    {
        var circle = new SampleCircle(CircleKind.Invite);
        var early = circle.Sign(Alice, new EntryBody { Packet = new() });
        circle.Change(Alice, RosterAction.Invite, Bob);

        Assert.Equal("CIRCLE_CONFLICT", ReasonOf(() => RosterCore.Apply(circle.Roster, early)));
        var packet = circle.Sign(Bob, new() { Packet = new() });
        Assert.Equal("CIRCLE_FORBIDDEN", ReasonOf(() => RosterCore.Apply(circle.Roster, packet)));
    }

    [Fact]
    public void A_direct_circle_never_changes_and_an_archive_is_never_shared()
    {
        var direct = new SampleCircle(CircleKind.Direct);
        Assert.Equal("CIRCLE_FORBIDDEN", ReasonOf(() => direct.Change(Alice, RosterAction.Invite, Carol)));
        // Without the recipient, a node would not look for a block.
        var packet = direct.Sign(Bob, new() { Packet = new() });
        Assert.Equal("CIRCLE_FORBIDDEN", ReasonOf(() => RosterCore.Apply(direct.Roster, packet)));

        var archive = new SampleCircle(CircleKind.Archive);
        var grant = archive.Sign(Alice, new EntryBody { Grant = new() { Persons = { $"{Bob.Did}" } } });
        Assert.Equal("CIRCLE_FORBIDDEN", ReasonOf(() => RosterCore.Apply(archive.Roster, grant)));
    }

    internal static string? ReasonOf(Func<object> act) => ((CallRefusedException?)Record.Exception(act))?.Reason.Name;
}
