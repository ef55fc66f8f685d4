using Grpc.AspNetCore.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Vivim.Gateway;
using Vivim.Gateway.Limits;

namespace Vivim.Tests.Gateway;

[SystemTest(SystemPart.Node)]
public sealed class GatewayHostTests
{
    [Fact]
    public async Task The_messages_of_every_service_are_limited()
    {
        await using var app = GatewayHost.Build(TestSettings.Of(), Wing.All);

        var interceptors = app.Services.GetRequiredService<IOptions<GrpcServiceOptions>>().Value.Interceptors;

        Assert.Contains(interceptors, interceptor => interceptor.Type == typeof(MessageLimiter));
    }
}
