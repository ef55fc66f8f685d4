using Google.Protobuf;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Arrivals;
using Vivim.Social.WebPush.Alerts;
using Vivim.Social.WebPush.Subscriptions;
using Vivim.Tests.Gateway;
using Vivim.Tests.Social.Messaging;

namespace Vivim.Tests.Social.WebPush;

public sealed class PushRuleTests
{
    private const long NowMs = 1_800_000_000_000;

    [Theory]
    [InlineData("push.example", "https://push.example/send/1", true)]
    [InlineData("Push.Example", "https://PUSH.example:443/1", true)]
    [InlineData("push.example", "http://push.example/1", false)]
    [InlineData("push.example", "https://push.example:8443/1", false)]
    [InlineData("push.example", "https://a.push.example/1", false)]
    [InlineData("push.example", "https://push.example.other.example/1", false)]
    [InlineData("push.example", "https://push.example@other.example/1", false)]
    [InlineData("push.example", "https://name@push.example/1", false)]
    [InlineData("*.push.example", "https://a.b.push.example/1", true)]
    [InlineData("*.push.example", "https://notpush.example/1", false)]
    [InlineData("*.push.example", "https://other.example/.push.example", false)]
    [InlineData("http://push.example:81", "http://push.example:81/1", true)]
    public void A_listed_service_serves_only_its_own_endpoints(string item, string endpoint, bool serves) =>
        Assert.Equal(serves, PushService.Parse(item)!.Serves(new Uri(endpoint)));

    [Theory]
    [InlineData("*")]
    [InlineData("*.")]
    [InlineData("push.*.example")]
    [InlineData("https://push.example/send")]
    [InlineData("ftp://push.example")]
    public void An_item_is_a_host_or_an_origin(string item) => Assert.Null(PushService.Parse(item));

    [Fact]
    public void A_node_that_hides_behind_tor_uses_no_service()
    {
        Assert.NotEmpty(PushService.ReadAll(TestSettings.Of().Reader));
        Assert.Empty(PushService.ReadAll(TestSettings.Of(("peers.privacy", "tor-only"), ("peers.tor.socks", "127.0.0.1:9050")).Reader));
    }

    [Theory]
    [InlineData(CircleKind.Direct, PushHint.Message, 0, ArrivalKind.Message)]
    [InlineData(CircleKind.Direct, PushHint.Message, 30_000, ArrivalKind.Message)]
    [InlineData(CircleKind.Direct, PushHint.Silent, 0, null)]
    [InlineData(CircleKind.Private, PushHint.Call, 0, ArrivalKind.Call)]
    [InlineData(CircleKind.Public, PushHint.Call, 0, ArrivalKind.Message)]
    [InlineData(CircleKind.Direct, PushHint.Unspecified, 0, ArrivalKind.Message)]
    [InlineData(CircleKind.Archive, PushHint.Message, 0, null)]
    [InlineData(CircleKind.Friends, PushHint.Message, 0, null)]
    public void The_hint_decides_who_is_woken(
        CircleKind kind, PushHint hint, long lifetimeMs, ArrivalKind? expected)
    {
        var body = new EntryBody { Packet = new() { PushHint = hint }, ExpiresMs = lifetimeMs == 0 ? 0 : NowMs + lifetimeMs };
        var entry = new SampleCircle(kind).Sign(
            SampleCircle.Alice, body, new EntryPayload { PrivateMessage = ByteString.CopyFrom(1) });

        Assert.Equal(expected, Arrival.Find(entry, 1, NowMs, kind)?.Kind);
    }

    [Fact]
    public void A_renewal_of_keys_and_a_merging_invitation_wake_nobody()
    {
        var circle = new SampleCircle(CircleKind.Invite);
        var renewal = circle.Sign(SampleCircle.Alice, new EntryBody { Packet = new() { Commit = ByteString.CopyFrom(1) } });
        var merge = circle.Change(
            SampleCircle.Alice, new RosterChange { Action = RosterAction.Invite, Persons = { $"{SampleCircle.Bob.Did}" }, IsMerge = true });

        Assert.Null(Arrival.Find(renewal, 1, NowMs, CircleKind.Invite));
        Assert.Null(Arrival.Find(merge, 2, NowMs, CircleKind.Invite));
    }

    [Theory]
    [InlineData(PreferenceKind.Push, "message", "Message Request Invitation")]
    [InlineData(PreferenceKind.Push, "call", "Call")]
    [InlineData(PreferenceKind.Push, "mention", "Mention Reply Quote")]
    [InlineData(PreferenceKind.Push, "approval", "Approval")]
    [InlineData(PreferenceKind.Push, "chat", "Message Call Request Invitation")]
    [InlineData(PreferenceKind.Block, "sender", "Message Call Request Invitation Mention Reply Quote")]
    [InlineData(PreferenceKind.Mute, "sender", "Request Invitation Mention Reply Quote")]
    [InlineData(PreferenceKind.Notify, "circle-invitation", "Invitation")]
    [InlineData(PreferenceKind.Block, "another", "")]
    public void A_preference_turns_off_exactly_its_alerts(PreferenceKind kind, string name, string expected)
    {
        var alerts = Enum.GetValues<AlertKind>().Select(one => new Alert(one, NowMs)
        {
            Chat = one <= AlertKind.Invitation ? "chat" : null,
            Sender = one == AlertKind.Approval ? null : "sender",
        });

        var forbidden = alerts.Where(alert => AlertFilter.Forbids(new Preference { Kind = kind, Name = name }, alert));

        Assert.Equal(expected, string.Join(' ', forbidden.Select(alert => alert.Kind)));
    }

    [Fact]
    public void A_payload_has_one_size_and_fits_a_push_with_any_name()
    {
        var did = $"{SampleCircle.Alice.Did}";
        var alert = new Alert(AlertKind.Message, NowMs) { Chat = $"circle:{new string('a', 64)}", Sender = did };

        var longest = alert with { Name = string.Concat(Enumerable.Repeat("😀", 10_000)) };

        Assert.Equal(new Alert(AlertKind.Approval, NowMs).ToPayload().Length, longest.ToPayload().Length);
        Assert.InRange(longest.ToPayload().Length, 1, 3_993);
    }
}
