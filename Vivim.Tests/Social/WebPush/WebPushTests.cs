using Google.Protobuf;
using Grpc.Core;
using Microsoft.Data.Sqlite;
using Vivim.Client;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;
using Vivim.Tests.Social.Messaging;

namespace Vivim.Tests.Social.WebPush;

/// <summary>To show that something is not pushed, a test causes a later push, and finds that to be the first.</summary>
[SoakTest(SoakPart.Nodes)]
public sealed class WebPushTests(PushNode node) : IClassFixture<PushNode>
{
    [Fact]
    [SystemTest(SystemPart.Messages)]
    public async Task Nothing_of_a_blocked_person_or_a_muted_chat_is_pushed()
    {
        var alice = await node.Register();
        var pest = await node.Meet(alice);
        var talker = await node.Meet(alice);
        var friend = await node.Meet(alice);
        var circle = await pest.CreateCircle(CircleKind.Invite, alice, friend);
        await PushNode.Prefer(alice, PreferenceKind.Block, $"{pest.Did}", "on");
        await PushNode.Prefer(alice, PreferenceKind.Push, $"{talker.Did}", "off");
        var browser = await node.Subscribe(alice);

        await pest.Send(alice, "direct");
        await pest.Send(circle, "in a shared circle");
        await pest.Change(await pest.CreateCircle(CircleKind.Invite), RosterAction.Invite, alice);
        await (await pest.Act()).PostAsync(new Draft("public"), [alice.Did]);
        await talker.Send(alice, "muted");
        await alice.Send(circle, "her own");
        var post = await (await friend.Act()).PostAsync(new Draft("public"), [alice.Did]);

        var mention = await browser.NextAlert();
        Assert.Equal(post.TransactionId, mention.GetProperty("post").GetString());
        await friend.Send(circle, "welcome");
        var message = await browser.NextAlert();
        Assert.Equal(circle, message.GetProperty("chat").GetString());
        Assert.Equal($"{friend.Did}", message.GetProperty("sender").GetString());
        Assert.False(browser.HasPushes);
    }

    [Fact]
    public async Task A_stranger_is_pushed_without_a_name_and_not_after_being_declined()
    {
        var alice = await node.Register();
        var friend = await node.Meet(alice);
        var stranger = await node.Register();
        var declined = await node.Register();
        await (await stranger.Act()).SetProfileAsync(new Draft("You have won a boat"));
        await alice.Device.AnswerAsync(declined.Did, isAccepted: false, default);
        var browser = await node.Subscribe(alice);

        await declined.Send(alice, "again");
        await stranger.Send(alice, "hello");
        var request = await browser.NextAlert();
        await stranger.Send(alice, "hello?");
        await friend.Send(alice, "hello");

        Assert.Equal("request", request.GetProperty("kind").GetString());
        Assert.Equal($"{stranger.Did}", request.GetProperty("sender").GetString());
        Assert.False(request.TryGetProperty("name", out _));
        Assert.Equal($"message {friend.Did}", await browser.Next());
    }

    [Theory]
    [InlineData(404)]
    [InlineData(410)]
    [SystemTest(SystemPart.Messages)]
    public async Task A_subscription_that_is_gone_gets_no_further_push_and_its_browser_is_told(int status)
    {
        var alice = await node.Register();
        var bob = await node.Meet(alice);
        var carol = await node.Meet(alice);
        using var laptop = await alice.AddDevice();
        var gone = await node.Subscribe(alice);
        gone.Status = status;

        await bob.Send(alice, "one");
        await Eventually.Async(async () => (await gone.Subscribe(node.Gateway.Grpc)).IsGone);
        var other = await node.Subscribe(laptop);
        await carol.Send(alice, "two");

        Assert.Equal($"message {carol.Did}", await other.Next());
        Assert.Equal(1, gone.Attempts);
    }

    [Fact]
    [SystemTest(SystemPart.Messages)]
    public async Task A_removed_device_loses_its_subscription_and_one_without_messages_hears_only_of_posts()
    {
        var alice = await node.Register();
        var bob = await node.Meet(alice);
        using var phone = await alice.AddDevice();
        using var readerKey = SigningKey.Generate();
        var consent = KeyConsent.Sign(readerKey, alice.Did, (await node.Client.GetGenesisAsync()).ChainId);
        await (await alice.Act()).AddDeviceAsync(new Device(readerKey.PublicKey, "reader", "posts", [Permission.Token], 0), consent);
        var removed = await node.Subscribe(phone);
        var reader = await node.Subscribe(new TestDevice(node.Client, readerKey, alice.Did, ""));

        await (await alice.Act()).RemoveDeviceAsync(phone.Key.PublicKey);
        await Eventually.Async(() => Task.FromResult(CountRows(alice) == 1));
        await bob.Send(alice, "private");
        await (await bob.Act()).PostAsync(new Draft("public"), [alice.Did]);

        Assert.Equal($"mention {bob.Did}", await reader.Next());
        Assert.Equal(0, removed.Attempts);
    }

