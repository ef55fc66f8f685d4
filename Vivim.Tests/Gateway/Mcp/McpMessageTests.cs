using Vivim.Devices.Events;
using Vivim.Protocol.Identities;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Delegates;
using Vivim.Tests.Social.Messaging;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>A grant's delegate writes to people and circles, and reads nothing.</summary>
[Collection(McpCollection.Name)]
[SystemTest(SystemPart.Mcp)]
public sealed class McpMessageTests(McpNode node) : IDisposable
{
    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task The_delegate_manages_a_circle_and_writes_as_a_visible_member_without_a_leaf()
    {
        using var alice = await TestDevice.Register(node.Client, folder);
        using var bob = await TestDevice.Register(node.Client, folder);
        var user = new McpUser(node.Client, alice.Key, await alice.Act());
        var client = await user.Grant(new CreateGrantRequest
        {
            Level = AutonomyLevel.Autonomous,
            Tools = { "send_message", "create_circle", "manage_circle" },
        });
        string[] members = [$"{bob.Did}"];

        await Act("send_message", new { to = $"{bob.Did}", text = "direct" });
        await Act("create_circle", new { name = "Club", visibility = "private", members });
        await bob.Sync();
        var circle = bob.Device.History.ListCircles().Single(known => known.Roster.Terms.Name == "Club").Conversation;
        await bob.Change(circle, RosterAction.Join);
        await bob.Send(circle, "by MLS");
        await Act("send_message", new { to = "circle:club", text = "welcome", as_post = true });
        var removal = await client.Call("manage_circle", new { circle = "Club", action = "remove", members });
        await user.Approve((long)removal["decision"]!);
        await client.Await(removal, "done");
        await Act("send_message", new { to = circle, text = "without Bob" });

        Assert.Equal(["direct"], await bob.Read(alice));
        Assert.Equal(["by MLS", "welcome"], bob.Texts(circle));
        Assert.Equal(["by MLS", "welcome", "without Bob"], await alice.Read(circle));
        Assert.Equal("agent", bob.Device.History.List(new() { Conversation = $"{alice.Did}" }).Single().Content.Ai);
        Assert.Equal("agent", bob.Device.History.List(new() { Conversation = circle }).First().Content.Ai);
        var post = Assert.Single(bob.Device.History.List(new() { Conversation = circle }), message => message.IsPost);
        Assert.Equal("welcome", post.Content.Text);
        Assert.Contains(
            "circle:NAME for a post",
            await client.Fail("send_message", new { to = $"{bob.Did}", text = "a", as_post = true }),
            StringComparison.Ordinal);
        Assert.Equal(["agent"], (await bob.Device.ListAgentsAsync([$"{alice.Did}"], default))[$"{alice.Did}"]);
        Assert.Contains(
            "no circle", await client.Fail("send_message", new { to = "circle:x", text = "a" }), StringComparison.Ordinal);

        async Task Act(string tool, object arguments) => await client.Await(await client.Call(tool, arguments), "done");
    }

    [Fact]
    public async Task Nothing_is_sealed_to_the_delegate_of_somebody_who_has_no_leaf()
    {
        using var alice = await TestDevice.Register(node.Client, folder);
        using var bob = await TestDevice.Register(node.Client, folder);
        using var agent = await bob.AddDevice(Device.AgentMessagesPurpose);
        await alice.Befriend(bob);

        await alice.Send(bob, "for Bob alone");

        Assert.Empty(await agent.Read(alice));
        Assert.Equal(["for Bob alone"], await bob.Read(alice));
    }

    [Fact]
    public async Task An_act_that_is_repeated_after_a_crash_arrives_once()
    {
        using var alice = await TestDevice.Register(node.Client, folder);
        using var bob = await TestDevice.Register(node.Client, folder);
        using var agent = await alice.AddDevice(Device.AgentMessagesPurpose);
        var messenger = node.Gateway.Node.Offers.Require<IMessenger>();
        var terms = new CircleTerms { Kind = CircleKind.Invite, Name = "Club" };

        var id = "";
        for (var attempt = 0; attempt < 2; attempt++)
        {
            await messenger.Send(new(alice.Did, agent.Key, "first"), $"{bob.Did}", "once", isPost: false, default);
            id = await messenger.CreateCircle(new(alice.Did, agent.Key, "second"), terms, [$"{bob.Did}"], default);
        }

        Assert.Equal(["once"], await bob.Read(alice));
        var circles = bob.Device.History.ListCircles().Select(known => known.Conversation);
        Assert.Equal([Conversation.OfCircle(id), $"{alice.Did}"], circles.Order(StringComparer.Ordinal));
    }
}
