using System.Net;
using System.Net.Sockets;
using Vivim.Protocol.Peers;
using Vivim.Tests.Transport.WebRtc;
using Vivim.Transport;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.DataChannels;
using Vivim.Transport.WebRtc.Sdp;
using Vivim.Transport.WebRtc.Stun;

namespace Vivim.Tests.Transport.DataChannels;

public sealed class WebRtcTransportTests : IAsyncLifetime
{
    private static readonly string Offer = SdpCodecTests.CreateIdleOffer("user");

    private readonly TransportLab lab = new();
    private readonly HttpClient http = new(new SocketsHttpHandler { UseProxy = false });

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await lab.DisposeAsync();
        http.Dispose();
    }

    [Theory]
    [InlineData(Link.WebRtc)]
    [InlineData(Link.WebRtcTls)]
    public async Task An_offer_by_HTTP_opens_a_connection_whose_end_frees_both_associations(Link link)
    {
        var dialer = await lab.Start();
        var listener = await lab.Start(link);

        var connection = await dialer.Connect(listener);

        Assert.Equal([1, 2, 3], await TestPeer.EchoOver(connection, [1, 2, 3]));
        Assert.Matches("^connected over webrtc, .*; the path is UDP to ", dialer.Transport.ExplainChoice(listener.Id));
        await connection.Close("the test is over");
        await Eventually.Async(() => Task.FromResult(CountAssociations(dialer) + CountAssociations(listener) == 0));
    }

    [Fact]
    public async Task An_offer_over_another_connection_opens_one_that_outlasts_it()
    {
        var dialer = await lab.Start();
        var listener = await lab.Start(Link.Ws, Link.WebRtcOverConnection);
        Assert.Contains("needs another connection", await FailToUpgrade(dialer, listener));
        var first = await dialer.Connect(listener);

        var second = await dialer.Transport.Dial(listener.Id, [WebRtcTransport.OverConnection], default);
        await first.Close("WebRTC replaces it");

        Assert.Equal(TransportType.WebRtc, second.Transport);
        Assert.Equal([1], await TestPeer.EchoOver(second, [1]));
    }

    [Theory]
    [InlineData(Privacy.Any, Link.Tcp)]
    [InlineData(Privacy.PreferTor, Link.Tcp, Link.WebRtcOverConnection)]
    public async Task A_node_takes_no_offers_unless_it_is_set_up_and_may_reveal_its_address(
        Privacy privacy, params Link[] links)
    {
        var dialer = await lab.Start();
        var preferences = TransportPreferences.Default with { Privacy = privacy };
        var listener = await lab.Start(settings => settings with { Preferences = preferences }, links);
        await (await dialer.Transport.Dial(listener.Id, [listener.Address], default)).Introduced;

        Assert.EndsWith("the peer takes no WebRTC offers over its connections", await FailToUpgrade(dialer, listener));
        Assert.Equal(0, CountAssociations(listener));
    }

    [Fact]
    public async Task Each_bad_request_gets_its_cause_which_a_page_of_any_origin_may_read()
    {
        var url = GetUrl(await lab.Start(Link.WebRtc));

        await Expect(HttpStatusCode.Created, "a=setup:active", await http.PostAsync(url, new StringContent(Offer)));
        await Expect(HttpStatusCode.BadRequest, "answered before", await http.PostAsync(url, new StringContent(Offer)));
        await Expect(
            HttpStatusCode.BadRequest, "is no SDP", await http.PostAsync(url, new ByteArrayContent([0xff, 0])));
        await Expect(
            HttpStatusCode.RequestEntityTooLarge,
            "16384 bytes",
            await http.PostAsync(url, new ByteArrayContent(new byte[20_000])));
        await Expect(HttpStatusCode.MethodNotAllowed, "POST a WebRTC offer", await http.GetAsync(url));

        static async Task Expect(HttpStatusCode status, string text, HttpResponseMessage response)
        {
            Assert.Contains(text, await response.Content.ReadAsStringAsync());
            Assert.Equal(status, response.StatusCode);
            Assert.Equal(["*"], response.Headers.GetValues("Access-Control-Allow-Origin"));
        }
    }

    [Fact]
    public async Task An_offer_from_the_Internet_neither_learns_nor_reaches_the_nodes_own_network()
    {
        var url = GetUrl(await lab.Start(Link.WebRtc));
        using var inside = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var offer = SdpCodecTests.Offer.Replace("50002", $"{((IPEndPoint)inside.Client.LocalEndPoint!).Port}");
        using var request = new HttpRequestMessage(HttpMethod.Post, url) { Content = new StringContent(offer) };
        request.Headers.Add("X-Forwarded-For", "203.0.113.9");

        var answer = SdpCodec.Decode(await (await http.SendAsync(request)).Content.ReadAsStringAsync());
        await http.PostAsync(url, new StringContent(offer.Replace("Qx7/", "near")));

        Assert.All(answer.Candidates, one => Assert.Equal(AddressScope.Public, Subnet.Of(one.Address.Address).Scope));
        // The same offer from this machine is checked, and by its third check the other's would have come.
        for (var i = 0; i < 3; i++)
        {
            var check = StunCodec.Decode((await inside.ReceiveAsync()).Buffer);
            Assert.StartsWith("near:", check.FindText(StunAttribute.Username));
        }
    }

    [Fact]
    public async Task One_address_cannot_fill_the_node_with_offers_that_never_connect()
    {
        var limits = TestPeer.Patient with { MaxPerAddress = 3 };
        var webRtc = WebRtcSettings.Default with { Options = AssociationPair.Options };
        var settings = new TransportSettings { WebRtc = webRtc };
        await using var peer = new TestPeer(settings, limits, TimeProvider.System);
        await peer.Transport.Listen([Multiaddr.Parse("/ip4/127.0.0.1/tcp/0/http/webrtc")], []);
        peer.Addresses = peer.Transport.Addresses;

        var statuses = new List<int>();
        for (var i = 0; i < 5; i++)
        {
            var idleOffer = SdpCodecTests.CreateIdleOffer($"user{i}");
            var response = await http.PostAsync(GetUrl(peer), new StringContent(idleOffer));
            statuses.Add((int)response.StatusCode);
        }

        Assert.Equal([201, 201, 201, 503, 503], statuses);
        Assert.Equal(3, CountAssociations(peer));
    }

    [Fact]
    public async Task An_offer_keeps_its_slot_for_as_long_as_its_dialler_waits()
    {
        var webRtc = WebRtcSettings.Default with { Options = AssociationPair.Options };
        var listener = await lab.Start(
            settings => settings with { WebRtc = webRtc }, Link.Tcp, Link.WebRtcOverConnection);
        var connection = await (await lab.Start()).Transport.Dial(listener.Id, [listener.Address], default);
        await StreamSignaling.Send(connection, Offer, default);

        lab.ClockOf(listener).Advance(listener.Transport.Context.Limits.HandshakeLimit);
        Assert.Equal(0, listener.Transport.Totals.FailedHandshakes);

        lab.ClockOf(listener).Advance(webRtc.Options.PathTimeout);
        Assert.Equal(1, listener.Transport.Totals.FailedHandshakes);
    }

    [Fact]
    public async Task In_a_full_node_an_offer_displaces_a_stranger_and_never_a_protected_peer()
    {
        var few = WebRtcSettings.Default with { Options = AssociationPair.Options with { MaxAssociations = 4 } };
        var listener = await lab.Start(settings => settings with { WebRtc = few }, Link.WebRtc);
        var wanted = await lab.Start();
        listener.Book.SetWanted(wanted.Id, isWanted: true);
        var kept = await wanted.Connect(listener);
        await TestPeer.EchoOver(kept, [1]);

        for (var i = 0; i < 5; i++)
        {
            var idleOffer = SdpCodecTests.CreateIdleOffer($"user{i}");
            var response = await http.PostAsync(GetUrl(listener), new StringContent(idleOffer));
            Assert.Equal(HttpStatusCode.Created, response.StatusCode);
        }

        var newcomer = await (await lab.Start()).Connect(listener);
        Assert.Equal([2], await TestPeer.EchoOver(newcomer, [2]));
        Assert.Equal([3], await TestPeer.EchoOver(kept, [3]));
        Assert.Equal(3, CountAssociations(listener));
    }

    [Fact]
    public void Offers_can_aim_only_so_many_checks_at_a_third_party()
    {
        var budget = OriginFilter.CreateBudget(new FakeTimeProvider());
        var filter = new OriginFilter("203.0.113.9", budget);

        var bystander = IPEndPoint.Parse("198.51.100.1:5000");
        Assert.Equal(256, Enumerable.Range(0, 1_000).Count(_ => filter.MayCheck(bystander)));
        Assert.False(new OriginFilter("203.0.113.10", budget).MayCheck(IPEndPoint.Parse("198.51.100.1:5001")));
        Assert.True(new OriginFilter("198.51.100.1", budget).MayCheck(IPEndPoint.Parse("198.51.100.1:5001")));
        Assert.False(filter.MayCheck(IPEndPoint.Parse("203.0.113.9:53")));
    }

    private static Uri GetUrl(TestPeer peer) => new($"http://{HostAddress.Parse(peer.Address)!.Authority}/");

    private static int CountAssociations(TestPeer peer) =>
        peer.Transports.All.OfType<WebRtcTransport>().Single().Endpoint.Count;

    private static async Task<string> FailToUpgrade(TestPeer dialer, TestPeer listener) =>
        (await Assert.ThrowsAsync<DialException>(
            () => dialer.Transport.Dial(listener.Id, [WebRtcTransport.OverConnection], default))).Message;
}
