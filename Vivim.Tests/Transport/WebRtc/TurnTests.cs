using Vivim.Actors.Peers;
using Vivim.Faults.Network;
using Vivim.Transport.WebRtc;
using Vivim.Transport.WebRtc.Ice;
using Vivim.Transport.WebRtc.Sdp;

namespace Vivim.Tests.Transport.WebRtc;

/// <summary>
/// The TURN client and the node's credentials, against a coturn on loopback whose nonces expire quickly.
/// </summary>
[SoakTest(SoakPart.WebRtc)]
public sealed class TurnTests : IAsyncLifetime
{
    private readonly int port = FreePort.Next();
    private Coturn? coturn;

    public async ValueTask InitializeAsync()
    {
        Need.Present(Coturn.Missing);
        coturn = new Coturn(
            [],
            "127.0.0.1",
            "-n", $"--listening-port={port}", "--use-auth-secret", "--realm=vivim", "--allow-loopback-peers",
            "--no-cli", "--no-tcp", "--no-tls", "--no-dtls", "--log-file=stdout", "--stale-nonce=5",
            "--max-allocate-lifetime=10", "--user-quota=2");
        await Eventually.Async(async () => await Check(new IceServer("127.0.0.1", port)) is []);
    }

    public ValueTask DisposeAsync() => coturn?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    [SystemTest(SystemPart.WebRtc)]
    public async Task Only_a_current_credential_of_the_right_secret_relays()
    {
        var now = DateTimeOffset.UtcNow;
        await using var endpoint = CreateEndpoint(Issue(Coturn.Settings, now));
        var pair = await AssociationPair.Begin(endpoint);

        await pair.Exchange(1 << 20);

        Assert.True((await pair.Offerer.Opened).IsRelayed);
        Assert.EndsWith("quota is used up", Assert.Single(await Check(Issue(Coturn.Settings, now.AddSeconds(1)))));
        var expired = Issue(Coturn.Settings, now.AddHours(-13));
        Assert.Contains("refuses the credential", Assert.Single(await Check(expired)));
        var wrong = Issue(Coturn.Settings with { Secret = "another" }, now);
        Assert.Contains("refuses the credential", Assert.Single(await Check(wrong)));
        Assert.EndsWith("does not answer", Assert.Single(await Check(new IceServer("127.0.0.1", FreePort.Next()))));
    }

    [Fact]
    [SystemTest(SystemPart.WebRtc)]
    public async Task An_end_without_candidates_gets_in_by_the_address_of_its_offer()
    {
        await using var relayed = CreateEndpoint(Issue(Coturn.Settings, DateTimeOffset.UtcNow));
        await using var plain = new WebRtcEndpoint(AssociationPair.Options, _ => []);
        var offerer = await plain.Offer(AssociationPair.Loopback, default);
        var offer = SdpCodec.Encode(SdpCodec.Decode(await offerer.LocalDescription) with { Candidates = [] });

        var answerer = await relayed.Answer(relayed.ReadOffer(offer), AssociationPair.Loopback, default);
        offerer.AcceptAnswer(await answerer.LocalDescription);

        await new AssociationPair(offerer, answerer).Exchange(1_000);
        Assert.True((await answerer.Opened).IsRelayed);
    }

    [Fact]
    public async Task A_direct_path_gives_its_allocations_back()
    {
        var server = Issue(Coturn.Settings, DateTimeOffset.UtcNow);
        await using var endpoint = new WebRtcEndpoint(AssociationPair.Options, _ => [server]);
        var pair = await AssociationPair.Begin(endpoint);

        Assert.False((await pair.Offerer.Opened).IsRelayed);
        Assert.EndsWith("quota is used up", Assert.Single(await Check(server)));
        await Eventually.Async(async () => await Check(server) is []);
        await pair.Exchange(1_000);
    }

    [Fact]
    public async Task A_channel_outlasts_its_credential_its_nonces_its_allocations_and_its_permissions()
    {
        var brief = Coturn.Settings with { CredentialLifetime = TimeSpan.FromSeconds(20) };
        await using var endpoint = CreateEndpoint(Issue(brief, DateTimeOffset.UtcNow));
        var pair = await AssociationPair.Begin(endpoint);

        for (var waited = 0; waited < 330; waited += 10)
        {
            await pair.Exchange(1_000);
            await Task.Delay(TimeSpan.FromSeconds(10));
        }

        Assert.Equal(2, endpoint.Count);
    }

    private static WebRtcEndpoint CreateEndpoint(IceServer server) =>
        new(AssociationPair.Options with { IsRelayOnly = true }, _ => [server]);

    private static async Task<List<string>> Check(IceServer server)
    {
        await using var endpoint = CreateEndpoint(server);
        return await endpoint.CheckServers(default);
    }

    private IceServer Issue(IceSettings settings, DateTimeOffset now)
    {
        var credential = settings.IssueCredential("ann", now);
        return new IceServer("127.0.0.1", port, credential.Username, credential.Password);
    }
}
