using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.Net.Http.Headers;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Errors;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Callers;

/// <summary>CORS: any page may make <see cref="PublicReads"/>, and those of <c>http.allowed-origins</c> any call.</summary>
internal sealed class CrossOrigin(NodeSettings settings, ICorsService cors, EndpointDataSource endpoints)
{
    /// <summary>The node has no cookies, so the policy needs neither credentials nor an answer that names the origin.</summary>
    private static readonly CorsPolicy Allowed = new CorsPolicyBuilder()
        .AllowAnyOrigin()
        .AllowAnyMethod()
        .AllowAnyHeader()
        .SetPreflightMaxAge(TimeSpan.FromMinutes(10))
        .Build();

    /// <summary>Routing finds no endpoint for a preflight. No read by POST has a parameter in its path.</summary>
    private readonly Lazy<HashSet<string?>> readsByPost = new(() =>
    [
        .. endpoints.Endpoints.OfType<RouteEndpoint>()
            .Where(endpoint => PublicReads.Includes(endpoint) && TakesPost(endpoint))
            .Select(endpoint => endpoint.RoutePattern.RawText),
    ]);

    /// <summary>Middleware that lets a page read an answer. It precedes the limits, so that a page can read their refusals.</summary>
    public Task Expose(HttpContext http, RequestDelegate next)
    {
        var request = http.Request;
        // Also without an Origin, because a cache may hand this answer to a page.
        var mayReachPage = request.Headers.Origin.Count > 0 || !HttpMethods.IsPost(request.Method);
        if (mayReachPage && (IsListed(request) || PublicReads.Includes(request)))
        {
            http.Response.Headers.AccessControlAllowOrigin = "*";
            http.Response.Headers.AccessControlExposeHeaders = "*";
        }

        return next(http);
    }

    /// <summary>Middleware that answers a preflight.</summary>
    public Task AnswerPreflight(HttpContext http, RequestDelegate next)
    {
        var request = http.Request;
        var isPreflight = HttpMethods.IsOptions(request.Method)
            && request.Headers is { Origin.Count: > 0, AccessControlRequestMethod.Count: > 0 };
        if (!isPreflight) return next(http);
        if (!IsListed(request) && !AsksToRead(request)) return EarlyRefusal.Write(http, ErrorReason.OriginRefused.Because());

        // The answer repeats these, and the server throws on a response header that is not printable ASCII.
        var asked = $"{request.Headers.AccessControlRequestMethod}{request.Headers.AccessControlRequestHeaders}";
        if (asked.AsSpan().ContainsAnyExceptInRange(' ', '~'))
        {
            return EarlyRefusal.Write(http, ErrorReason.RequestMalformed.Because("methods and headers have ASCII names"));
        }

        cors.ApplyResult(cors.EvaluatePolicy(http, Allowed), http.Response);
        http.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }

    private static bool TakesPost(Endpoint endpoint) =>
        endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Contains(HttpMethods.Post) == true;

    private bool IsListed(HttpRequest request) => settings.AllowedOrigins.Contains(request.Headers.Origin.ToString());

    /// <summary>A page can send any GET anyway. <see cref="Expose"/> decides whether it sees the answer.</summary>
    private bool AsksToRead(HttpRequest preflight)
    {
        var headers = preflight.Headers.GetCommaSeparatedValues(HeaderNames.AccessControlRequestHeaders);
        if (headers.Contains(HeaderNames.Authorization, StringComparer.OrdinalIgnoreCase)) return false;
        var method = preflight.Headers.AccessControlRequestMethod.ToString();
        return method is "GET" or "HEAD" || (method == "POST" && readsByPost.Value.Contains(preflight.Path.Value));
    }
}
