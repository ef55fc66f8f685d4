using System.Reflection;
using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Vivim.Client;
using Vivim.Gateway;
using Vivim.Gateway.Limits;

namespace Vivim.Tests.Gateway;

[SystemTest(SystemPart.Node)]
public sealed class GatewayHostTests
{
    [Fact]
    public async Task The_messages_of_every_service_are_limited()
    {
        await using var app = GatewayHost.Build(TestSettings.Of(), Wing.ListAll());

        var interceptors = app.Services.GetRequiredService<IOptions<GrpcServiceOptions>>().Value.Interceptors;

        Assert.Contains(interceptors, interceptor => interceptor.Type == typeof(MessageLimiter));
    }

    [Fact]
    public async Task A_stream_that_Kestrel_has_pooled_as_scheduled_gets_its_answer()
    {
        using var folder = new TemporaryFolder();
        await using var gateway = await InnerGateway.StartAsync(
            folder.PathOf("data"), services => services.AddSingleton<IStartupFilter>(new StaleStreams()));
        using var client = VivimClient.Connect(gateway.Grpc);

        var status = await client.GetStatusAsync();

        Assert.NotEmpty(status.ChainId);
    }

    /// <summary>Puts every stream into the state that Kestrel's race leaves once in many thousand calls.</summary>
    private sealed class StaleStreams : IStartupFilter
    {
        private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            app.Use((http, serve) =>
            {
                var stream = http.Features.Get<IHttp2StreamIdFeature>()!;
                var output = stream.GetType().BaseType!.GetField("_http2Output", Private)!.GetValue(stream)!;
                output.GetType().GetField("_isScheduled", Private)!.SetValue(output, true);
                return serve(http);
            });
            next(app);
        };
    }
}