    [Fact]
    public async Task An_outage_shows_in_the_status_and_only_what_is_still_wanted_follows_it()
    {
        var alice = await node.Register();
        var pest = await node.Meet(alice);
        var friend = await node.Meet(alice);
        var browser = await node.Subscribe(alice);
        browser.Status = 503;

        await pest.Send(alice, "one");
        for (var i = 0; i < 3; i++) await friend.Send(alice, $"{i}");
        await Eventually.Async(HasWarning);
        await PushNode.Prefer(alice, PreferenceKind.Block, $"{pest.Did}", "on");

        // Each topic's next attempt has begun after the block.
        var attempts = browser.Attempts;
        await Eventually.Async(() => Task.FromResult(browser.Attempts > attempts));
        browser.Status = 201;

        Assert.Equal($"message {friend.Did}", await browser.Next());
        await Eventually.Async(async () => !await HasWarning());
        await Eventually.Async(() => Task.FromResult(node.Gateway.Node.Meters.Get("web-push", "service-1").Backlog == 0));
        Assert.False(browser.HasPushes);

        async Task<bool> HasWarning() =>
            (await node.Client.GetStatusAsync()).Warnings.Any(warning => warning.Contains("web-push/service-1", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_node_calls_no_service_that_is_not_listed_not_even_by_a_redirect()
    {
        await using var unlisted = await FakePushService.StartAsync();
        var alice = await node.Register();
        var bob = await node.Meet(alice);
        var elsewhere = new TestBrowser(unlisted, alice.Key, (await node.Client.GetStatusAsync()).ChainId);
        var refusal = await Assert.ThrowsAsync<RpcException>(() => elsewhere.Subscribe(node.Gateway.Grpc));
        var browser = await node.Subscribe(alice);
        browser.Status = 307;
        browser.Location = elsewhere.Subscription.Endpoint;

        await bob.Send(alice, "one");
        await Eventually.Async(() => Task.FromResult(browser.Attempts == 1));
        browser.Status = 201;
        await bob.Send(alice, "two");

        Assert.Equal($"message {bob.Did}", await browser.Next());
        Assert.Equal(0, elsewhere.Attempts);
        Assert.Contains($"web-push.services does not list {unlisted.Origin}", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_malformed_subscription_or_an_agents_is_refused_and_leaves_the_stored_one()
    {
        var alice = await node.Register();
        var bob = await node.Meet(alice);
        using var agent = await alice.AddDevice(Device.AgentMessagesPurpose);
        var browser = await node.Subscribe(alice);
        var good = browser.Subscription;
        PushSubscription[] malformed =
        [
            new(), new(good) { Endpoint = "/push" }, new(good) { Endpoint = $"{good.Endpoint}\r\nTTL: 0" },
            new(good) { Endpoint = good.Endpoint + new string('x', 2_048) }, new(good) { Auth = ByteString.Empty },
            new(good) { P256Dh = ByteString.CopyFrom([4, .. new byte[63], 1]) },
        ];

        foreach (var subscription in malformed)
        {
            var refusal = await Assert.ThrowsAsync<RpcException>(() => browser.Subscribe(node.Gateway.Grpc, subscription));
            Assert.Equal(StatusCode.InvalidArgument, refusal.StatusCode);
        }

        var ofAgent = await Assert.ThrowsAsync<RpcException>(() => node.Subscribe(agent));
        Assert.Equal(StatusCode.PermissionDenied, ofAgent.StatusCode);
        Assert.Contains("an AI's device may not do this", ofAgent.Message, StringComparison.Ordinal);
        await bob.Send(alice, "one");
        Assert.Equal($"message {bob.Did}", await browser.Next());
        await browser.Unsubscribe(node.Gateway.Grpc);
        Assert.Equal(0, CountRows(alice));
    }

    [Fact]
    [SystemTest(SystemPart.Messages)]
    public async Task The_readers_own_operator_pushes_what_is_written_at_another_but_not_a_circles_past()
    {
        var peers = await node.Client.OperatePeers(node.Gateway.OperatorKey).ListAsync();
        Resident.PrepareFollower(node.Folder.PathOf("data"), node.Folder.PathOf("other"));
        await using var other = await InnerGateway.StartAsync(
            node.Folder.PathOf("other"), [], [.. node.Settings, ("peers.connect", peers.OwnAddresses[0])]);
        using var client = VivimClient.Connect(other.Grpc);
        var alice = await node.Register();
        var bob = await node.Register();
        await Eventually.Async(async () => (await client.GetIdentityAsync(bob.Did)).Found);
        await (await bob.Open(client)).Sync();
        var browser = await node.Subscribe(bob, other.Grpc);
        var circle = await alice.CreateCircle(CircleKind.Invite);
        await alice.Send(circle, "before his time");

        await alice.Change(circle, RosterAction.Invite, bob);
        Assert.Equal($"invitation {alice.Did}", await browser.Next());
        await bob.Sync();
        await bob.Change(circle, RosterAction.Join);
        await alice.Device.SendAsync(circle, TestDevice.Text("welcome"), null, default);

        Assert.Equal(circle, (await browser.NextAlert()).GetProperty("chat").GetString());
        Assert.False(browser.HasPushes);
    }

    private long CountRows(TestDevice person)
    {
        using var database = new SqliteConnection($"Data Source={node.Folder.PathOf("data/webpush.db")};Mode=ReadOnly;Pooling=false");
        database.Open();
        using var count = new SqliteCommand("SELECT count(*) FROM push_subscription WHERE person = @person", database);
        count.Parameters.AddWithValue("person", $"{person.Did}");
        return (long)count.ExecuteScalar()!;
    }
}
