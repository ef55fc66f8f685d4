using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Vivim.Actors.Parts;
using Vivim.Gateway;
using Vivim.Gateway.Node;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;

namespace Vivim.Tests.Gateway;

/// <summary>A whole node with its ports in the test's process, with the usual wings and a test's own.</summary>
internal sealed class InnerGateway(WebApplication app, string data) : IAsyncDisposable
{
    public RunningNode Node { get; } = app.Services.GetRequiredService<NodeHost>().Node;

    public IServiceProvider Services => app.Services;

    public HttpClient Http { get; } = new() { BaseAddress = new Uri(app.Urls.First()) };

    public Uri Grpc { get; } = new(app.Urls.Last());

    public GrpcChannel Channel { get; } = GrpcChannel.ForAddress(app.Urls.Last());

    public SigningKey OperatorKey { get; } = SigningKey.ReadFrom(Path.Combine(data, "keys", "operator.key"));

    public IEnumerable<RouteEndpoint> Endpoints => app.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>();

    public static Task<InnerGateway> StartAsync(
        string data, IEnumerable<Wing> others, params (string Key, string Value)[] changed) =>
        StartWithAsync(data, [.. Wing.ListAll(), .. others], changed);

    /// <summary>Starts the usual wings, with further services.</summary>
    public static Task<InnerGateway> StartAsync(
        string data, Action<IServiceCollection> configure, params (string Key, string Value)[] changed) =>
        StartWithAsync(data, [.. Wing.ListAll().SkipLast(1), Wing.ListAll()[^1] with { Configure = configure }], changed);

    private static async Task<InnerGateway> StartWithAsync(
        string data, List<Wing> wings, (string Key, string Value)[] changed)
    {
        (string Key, string)[] usual =
            [("data", data), ("log-level", "ERROR"), ("http.port", "0"), ("grpc.port", "0"), ("feeds.link-cards", "false")];
        var given = changed.UnionBy(usual, setting => setting.Key);
        var app = GatewayHost.Build(TestSettings.Of(wings.ConvertAll(wing => wing.Part), given), wings);
        await app.StartAsync();
        await app.Services.GetRequiredService<NodeHost>().Node.Start(CancellationToken.None);
        return new InnerGateway(app, data);
    }

    /// <summary>The metadata of a call by the holder of a key.</summary>
    public Metadata By(SigningKey key)
    {
        var chainId = Node.Offers.Require<NetworkIdentity>().Genesis.ChainId;
        var token = CallerToken.Sign(chainId, "127.0.0.1", key, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), CallerToken.MaxLifetime);
        return new Metadata { { "authorization", $"Bearer {token.ToText()}" } };
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        Channel.Dispose();
        OperatorKey.Dispose();
        await app.StopAsync();
        await app.DisposeAsync();
    }
}
