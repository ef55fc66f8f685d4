namespace Vivim.Gateway.Chain;

/// <summary>The services of the chain's part.</summary>
internal static class ChainServices
{
    public static void Map(IEndpointRouteBuilder app)
    {
        app.MapGrpcService<ChainService>();
        app.MapGrpcService<IdentityService>();
        app.MapGrpcService<GraphService>();
        app.MapGrpcService<MiningService>();
        app.MapGrpcService<PoolService>();
    }
}
