using Vivim.Protocol.Keys;
using Vivim.Social.Feeds;
using Vivim.Tests.Agents;
using Vivim.Tests.Social.Replicas;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging;

/// <summary>Friend requests and the names of devices, by the command line at two operators.</summary>
[SystemTest(SystemPart.Messages)]
public sealed class FriendRequestTests(SyncOperators net) : IClassFixture<SyncOperators>
{
    [Fact]
    public async Task A_request_and_its_decline_reach_another_operator_and_only_a_friendship_reaches_the_chain()
    {
        var ann = await net.Register("ann");
        var bob = await net.Register("bob");
        await net.Run("messages --key ann");
        await net.Run("friend request bob --key ann");
        await net.CatchUp();

        // Bob has no mailbox yet, so the request waits for his first look.
        await AwaitState("bob", "ann", node: 1, "they have asked");
        Assert.Contains($"{ann}", $"{await net.Run("notifications --key bob", node: 1)}");
        Assert.Equal("ALREADY_REQUESTED", await net.Reason("friend request bob --key ann"));
        Assert.Equal("SIGNER_NOT_AUTHORIZED", await net.Reason("friend list bob --incoming --key ann", node: 1));

        // From here on, the other operator has each step by the time its command returns.
        await net.Run("friend decline ann --key bob", node: 1);
        Assert.Equal("not friends", await ReadState("ann", "bob", node: 0));

        await net.Run("friend request bob --key ann");
        Assert.Equal("they have asked", await ReadState("bob", "ann", node: 1));
        await net.Run("friend end bob --key ann");
        Assert.Equal("NO_REQUEST", await net.Reason("friend accept ann --key bob", node: 1));
        Assert.DoesNotContain($"{bob}", await ReadHistory(ann));
        Assert.DoesNotContain($"{ann}", await ReadHistory(bob));

        await net.Run("friend request bob --key ann");
        await net.Run("friend accept ann --key bob", node: 1);
        await AwaitState("ann", "bob", node: 0, "friends");
        Assert.Empty((await net.Run("friend list --outgoing --key ann"))["people"]!.AsArray());
        await net.Run("friend end bob --key ann");
        await AwaitState("bob", "ann", node: 1, "not friends");
    }

    [Fact]
    public async Task Requests_page_among_other_notifications_and_a_script_or_a_block_hides_them()
    {
        await net.Register("cy");
        List<string> expected = [];
        foreach (var name in new[] { "di", "ed", "flo" })
        {
            var did = await net.Register(name);
            await net.Run($"follow cy --key {name}");
            await net.Run($"friend request cy --key {name}");
            expected.InsertRange(0, [$"FriendRequest {did}", $"Follow {did}"]);
        }

        await net.AddDevice("cy", "cys-script", "--allow post --allow token");
        Assert.Equal(expected, await ListNotifications("cy"));
        Assert.Equal(expected.Where(one => one.StartsWith("Follow", StringComparison.Ordinal)), await ListNotifications("cys-script"));
        await net.Run("block flo --key cy");
        Assert.Equal(expected[2..], await ListNotifications("cy"));

        // A recovery ends the requests of the replaced key, which may be a thief's.
        await net.Run($"id recover ed-2 --recovery {net.Folder.PathOf("ed.recovery")}");
        Assert.Single((await net.Run("friend list --incoming --key cy"))["people"]!.AsArray());
    }

    [Fact]
    public async Task An_agent_at_another_operator_gets_a_request()
    {
        var ida = await net.Register("ida");
        var agents = net.Clients[1].OperateAgents(net.Nodes[1].OperatorKey);
        await agents.Define("host", "instructions=Greet.", "model=rules", "tools=create_post", "wakes-on=friend-request");
        await agents.StartAgentAsync(new() { Name = "host" });
        var started = await Eventually.ValueAsync(
            () => agents.GetAgentAsync(new() { Name = "host" }), agent => agent.Did.Length > 0, agent => $"{agent}");
        var host = Did.Parse(started.Did);
        await Eventually.Async(async () => (await net.Clients[0].GetIdentityAsync(host)).Found);

        await net.Run($"friend request {host} --key ida");

        var requests = net.Nodes[1].Node.Offers.Require<IFriendRequests>();
        await Eventually.Async(async () =>
            await requests.GetFriendship(new Reader(host, "test"), ida, default) is { State: V1.FriendState.Incoming });
    }

    [Fact]
    public async Task Only_its_person_learns_what_a_device_is_called()
    {
        var gil = await net.Register("gil");
        await net.Register("hal");
        await net.AddDevice("gil", "therapy-app", "--allow post");

        Assert.Contains("therapy-app", $"{await net.Run("device list --key gil")}");
        Assert.DoesNotContain("therapy", $"{await net.Run("device list gil --key hal")}");
        var height = (await net.Clients[0].GetStatusAsync()).Height;
        Assert.DoesNotContain("therapy", await net.Nodes[0].Http.GetStringAsync($"v1/identities/{gil}?min_height={height}"));
        await net.Run("device remove therapy-app --key gil");
        Assert.DoesNotContain("therapy", $"{await net.Run("preferences list --key gil")}");
    }

    private Task AwaitState(string person, string other, int node, string state) =>
        Eventually.Async(async () => await ReadState(person, other, node) == state);

    private async Task<string> ReadState(string person, string other, int node) =>
        $"{(await net.Run($"friend show {other} --key {person}", node))["state"]}";

    private Task<string> ReadHistory(Did person) => net.Nodes[0].Http.GetStringAsync($"v1/accounts/{person}/history");

    /// <summary>Reads pages of one, so that each token lies between the two sources.</summary>
    private async Task<List<string>> ListNotifications(string keyName)
    {
        using var key = net.Keys.Open(keyName);
        List<string> listed = [];
        var page = new V1.ListNotificationsResponse();
        do
        {
            page = await net.Clients[0].Feeds(key).NotificationsAsync(page.NextPageToken, pageSize: 1);
            listed.AddRange(page.Notifications.Select(one => $"{one.Kind} {one.Actor}"));
        }
        while (page.NextPageToken.Length > 0);
        return listed;
    }
}
