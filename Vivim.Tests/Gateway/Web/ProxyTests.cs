using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Vivim.Gateway.Limits;
using Vivim.Protocol.Keys;
using Vivim.Social.Residents;
using Vivim.Tests.Gateway.Mcp;

namespace Vivim.Tests.Gateway.Web;

/// <summary>What the callers behind one trusted proxy cannot do to each other.</summary>
[SystemTest(SystemPart.Web)]
[Collection(nameof(PublicNode))]
public sealed class ProxyTests(PublicNode node) : IDisposable
{
    private const string Forwarded = "x-forwarded-for";

    private readonly List<IDisposable> opened = [];

    public void Dispose() => opened.ForEach(call => call.Dispose());

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_greedy_visitor_keeps_out_neither_other_addresses_nor_a_person_at_the_same(int version)
    {
        using var proxy = node.CreateProxy(version);
        var greedy = $"192.0.2.{version}";

        var served = 0;
        while (served < PublicNode.MaxCalls && await WatchAsync(proxy, greedy) == HttpStatusCode.OK) served++;

        Assert.InRange(served, 2, PublicNode.MaxCalls / 8);
        for (var other = 0; other < PublicNode.MaxCalls / 8; other++)
        {
            Assert.Equal(HttpStatusCode.OK, await WatchAsync(proxy, $"198.51.100.{other}"));
        }

        Assert.Equal(HttpStatusCode.OK, await WatchAsync(proxy, greedy, node.Gateway.By(node.Labeler)));
        var unregistered = node.Gateway.By(Person.KeyOf("nobody"));
        Assert.Equal(HttpStatusCode.TooManyRequests, await WatchAsync(proxy, greedy, unregistered));
        Dispose();
        await Eventually.Async(() => Task.FromResult(node.Gateway.Services.GetRequiredService<CallLimiter>().Count == 0));
    }

    [Fact]
    public async Task A_visitor_beyond_its_pace_waits_alone_on_a_shared_connection()
    {
        const string Hasty = "203.0.113.1";
        using var proxy = node.CreateProxy(2);
        using var channel = GrpcChannel.ForAddress(node.Gateway.Grpc, new GrpcChannelOptions { HttpClient = proxy });
        var chain = new Vivim.Protocol.V1.Chain.ChainClient(channel);
        node.Gateway.Services.GetRequiredService<InputLimiter>().Charge(CallerAddress.Of(IPAddress.Parse(Hasty)), 1L << 40);
        var large = new Vivim.Protocol.V1.SubmitRequest { Transaction = new() { Body = ByteString.CopyFrom(new byte[100_000]) } };
        List<Task<bool>> answers = [];

        // Together, these unread requests exceed the window of one stream.
        for (var i = 0; i < 10; i++)
        {
            var call = chain.SubmitMany(new Metadata { { Forwarded, Hasty } });
            opened.Add(call);
            await call.RequestStream.WriteAsync(large).WaitAsync(TimeSpan.FromMinutes(1));
            answers.Add(call.ResponseStream.MoveNext());
        }

        using var other = chain.SubmitMany(new Metadata { { Forwarded, "203.0.113.2" } });
        await other.RequestStream.WriteAsync(large);
        Assert.True(await other.ResponseStream.MoveNext());
        Assert.DoesNotContain(answers, answer => answer.IsCompleted);
    }

    [Fact]
    public async Task A_person_with_a_share_must_still_be_a_resident()
    {
        using var key = SigningKey.Generate();
        using var proxy = node.CreateProxy(1);
        await node.Client.As(key).RegisterAsync();
        await node.Gateway.Node.Offers.Require<ResidentRegistry>()
            .SetState(Vivim.Client.Person.DidOf(key.PublicKey), Vivim.Protocol.V1.ResidenceState.Removed, "a test");

        using var answer = await PublicNode.SendAsync(
            proxy, "POST /tus", (Forwarded, "192.0.2.8"), ("Authorization", node.Gateway.By(key)[0].Value));

        Assert.Contains("NOT_A_RESIDENT", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_mcp_request_arrives_with_its_body()
    {
        using var proxy = node.CreateProxy(1);
        var session = await (await McpUser.Register(node.Client)).Grant();
        proxy.DefaultRequestHeaders.Add(Forwarded, "192.0.2.10");
        proxy.DefaultRequestHeaders.Add("Accept", "application/json, text/event-stream");
        proxy.DefaultRequestHeaders.Authorization = new("Bearer", session.Token);

        using var answer = await proxy.PostAsJsonAsync("mcp", new { jsonrpc = "2.0", id = 1, method = "tools/list" });

        Assert.Contains("read_feed", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/public", "Host", "social.example", HttpStatusCode.OK)]
    [InlineData("/public", "Origin", "https://evil.example", HttpStatusCode.Forbidden)]
    [InlineData("/v1/people", "Host", "evil.example", HttpStatusCode.Forbidden)]
    [InlineData("/v1/posts:batchGet", "Host", "evil.example", HttpStatusCode.Forbidden)]
    public async Task Host_and_origin_are_checked_for_http2_from_any_proxy(
        string path, string header, string value, HttpStatusCode status)
    {
        using var trusted = node.CreateProxy(2);
        using var untrusted = new HttpClient { BaseAddress = node.Gateway.Grpc, DefaultRequestVersion = HttpVersion.Version20 };

        using var first = await PublicNode.SendAsync(trusted, $"GET {path}", (header, value));
        using var second = await PublicNode.SendAsync(untrusted, $"GET {path}", (header, value), (Forwarded, "192.0.2.9"));

        Assert.Equal(status, first.StatusCode);
        Assert.Equal(status, second.StatusCode);
    }

    private async Task<HttpStatusCode> WatchAsync(HttpClient proxy, string visitor, Metadata? token = null)
    {
        var answer = await PublicNode.SendAsync(
            proxy, "GET /v1/events?watch=true", (Forwarded, visitor), ("Authorization", token?[0].Value));
        opened.Add(answer);
        return answer.StatusCode;
    }
}
