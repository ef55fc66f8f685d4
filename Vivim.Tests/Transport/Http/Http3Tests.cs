using System.Net;
using System.Security.Cryptography.X509Certificates;
using Vivim.Faults.Processes;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Http;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Multistream;

namespace Vivim.Tests.Transport.Http;

/// <summary>A connection that is called HTTP/3 has crossed QUIC.</summary>
[SystemTest(SystemPart.Transports)]
public sealed class Http3Tests
{
    [Theory]
    [InlineData(Link.Http3ByCaddy)]
    public async Task A_request_that_reaches_Caddy_by_TCP_is_refused_even_with_a_forged_Via(Link link)
    {
        await using var lab = new ProgramLab();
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
    [InlineData(Link.Http3ByCaddy)]
    [InlineData(Link.Http3Native)]
    public async Task A_certificate_of_another_authority_is_refused(Link link)
    {
        await using var lab = new ProgramLab();
        await using var foreign = new ProgramLab();

        var peer = await foreign.Start(link);

        Assert.Contains("certificate", await Failure(await lab.Start(link), peer, peer.Address));
    }

    [Theory]
    [InlineData(Link.Http3ByCaddy)]
    [InlineData(Link.Http3Native)]
    public async Task The_client_of_ngtcp2_negotiates_Noise_with_a_node(Link link)
    {
        Need.Program("gtlsclient");
        await using var lab = new ProgramLab();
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

    private static Uri UrlOf(TestPeer peer) =>
        new($"https://{HostAddress.Parse(peer.Address)!.Authority}{Http3Transport.Path}");

    private static async Task<string> Failure(TestPeer node, TestPeer peer, Multiaddr address) =>
        (await Assert.ThrowsAsync<DialException>(() => node.Transport.Connect(peer.Id, [address], default))).Message;
}
