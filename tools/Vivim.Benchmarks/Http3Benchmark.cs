using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Vivim.Faults.Peers;
using Vivim.Protocol.Peers;
using Vivim.Transport;
using Vivim.Transport.Connections;
using Vivim.Transport.Http;
using Vivim.Transport.Libp2p;

namespace Vivim.Benchmarks;

/// <summary>One rate in MB/s, with Noise and yamux and without them: the medians of the rounds.</summary>
/// <param name="Ratio">Ours divided by the bare stream's, within each round.</param>
internal sealed record AgainstBare(double Vivim, double Bare, double Ratio);

/// <summary>Our HTTP/3 transport against a bare request, both through a Caddy at each end.</summary>
internal sealed record Http3Report(AgainstBare Upload, AgainstBare Download);

/// <summary>Alternates between our transport and a plain Kestrel and HttpClient. Both run in this process.</summary>
internal static class Http3Benchmark
{
    private const int Bytes = 100_000_000;
    private const int Rounds = 5;
    private const string Caddyfile = "deploy/caddy/Caddyfile";

    private static readonly byte[] Zeros = new byte[Bytes];

    /// <returns>Null if Caddy is missing.</returns>
    public static async Task<Http3Report?> Run()
    {
        if (Caddy.Missing is not null) return null;
        var folder = Directory.CreateTempSubdirectory("vivim-http3-");
        try
        {
            return await Measure(WriteCertificate(folder.FullName));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<Http3Report> Measure(CaddyTls tls)
    {
        await using var near = await Caddy.Start(Caddyfile, tls);
        await using var farOurs = await Caddy.Start(Caddyfile, tls);
        await using var farBare = await Caddy.Start(Caddyfile, tls);
        await using var server = await StartBareServer(farBare.NodePort);
        await using var listener = new TransportPeer();
        await using var dialer = new TransportPeer(new TransportSettings { Http3Proxy = near.Proxy });
        await listener.Start($"/ip4/127.0.0.1/tcp/{farOurs.NodePort}/http");
        var address = Multiaddr.Parse($"/ip4/127.0.0.1/udp/{farOurs.PeerPort}/quic-v1/http")
            .WithPeer(listener.Transport.Self);
        dialer.Protect(address);
        listener.Protect(address.WithPeer(dialer.Transport.Self));
        var connection = await dialer.Dial(address);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false })
        {
            BaseAddress = new Uri($"http://{near.Proxy}"),
        };
        http.DefaultRequestHeaders.Host = $"127.0.0.1:{farBare.PeerPort}";

        return new Http3Report(
            await Compare(() => MoveOurs(connection, upload: Bytes, download: 0), () => MoveBare(http, upload: Bytes)),
            await Compare(() => MoveOurs(connection, upload: 0, download: Bytes), () => MoveBare(http, upload: 0)));
    }

    private static async Task<AgainstBare> Compare(Func<Task> ours, Func<Task> bare)
    {
        var rounds = new List<AgainstBare>();
        while (rounds.Count <= Rounds)
        {
            var ourRate = await MeasureRate(ours);
            var bareRate = await MeasureRate(bare);
            rounds.Add(new AgainstBare(ourRate, bareRate, ourRate / bareRate));
        }

        return new AgainstBare(Median(one => one.Vivim), Median(one => one.Bare), Median(one => one.Ratio));

        // The first round only lets the compiler finish.
        double Median(Func<AgainstBare, double> figure) =>
            Math.Round(rounds.Skip(1).Select(figure).Order().ElementAt(Rounds / 2), 2);
    }

    private static async Task<double> MeasureRate(Func<Task> move)
    {
        var clock = Stopwatch.StartNew();
        await move();
        return Bytes / 1e6 / clock.Elapsed.TotalSeconds;
    }

    private static async Task MoveOurs(IConnection connection, ulong upload, ulong download)
    {
        await using var stream = await connection.OpenStream(Perf.ProtocolId, default);
        await Perf.Run(stream, upload, download, default);
    }

    /// <summary>The server answers with as many bytes as the upload lacks of <see cref="Bytes"/>.</summary>
    private static async Task MoveBare(HttpClient http, int upload)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Http3Transport.Path)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(Zeros, 0, upload),
        };
        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        var downloaded = await Drain(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync());
        if (upload + downloaded != Bytes) throw new InvalidDataException($"{downloaded} bytes have come for {upload}");
    }

    private static async Task<int> Drain(Stream stream)
    {
        var buffer = new byte[64 << 10];
        var total = 0;
        while (await stream.ReadAsync(buffer) is > 0 and var count) total += count;
        return total;
    }

    private static async Task<WebApplication> StartBareServer(int port)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Listen(IPAddress.Loopback, port, listen => listen.Protocols = HttpProtocols.Http2);
        });
        var server = builder.Build();
        server.Run(async (HttpContext context) =>
        {
            var uploaded = await Drain(context.Request.Body);
            foreach (var at in Enumerable.Range(0, (Bytes - uploaded) / 100_000))
            {
                await context.Response.Body.WriteAsync(Zeros.AsMemory(at * 100_000, 100_000), context.RequestAborted);
            }
        });
        await server.StartAsync();
        return server;
    }

    private static CaddyTls WriteCertificate(string folder)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=benchmark", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var certificateFile = Path.Combine(folder, "certificate.pem");
        var keyFile = Path.Combine(folder, "key.pem");
        File.WriteAllText(certificateFile, certificate.ExportCertificatePem());
        File.WriteAllText(keyFile, key.ExportPkcs8PrivateKeyPem());
        return new CaddyTls(certificateFile, keyFile, Authority: certificateFile);
    }
}
