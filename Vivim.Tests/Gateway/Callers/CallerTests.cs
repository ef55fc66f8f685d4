using System.Net;
using System.Text.RegularExpressions;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Vivim.Client;
using Vivim.Gateway;
using Vivim.Gateway.Callers;
using Vivim.Protocol.Keys;
using Vivim.Tests.Gateway.Limits;
using Vivim.Tests.Gateway.Node;
using Vivim.Tests.Gateway.Telemetry.Otlp;

namespace Vivim.Tests.Gateway.Callers;

/// <summary>Who may call what, at a node with a service and a page that nobody has put on any list.</summary>
[SystemTest(SystemPart.Node)]
public sealed partial class CallerTests : IAsyncLifetime
{
    private const int Burst = 50;

    private readonly TemporaryFolder folder = new();
    private InnerGateway gateway = null!;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await gateway.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task Every_endpoint_that_is_not_on_the_list_refuses_a_call_without_a_token()
    {
        await StartAsync();
        var (open, shut) = (new SortedSet<string>(), new SortedSet<string>());
        foreach (var endpoint in gateway.Endpoints.Where(endpoint =>
            endpoint.DisplayName?.Contains("Unimplemented", StringComparison.Ordinal) != true))
            (await AsksForTokenAsync(endpoint) ? shut : open).Add(PublicMethods.NameOf(endpoint)!);

        // These need no token, but they refuse a call without a virtual key or a grant.
        string[] keyed =
        [
            "POST /v1/chat/completions", "POST /v1/responses", "POST /v1/embeddings", "GET /v1/models",
            "GET /v1/models/{**id}", "ANY /mcp",
        ];
        Assert.Equal(new SortedSet<string>(PublicMethods.All.Except(keyed)), open);
        Assert.Empty(keyed.Except(shut));
        Assert.Empty(shut.Intersect(open));
        Assert.Contains("POST /", shut.ToList());
        Assert.Contains(shut, name => name.EndsWith("TraceService/Export", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_person_is_known_by_its_signing_key_and_has_a_budget_apart_from_its_address()
    {
        await StartAsync(("limits.calls-per-second", $"{Burst / 10}"));
        using var key = SigningKey.Generate();
        using var client = VivimClient.Connect(gateway.Grpc);
        using var http = new HttpClient(TestCallers.From(TestCallers.Stranger(1))) { BaseAddress = gateway.Http.BaseAddress };
        Assert.Contains("NOT_A_PERSON", (await GetAsync("/me", key)).Text, StringComparison.Ordinal);
        var person = client.As(key);
        await person.RegisterAsync();

        Assert.InRange(int.Parse((await GetAsync("/healthz", null)).Left!), Burst - 2, Burst);
        var flood = new List<(string Text, string? Left)>();
        while (flood.Count < 20 * Burst && flood.TrueForAll(answer => answer.Text == "ok")) flood.Add(await GetAsync("/healthz", null));
        Assert.Contains("RATE_LIMITED", flood[^1].Text, StringComparison.Ordinal);

        var own = await GetAsync("/me", key);
        Assert.Equal(person.Did.ToString(), own.Text);
        Assert.InRange(int.Parse(own.Left!), Burst - 1, Burst);
        Assert.Equal((Did.OfKey(gateway.OperatorKey.PublicKey).ToString(), null), await GetAsync("/me", gateway.OperatorKey));
        Assert.Equal("NOT_AN_OPERATOR", (await Assert.ThrowsAsync<VivimException>(() => client.Operate(key).ShowAsync())).Reason);

        async Task<(string Text, string? Left)> GetAsync(string path, SigningKey? by)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, path);
            if (by is not null) request.Headers.Add("authorization", gateway.By(by)[0].Value);
            using var answer = await http.SendAsync(request);
            return (await answer.Content.ReadAsStringAsync(),
                answer.Headers.TryGetValues(CallRates.Header, out var left) ? left.Single() : null);
        }
    }

    private async Task StartAsync(params (string, string)[] settings)
    {
        var unlisted = new Wing(new StartingPartsTests.Part("idle", []), app =>
        {
            app.MapGrpcService<UnlistedService>();
            app.MapPost("/", () => "secret");
            app.MapGet("/me", [ForPersons] (HttpContext http) => http.Features.Get<Caller>()!.Name);
        });
        gateway = await InnerGateway.StartAsync(folder.PathOf("data"), [unlisted], settings);
    }

    private async Task<bool> AsksForTokenAsync(RouteEndpoint endpoint)
    {
        var method = endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods[0] ?? "GET";
        var path = Parameter().Replace(endpoint.RoutePattern.RawText!, "1");
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(gateway.Grpc, path))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        if (path == PublicMethods.NameOf(endpoint))
            request.Content = new ByteArrayContent(new byte[5]) { Headers = { ContentType = new("application/grpc") } };
        using var answer = await gateway.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.NotEqual(HttpStatusCode.TooManyRequests, answer.StatusCode);
        return answer.StatusCode == HttpStatusCode.Unauthorized
            || (answer.Headers.TryGetValues("grpc-status", out var status) && status.Single() == $"{(int)StatusCode.Unauthenticated}");
    }

    [GeneratedRegex("{[^}]*}", RegexOptions.None, 10_000)]
    private static partial Regex Parameter();

    private sealed class UnlistedService : TraceService.TraceServiceBase;
}
