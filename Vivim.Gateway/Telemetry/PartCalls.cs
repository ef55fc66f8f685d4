using Vivim.Actors.Telemetry;

namespace Vivim.Gateway.Telemetry;

/// <summary>Counts the calls of each part's services, in gRPC and in HTTP.</summary>
internal static class PartCalls
{
    private static readonly object FailureKey = new();

    /// <summary>Returns routes whose calls count as an activity of a part.</summary>
    public static IEndpointRouteBuilder CountAs(this IEndpointRouteBuilder routes, string part, string activity) =>
        routes.MapGroup("").WithMetadata(routes.ServiceProvider.GetRequiredService<PartMeters>().Get(part, activity));

    /// <summary>Counts a call as failed although its HTTP status is 200, as that of every gRPC call is.</summary>
    public static void MarkFailed(HttpContext http) => http.Items[FailureKey] = FailureKey;

    /// <summary>The middleware. A caller's own mistake is no failure.</summary>
    public static Task Serve(HttpContext http, RequestDelegate next) =>
        http.GetEndpoint()?.Metadata.GetMetadata<ActivityMeter>() is { } meter ? Count(http, next, meter) : next(http);

    private static async Task Count(HttpContext http, RequestDelegate next, ActivityMeter meter)
    {
        var hasFailed = true;
        meter.AddBacklog(1);
        try
        {
            await next(http);
            hasFailed = http.Items.ContainsKey(FailureKey)
                || http.Response.StatusCode is >= StatusCodes.Status500InternalServerError
                    and not StatusCodes.Status501NotImplemented;
        }
        finally
        {
            meter.AddBacklog(-1);
            meter.Count(hasFailed && !http.RequestAborted.IsCancellationRequested);
        }
    }
}
