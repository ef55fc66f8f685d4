using System.Diagnostics;
using Grpc.Core;
using Grpc.Health.V1;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Vivim.Gateway.Limits;
using Vivim.Gateway.Telemetry;

namespace Vivim.Tests.Gateway.Rpc;

/// <summary>What a caller sends along is not kept for as long as the call lasts: a thousand calls would fill the memory.</summary>
public sealed class LastingCallTests : IAsyncLifetime
{
    private WebApplication app = null!;

    private Uri Address => new(app.Urls.Single());

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(System.Net.IPAddress.Loopback, 0, listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddGrpc(grpc => grpc.MaxReceiveMessageSize = LimitPipeline.SmallMessageBytes);
        builder.Services.AddGrpcHealthChecks()
            .AddCheck("node", () => Microsoft.Extensions.Diagnostics.HealthChecks.HealthCheckResult.Healthy());
        builder.Services.AddCorrelation();
        app = builder.Build();
        app.MapGrpcHealthChecksService();
        app.MapGet("/call", () => Results.Text($"{Activity.Current?.TraceId} {Activity.Current?.Baggage.Count()}"));
        await app.StartAsync();
    }

    public async ValueTask DisposeAsync() => await app.DisposeAsync();

    [Fact]
    public async Task A_health_check_of_a_service_with_a_long_name_is_refused()
    {
        using var channel = GrpcChannel.ForAddress(Address);
        var health = new Grpc.Health.V1.Health.HealthClient(channel);
        Assert.Equal(HealthCheckResponse.Types.ServingStatus.Serving, (await health.CheckAsync(new HealthCheckRequest())).Status);
        using var watch = health.Watch(new HealthCheckRequest { Service = new string('x', 10_000) });
        Assert.Equal(
            StatusCode.ResourceExhausted,
            (await Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext(CancellationToken.None))).StatusCode);
    }

    [Fact]
    public async Task Of_a_callers_trace_the_id_is_taken_and_no_baggage()
    {
        const string trace = "0af7651916cd43dd8448eb211c80319c";
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(Address, "call"))
        {
            Version = new Version(2, 0),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        request.Headers.Add("traceparent", $"00-{trace}-b7ad6b7169203331-00");
        request.Headers.Add("baggage", string.Join(',', Enumerable.Repeat("a=b", 1_000)));
        using var answer = await http.SendAsync(request);
        Assert.Equal($"{trace} 0", await answer.Content.ReadAsStringAsync());
    }
}
