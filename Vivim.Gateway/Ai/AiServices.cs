namespace Vivim.Gateway.Ai;

/// <summary>The faces of the AI part: its gRPC services, and the routes of OpenAI's protocol.</summary>
internal static class AiServices
{
    /// <summary>Room for a question with its history, or for the prompts of a batch.</summary>
    private const int MaxMessageBytes = 256 << 10;

    public static void Configure(IServiceCollection services) =>
        services.AddGrpc().AddServiceOptions<AiService>(ai => ai.MaxReceiveMessageSize = MaxMessageBytes);

    public static void Map(IEndpointRouteBuilder app)
    {
        app.MapGrpcService<KeysService>();
        app.MapGrpcService<AiService>();
        app.MapGrpcService<ReputationService>();
        ActivatorUtilities.CreateInstance<OpenAiRoutes>(app.ServiceProvider).Map(app);
    }
}
