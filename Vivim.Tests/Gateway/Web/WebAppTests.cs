using System.Buffers.Binary;
using System.IO.Compression;
using System.Net;
using System.Text;
using Google.Protobuf;
using Vivim.Gateway.Callers;
using Vivim.Tests.Gateway.Limits;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Web;

/// <summary>
/// What the HTTP port does for browsers, and against the pages of other sites.
/// apps/Vivim.Web/tests has the real browsers.
/// </summary>
[SystemTest(SystemPart.Web)]
public sealed class WebAppTests(WebAppTests.Node node) : IClassFixture<WebAppTests.Node>
{
    private const string GrpcWeb = "application/grpc-web+proto";
    private const string Named = "social.example";

    [Theory]
    [InlineData("127.0.0.1:8080", null, "")]
    [InlineData("[::1]", "http://[::1]", "")]
    [InlineData("Social.Example:8443", "https://social.example:8443", "")]
    [InlineData("evil.example", null, "HOST_REFUSED")]
    [InlineData("evil.example", "http://evil.example", "HOST_REFUSED")]
    [InlineData("social.example.evil.example", null, "HOST_REFUSED")]
    [InlineData("localhost", null, "")]
    [InlineData("0.0.0.0", null, "HOST_REFUSED")]
    [InlineData("203.0.113.9", null, "HOST_REFUSED")]
    [InlineData(Named, "https://evil.example", "ORIGIN_REFUSED")]
    [InlineData(Named, "null", "ORIGIN_REFUSED")]
    [InlineData("127.0.0.1:8080", "http://127.0.0.1:3000", "ORIGIN_REFUSED")]
    public async Task Only_the_nodes_own_hosts_and_origins_get_in(string host, string? origin, string reason)
    {
        using var answer = await SendAsync(HttpMethod.Get, "/operate", ("Host", host), ("Origin", origin));

        Assert.Equal(reason.Length == 0 ? HttpStatusCode.OK : HttpStatusCode.Forbidden, answer.StatusCode);
        Assert.Contains(reason, await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/post/1", HttpStatusCode.Forbidden)]
    [InlineData("/icon.svg", HttpStatusCode.Forbidden)]
    [InlineData("/status", HttpStatusCode.Forbidden)]
    [InlineData("/", HttpStatusCode.OK)]
    [InlineData("/status.js", HttpStatusCode.OK)]
    [InlineData("/healthz", HttpStatusCode.OK)]
    [InlineData("/v1/status", HttpStatusCode.OK)]
    [InlineData("/nothing", HttpStatusCode.NotFound)]
    public async Task Only_the_apps_routes_refuse_a_foreign_request(string path, HttpStatusCode status)
    {
        using var rebound = await SendAsync(HttpMethod.Get, path, ("Host", "evil.example"));
        using var foreign = await SendAsync(HttpMethod.Get, path, ("Origin", "http://evil.example"));

        Assert.Equal(status, rebound.StatusCode);
        Assert.Equal(status, foreign.StatusCode);
        Assert.DoesNotContain("/assets/", await rebound.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Host", "evil.example", "HOST_REFUSED")]
    [InlineData("Origin", "http://evil.example", "ORIGIN_REFUSED")]
    public async Task Grpc_web_refuses_a_foreign_request(string header, string value, string reason)
    {
        using var http = new HttpClient { BaseAddress = node.Gateway.Http.BaseAddress };
        http.DefaultRequestHeaders.Add(header, value);

        using var answer = await CallAsync(http, "/vivim.v1.Chain/Submit", []);

        Assert.Contains(reason, ReasonIn(answer), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Files_come_compressed_or_plain_and_only_once()
    {
        using var compressed = await SendAsync(HttpMethod.Get, "/", ("Accept-Encoding", "gzip, br"));
        using var plain = await SendAsync(HttpMethod.Get, "/", ("Accept-Encoding", "gzip, br;q=0"));
        using var again = await SendAsync(HttpMethod.Get, "/", ("If-None-Match", plain.Headers.ETag!.Tag));
        using var missing = await SendAsync(HttpMethod.Get, "/assets/..%2Fakka.conf");

        using var text = new StreamReader(new BrotliStream(await compressed.Content.ReadAsStreamAsync(), CompressionMode.Decompress));
        Assert.Equal(await plain.Content.ReadAsStringAsync(), await text.ReadToEndAsync());
        Assert.Equal(["br"], compressed.Content.Headers.ContentEncoding.Concat(plain.Content.Headers.ContentEncoding));
        Assert.Contains("script-src 'self';", plain.Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.NotModified, again.StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, missing.StatusCode);
    }

    [Theory]
    [InlineData("/vivim.v1.Chain/GetStatus", 0, "grpc-status: 0")]
    [InlineData("/vivim.v1.Cluster/ListNodes", 0, "TOKEN_MISSING")]
    [InlineData("/vivim.v1.Chain/Nothing", 0, "METHOD_UNKNOWN")]
    [InlineData("/vivim.v1.Chain/GetBlock", 5, "REQUEST_MALFORMED")]
    [InlineData("/vivim.v1.Chain/GetBlock", 200_000, "MESSAGE_TOO_LARGE")]
    public async Task Grpc_web_has_the_tokens_limits_and_reasons_of_grpc(string method, int bytes, string outcome)
    {
        using var answer = await CallAsync(node.Gateway.Http, method, new byte[bytes]);

        Assert.StartsWith("application/grpc-web", answer.Content.Headers.ContentType!.MediaType, StringComparison.Ordinal);
        Assert.Contains(outcome, ReasonIn(answer) ?? await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_address_cannot_take_all_slots_by_grpc_web()
    {
        using var greedy = new HttpClient(TestCallers.From(TestCallers.Stranger(1))) { BaseAddress = node.Gateway.Http.BaseAddress };
        using var other = new HttpClient(TestCallers.From(TestCallers.Stranger(2))) { BaseAddress = node.Gateway.Http.BaseAddress };
        var request = new V1.SubscribeEventsRequest { Watch = true }.ToByteArray();
        List<HttpResponseMessage> open = [];
        do open.Add(await CallAsync(greedy, "/vivim.v1.Chain/SubscribeEvents", request));
        while (ReasonIn(open[^1]) is null && open.Count < Node.MaxCalls);

        using var served = await CallAsync(other, "/vivim.v1.Chain/SubscribeEvents", request);
        Assert.Contains("CALLS_LIMITED", ReasonIn(open[^1]), StringComparison.Ordinal);
        Assert.InRange(open.Count, 2, (Node.MaxCalls / 8) + 1);
        Assert.Null(ReasonIn(served));
        open.ForEach(answer => answer.Dispose());
    }

    [Theory]
    [InlineData("/v1/posts?feed=FEED_KIND_PUBLIC", null, "\"posts\"")]
    [InlineData("/v1/posts?feed=FEED_KIND_PUBLIC", "Basic YTpi", "\"posts\"")]
    [InlineData("/v1/posts?feed=FEED_KIND_PUBLIC", "Bearer x", "TOKEN_MALFORMED")]
    [InlineData("/v1/posts?feed=FEED_KIND_HOME", null, "TOKEN_MISSING")]
    [InlineData("/v1/people?query=ann", null, "\"profiles\"")]
    [InlineData("/v1/profiles?dids=ann", null, "INVALID_ARGUMENT")]
    public async Task Public_reads_need_no_token_and_count_against_the_rate(string path, string? authorization, string part)
    {
        using var answer = await SendAsync(HttpMethod.Get, path, ("Authorization", authorization));

        Assert.Contains(part, await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.True(answer.Headers.Contains(CallRates.Header));
    }

    private static string? ReasonIn(HttpResponseMessage answer) => answer.Headers.TryGetValues("grpc-status-details-bin", out var details)
        ? Encoding.Latin1.GetString(Convert.FromBase64String(details.Single().PadRight((details.Single().Length + 3) / 4 * 4, '=')))
        : null;

    private static async Task<HttpResponseMessage> CallAsync(HttpClient http, string method, byte[] message)
    {
        byte[] frame = [0, 0, 0, 0, 0, .. message];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), message.Length);
        using var request = new HttpRequestMessage(HttpMethod.Post, method)
        {
            Content = new ByteArrayContent(frame) { Headers = { ContentType = new(GrpcWeb) } },
        };
        return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    private async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, params (string Name, string? Value)[] headers)
    {
        using var request = new HttpRequestMessage(method, path);
        foreach (var (name, value) in headers.Where(header => header.Value is not null)) request.Headers.Add(name, value);
        return await node.Gateway.Http.SendAsync(request);
    }

    public sealed class Node : IAsyncLifetime
    {
        public const int MaxCalls = 128;

        private readonly TemporaryFolder folder = new();

        internal InnerGateway Gateway { get; private set; } = null!;

        public async ValueTask InitializeAsync() =>
            Gateway = await InnerGateway.StartAsync(folder.PathOf("data"), [], ("names", Named), ("limits.max-calls", $"{MaxCalls}"));

        public async ValueTask DisposeAsync()
        {
            await Gateway.DisposeAsync();
            folder.Dispose();
        }
    }
}
