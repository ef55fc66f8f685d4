using Microsoft.AspNetCore.Http.HttpResults;
using Vivim.Actors.Parts;
using Vivim.Agents.Keys;
using Vivim.Chain.Queries;
using Vivim.Gateway.Clustering;
using Vivim.Gateway.Health;
using Vivim.Gateway.Limits;
using Vivim.Protocol.Errors;
using Vivim.Social.Content;
using Vivim.Social.Feeds;

namespace Vivim.Gateway.StatusPage;

/// <summary>
/// Serves the status page at <c>/</c> and its data stream, <c>/events/status</c>. Anyone who reaches the HTTP port can read them, so they
/// contain only public facts (docs/decisions/0013).
/// </summary>
internal static class StatusEndpoint
{
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// <summary>Serves the page and its stream.</summary>
    public static void MapStatusPage(this WebApplication app)
    {
        MapFile(app, "/", "status.html", "text/html; charset=utf-8");
        MapFile(app, "/status.css", "status.css", "text/css; charset=utf-8");
        MapFile(app, "/status.js", "status.js", "text/javascript; charset=utf-8");
        var viewers = new StatusViewers();
        app.MapGet("/events/status", (HttpContext http, IReadiness readiness, Offers offers, IHostApplicationLifetime lifetime) =>
            Stream(http, readiness, offers, lifetime, viewers));
    }

    private static void MapFile(WebApplication app, string path, string resource, string type)
    {
        using var embedded = typeof(StatusEndpoint).Assembly.GetManifestResourceStream(resource)!;
        var content = new byte[embedded.Length];
        embedded.ReadExactly(content);
        app.MapGet(path, (HttpResponse response) =>
        {
            response.Headers.ContentSecurityPolicy = Policy;
            response.Headers.XContentTypeOptions = "nosniff";
            response.Headers["Referrer-Policy"] = "no-referrer";
            response.Headers.CacheControl = "no-cache";
            return TypedResults.Bytes(content, type);
        });
    }

    private static Results<ServerSentEventsResult<string>, ProblemHttpResult> Stream(
        HttpContext http, IReadiness readiness, Offers offers, IHostApplicationLifetime lifetime, StatusViewers viewers)
    {
        var address = CallerAddress.Of(http.Connection.RemoteIpAddress);
        if (!readiness.IsReady || offers.Find<ClusterNodes>() is not { } nodes || offers.Find<IChain>() is not { } chain)
            return Refused(ErrorReason.NotReady.Remedy);
        if (!viewers.TryOpen(address))
            return Refused("as many pages are open already as may be, from this address or in all: close one, or ask /v1/status");
        var end = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, lifetime.ApplicationStopping);
        http.Response.OnCompleted(() =>
        {
            viewers.Close(address);
            end.Dispose();
            return Task.CompletedTask;
        });
        http.Response.Headers.CacheControl = "no-store";
        var stream = new StatusStream(nodes, chain, offers.Find<NodeContent>(), offers.Find<FeedQueries>(), offers.Find<ApiKeys>());
        return TypedResults.ServerSentEvents(stream.Read(end.Token));
    }

    private static ProblemHttpResult Refused(string reason) =>
        TypedResults.Problem(reason, statusCode: StatusCodes.Status503ServiceUnavailable);
}
