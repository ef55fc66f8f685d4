using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Vivim.Client;
using Vivim.Protocol.V1;
using ChainBase = Vivim.Protocol.V1.Chain.ChainBase;

namespace Vivim.Tests.Client;

/// <summary>What a test overrides; it has a status, as every node has.</summary>
internal abstract class ScriptedChain : ChainBase
{
    public override Task<GetStatusResponse> GetStatus(GetStatusRequest request, ServerCallContext context) =>
        Task.FromResult(new GetStatusResponse());
}

/// <summary>
/// A gRPC server with a scripted Chain service.
/// It produces situations that a real node cannot produce on demand, such as a broken connection.
/// </summary>
internal sealed class FakeNode : IAsyncDisposable
{
    private readonly WebApplication application;

    private FakeNode(WebApplication application, TimeProvider? time)
    {
        this.application = application;
        var address = application.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.First();
        Client = VivimClient.Connect(new Uri(address), time: time);
    }

    public VivimClient Client { get; }

    public static Task<FakeNode> StartAsync<TService>(
        TService service, Func<ConnectionDelegate, ConnectionDelegate>? middleware = null)
        where TService : ChainBase => StartAsync(service, new NoCluster(), middleware: middleware);

    /// <param name="time">The client's clock.</param>
    /// <param name="middleware">Gets each connection before the server does.</param>
    public static async Task<FakeNode> StartAsync<TService, TCluster>(
        TService service,
        TCluster cluster,
        TimeProvider? time = null,
        Func<ConnectionDelegate, ConnectionDelegate>? middleware = null)
        where TService : ChainBase
        where TCluster : Cluster.ClusterBase
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddGrpc();
        builder.Services.AddSingleton(service);
        builder.Services.AddSingleton(cluster);
        builder.WebHost.ConfigureKestrel(k => k.Listen(IPAddress.Loopback, 0, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            if (middleware is not null) listen.Use(middleware);
        }));
        var started = builder.Build();
        started.MapGrpcService<TService>();
        started.MapGrpcService<TCluster>();
        await started.StartAsync();
        return new FakeNode(started, time);
    }

    /// <summary>Breaks the connection under a call, as a killed node does.</summary>
    public static void Break(ServerCallContext context) => context.GetHttpContext().Abort();

    /// <summary>Closes the port, and breaks all connections.</summary>
    public Task StopAsync() => application.StopAsync(new CancellationToken(canceled: true));

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await application.DisposeAsync();
    }

    private sealed class NoCluster : Cluster.ClusterBase;
}
