using System.Diagnostics;
using System.Security.Cryptography;
using Vivim.Protocol.Encoding;
using Vivim.Transport.WebRtc;
using Vivim.Transport.WebRtc.Sdp;

namespace Vivim.Tests.Transport.WebRtc;

/// <summary>Whole associations over real sockets.</summary>
public sealed class AssociationTests : IAsyncLifetime
{
    private readonly WebRtcEndpoint endpoint = new(AssociationPair.Options with { MaxAssociations = 8 }, _ => []);
    private readonly UdpProxy proxy = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await endpoint.DisposeAsync();
        proxy.Dispose();
    }

    [Fact]
    public async Task What_is_written_before_a_close_arrives_and_both_ends_give_their_threads_back()
    {
        var pair = await AssociationPair.Begin(endpoint);
        await pair.Exchange(3 << 20);
        var writer = (await pair.Offerer.Opened).Channel;
        var reader = (await pair.Answerer.Opened).Channel;
        var last = RandomNumberGenerator.GetBytes(100_000);

        await writer.Write(last, default);
        pair.Offerer.Dispose();
        await Task.WhenAll(pair.Offerer.Ended, pair.Answerer.Ended);

        Assert.Equal(last, await AssociationPair.Read(reader, last.Length + 1));
        await Assert.ThrowsAsync<IOException>(() => reader.Write(last, default).AsTask());
        await Assert.ThrowsAsync<IOException>(() => AssociationPair.Read(writer, 1));
        Assert.Equal(0, endpoint.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_wrong_fingerprint_is_refused(bool isInOffer)
    {
        var pair = await AssociationPair.Begin(endpoint, isInOffer ? Forge : null, isInOffer ? null : Forge);
        var (deceived, other) = isInOffer ? (pair.Answerer, pair.Offerer) : (pair.Offerer, pair.Answerer);

        var failure = await Assert.ThrowsAsync<IOException>(() => deceived.Opened);

        Assert.EndsWith("certificate does not have the fingerprint of its SDP", failure.Message);
        var refusal = await Assert.ThrowsAsync<IOException>(() => other.Opened);
        Assert.EndsWith("refused it with bad_certificate", refusal.Message);

        static string Forge(string sdp) => SdpCodec.Encode(SdpCodec.Decode(sdp) with { Fingerprint = new byte[32] });
    }

    [Fact]
    public async Task A_replayed_offer_is_refused_and_its_connection_goes_on()
    {
        var pair = await AssociationPair.Begin(endpoint);
        var offer = await pair.Offerer.LocalDescription;

        var failure = Assert.Throws<MalformedException>(() => endpoint.ReadOffer(offer));

        Assert.StartsWith("this offer has been answered before", failure.Message);
        await pair.Exchange(1_000);
    }

    [Fact]
    public async Task Forged_and_repeated_datagrams_from_the_other_ends_address_change_nothing()
    {
        var pair = await AssociationPair.Begin(endpoint, proxy.Rewrite, proxy.Rewrite);
        await pair.Exchange(1);
        var random = new Random(1);
        byte[] shortRecord = [23, 254, 253, 0, 1, 0, 0, 0, 1, 0, 0, 0, 1, 9];
        byte[] plainAlert = [21, 254, 253, 0, 0, 0, 0, 0, 1, 0, 0, 0, 2, 2, 40];

        proxy.Inject = genuine =>
            [Mutation.Of(genuine, random), Mutation.Of(genuine, random), genuine, shortRecord, plainAlert, []];

        await pair.Exchange(200_000);
    }

    [Fact]
    public async Task Answers_leave_room_for_offers_and_nothing_exceeds_the_cap()
    {
        for (var i = 0; i < 6; i++) await Answer(i);

        var refusal = await Assert.ThrowsAsync<IOException>(() => Answer(6));
        var offerer = await endpoint.Offer(AssociationPair.Loopback, default);
        await endpoint.Offer(AssociationPair.Loopback, default);

        Assert.Equal("this node has 6 WebRTC associations, and takes no more", refusal.Message);
        await Assert.ThrowsAsync<IOException>(() => endpoint.Offer(AssociationPair.Loopback, default));
        offerer.Dispose();
        await offerer.Ended;
        Assert.Equal(7, endpoint.Count);

        Task Answer(int number) => endpoint.Answer(
            endpoint.ReadOffer(SdpCodecTests.CreateIdleOffer($"user{number}")), AssociationPair.Loopback, default);
    }

    [Fact]
    public async Task Without_a_path_the_failure_says_what_is_missing()
    {
        await using var hasty = new WebRtcEndpoint(
            new WebRtcOptions { PathTimeout = TimeSpan.FromSeconds(0.2) }, _ => []);
        proxy.IsCut = true;

        var pair = await AssociationPair.Begin(hasty, proxy.Rewrite, proxy.Rewrite);

        var failure = await Assert.ThrowsAsync<IOException>(() => pair.Offerer.Opened);
        Assert.Equal(
            "no UDP path has answered within 0.2 s: "
            + "a firewall or a NAT is in the way, and no TURN server over UDP is set",
            failure.Message);
    }

    [Fact]
    [SoakTest(SoakPart.WebRtc)]
    public async Task An_idle_path_stays_and_a_dead_one_ends_within_30_seconds()
    {
        var pair = await AssociationPair.Begin(endpoint, proxy.Rewrite, proxy.Rewrite);
        await Task.Delay(TimeSpan.FromSeconds(35));
        await pair.Exchange(1);
        var channel = (await pair.Offerer.Opened).Channel;

        proxy.IsCut = true;
        var clock = Stopwatch.StartNew();
        var failure = await Assert.ThrowsAsync<IOException>(() => AssociationPair.Read(channel, 1));
        await pair.Answerer.Ended;

        Assert.Equal("the other end has not answered for 25 s", failure.Message);
        Assert.InRange(clock.Elapsed.TotalSeconds, 20, 30);
    }
}
