using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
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
public sealed class CallerTests : IAsyncLifetime
{
    private const int Burst = 50;
    private const string Own = "/v1/notifications";

    private readonly TemporaryFolder folder = new();
    private InnerGateway gateway = null!;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await gateway.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task A_method_and_a_page_without_a_row_are_for_operators()
    {
        await StartAsync();
        using var page = await gateway.Http.PostAsync("/", null);
        var bytes = Marshallers.Create<byte[]>(message => message, message => message);
        var method = new Method<byte[], byte[]>(MethodType.Unary, TraceService.Descriptor.FullName, "Export", bytes, bytes);
        using var call = gateway.Channel.CreateCallInvoker().AsyncUnaryCall(method, null, default, []);

        Assert.Equal(HttpStatusCode.Unauthorized, page.StatusCode);
        Assert.Equal(StatusCode.Unauthenticated, (await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync)).StatusCode);
    }

    [Fact]
    public async Task A_person_is_known_by_its_signing_key_and_has_a_budget_apart_from_its_address()
    {
        await StartAsync(("limits.calls-per-second", $"{Burst / 10}"));
        using var key = SigningKey.Generate();
        using var client = VivimClient.Connect(gateway.Grpc);
        using var http = new HttpClient(TestCallers.From(TestCallers.Stranger(1))) { BaseAddress = gateway.Http.BaseAddress };
        Assert.Contains("NOT_A_PERSON", (await GetAsync(Own, key)).Text, StringComparison.Ordinal);
        var person = client.As(key);
        await person.RegisterAsync();

        Assert.InRange(int.Parse((await GetAsync("/healthz", null)).Left!), Burst - 2, Burst);
        var flood = new List<(string Text, string? Left)>();
        while (flood.Count < 20 * Burst && flood.TrueForAll(answer => answer.Text == "ok")) flood.Add(await GetAsync("/healthz", null));
        Assert.Contains("RATE_LIMITED", flood[^1].Text, StringComparison.Ordinal);

        var own = await GetAsync(Own, key);
        Assert.DoesNotContain("reason", own.Text, StringComparison.Ordinal);
        Assert.InRange(int.Parse(own.Left!), Burst - 1, Burst);
        Assert.Null((await GetAsync(Own, gateway.OperatorKey)).Left);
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
        });
        gateway = await InnerGateway.StartAsync(folder.PathOf("data"), [unlisted], settings);
    }

    private sealed class UnlistedService : TraceService.TraceServiceBase;
}
