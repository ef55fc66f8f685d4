using Vivim.Actors.Parts;
using Vivim.Agents.Extending;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Errors;

namespace Vivim.Gateway.Extending;

/// <summary>Maps an extension's routes under its name, with the node's guards and its form of errors.</summary>
internal static class ExtensionRoutes
{
    public static void Map(IEndpointRouteBuilder app, ExtensionPart part, PartContext node)
    {
        var log = part.GetNode(node).Log;
        var routes = app.MapGroup($"/extensions/{part.Declaration.Name}").WithMetadata(new SameOriginAttribute());
        ((IEndpointConventionBuilder)routes).Finally(endpoint =>
        {
            if (endpoint.RequestDelegate is { } serve) endpoint.RequestDelegate = http => Serve(http, serve, log);
        });
        part.MapRoutes(routes, node);
    }

    private static async Task Serve(HttpContext http, RequestDelegate serve, ILogger log)
    {
        try
        {
            await serve(http);
        }
        catch (Exception e) when (!http.Response.HasStarted)
        {
            await EarlyRefusal.Write(http, CallFailure.Explain(e, $"{http.GetEndpoint()}", log, http.RequestAborted));
        }
    }
}
