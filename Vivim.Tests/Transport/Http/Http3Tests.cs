using System.Net;
using System.Security.Cryptography.X509Certificates;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Http;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Multistream;

namespace Vivim.Tests.Transport.Http;

/// <summary>A connection that is called HTTP/3 has crossed QUIC.</summary>
public sealed class Http3Tests
{
    [Theory]
    [InlineData("3.0 Caddy", true)]
    [InlineData("1.1 first, HTTP/3 second (a comment)", true)]
    [InlineData("3.0 forged, 2.0 Caddy", false)]
    [InlineData("30 Caddy", false)]
    [InlineData("", false)]
    public void Only_the_last_entry_of_Via_counts(string header, bool isHttp3) => Assert.Equal(isHttp3, Via.EndsInHttp3([header]));

    [Fact]
    public async Task A_proxy_that_does_not_confirm_HTTP3_carries_no_connection_and_a_dead_one_is_named()
    {
        await using var lab = new TransportLab();
        var peer = await lab.Start();
        var port = FreePort.Next();
        var node = await lab.Start(settings => settings with { Http3Proxy = new IPEndPoint(IPAddress.Loopback, port) });
        var address = Multiaddr.Parse("/ip4/127.0.0.1/udp/1/quic-v1/http");
        Assert.EndsWith("does not answer: start caddy, or change peers.http3.proxy", await Failure(node, peer, address));

        // The peer's own backend stands in for a proxy that passes the request on by HTTP/2.
        await peer.Transport.Listen([Multiaddr.Parse($"/ip4/127.0.0.1/tcp/{port}/http")], []);

        Assert.Contains("does not confirm HTTP/3", await Failure(node, peer, address));
        Assert.Empty(peer.Transport.Connections);
    }

    [Theory]
    [SystemTest(SystemPart.Transports)]
    [LinkData(Link.Http3ByCaddy)]
    public async Task A_request_that_reaches_Caddy_by_TCP_is_refused_even_with_a_forged_Via(Link link)
    {
        await using var lab = new TransportLab();
        var peer = await lab.Start(link);
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        handler.SslOptions.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(lab.Pki.Authority);
        using var http = new HttpClient(handler) { DefaultRequestVersion = HttpVersion.Version20 };
        http.DefaultRequestHeaders.Add("Via", "3.0 Caddy");

        using var response = await http.PostAsync(UrlOf(peer), null);

        Assert.Equal(HttpStatusCode.HttpVersionNotSupported, response.StatusCode);
    }

    [Theory]
    [SystemTest(SystemPart.Transports)]
    [LinkData(Link.Http3ByCaddy)]
    [LinkData(Link.Http3Native)]
    public async Task A_certificate_of_another_authority_is_refused(Link link)
    {
        await using var lab = new TransportLab();
        await using var foreign = new TransportLab();

        var peer = await foreign.Start(link);

        Assert.Contains("certificate", await Failure(await lab.Start(link), peer, peer.Address));
    }

    [ProgramTheory("gtlsclient")]
    [SystemTest(SystemPart.Transports)]
    [LinkData(Link.Http3ByCaddy)]
    [LinkData(Link.Http3Native)]
    public async Task The_client_of_ngtcp2_negotiates_Noise_with_a_node(Link link)
    {
        await using var lab = new TransportLab();
        using var folder = new TemporaryFolder();
        var peer = await lab.Start(link);
        var proposal = MultistreamCore.Proposal("/noise");
        // The first message of Noise XX is any X25519 key. The node's answer shows that the bytes have crossed both ways.
        await File.WriteAllBytesAsync(folder.PathOf("request"), [.. proposal, 0, 32, .. Enumerable.Repeat((byte)9, 32)]);
        var target = HostAddress.Parse(peer.Address)!;

        await SystemProgram.RunAsync(
        [
            "gtlsclient", "--quiet", "--exit-on-all-streams-close", "--http-method=POST", $"--data={folder.PathOf("request")}",
            $"--download={folder.PathOf("")}", target.Host, $"{target.Port}", $"{UrlOf(peer)}",
        ]);

        var answer = await File.ReadAllBytesAsync(folder.PathOf(Path.GetFileName(Http3Transport.Path)));
        Assert.Equal(proposal, answer.Take(proposal.Length));
        Assert.Equal(answer.Length - proposal.Length - 2, (answer[proposal.Length] << 8) | answer[proposal.Length + 1]);
    }

    private static Uri UrlOf(TestPeer peer) => new($"https://{HostAddress.Parse(peer.Address)!.Authority}{Http3Transport.Path}");

    private static async Task<string> Failure(TestPeer node, TestPeer peer, Multiaddr address) =>
        (await Assert.ThrowsAsync<DialException>(() => node.Transport.Connect(peer.Id, [address], default))).Message;
}
