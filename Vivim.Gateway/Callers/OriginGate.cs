using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Errors;
using Vivim.Gateway.Limits;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Callers;

/// <summary>Puts an endpoint behind <see cref="OriginGate"/>. Every call by gRPC-Web is behind it anyway.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SameOriginAttribute : Attribute;

/// <summary>
/// Refuses other sites' pages whatever <see cref="CrossOrigin"/> does not allow them. Such a page names its site in <c>Origin</c>.
/// If it has pointed its name at this node, as in DNS rebinding, it names its site in <c>Host</c>.
/// </summary>
internal sealed class OriginGate(NodeSettings settings)
{
    private const int MaxQuotedLength = 100;

    private static readonly SameOriginAttribute Mark = new();

    private readonly NodeNames names = NodeNames.Of(settings);

    /// <summary>Middleware that puts one request behind the gate, whatever its endpoint is.</summary>
    public static Task Guard(HttpContext http, RequestDelegate next)
    {
        http.Features.Set(Mark);
        return next(http);
    }

    /// <summary>Whether a page of another origin has sent a request.</summary>
    public static bool IsForeign(HttpRequest request) =>
        request.Headers.Origin.ToString() is { Length: > 0 } origin && !IsOriginOf(request.Headers.Host.ToString(), origin);

    /// <summary>Serves a request, or refuses it before its body is read.</summary>
    public Task Serve(HttpContext http, RequestDelegate next) =>
        IsGuarded(http) && Validate(http.Request) is { } refusal ? EarlyRefusal.Write(http, refusal) : next(http);

    /// <summary>Returns HOST_REFUSED or ORIGIN_REFUSED for a foreign request, and null otherwise.</summary>
    public CallRefusedException? Validate(HttpRequest request)
    {
        // HttpRequest.Host would decode Punycode, which names and origins keep.
        var authority = request.Headers.Host.ToString();
        var host = new HostString(authority).Host.Trim('[', ']').ToLowerInvariant();
        if (!names.Has(host)) return Refuse(ErrorReason.HostRefused, $"{Quote(host)} is no name of this node");

        var origin = request.Headers.Origin.ToString();
        return !IsForeign(request) || settings.AllowedOrigins.Contains(origin) || PublicReads.Includes(request)
            ? null
            : Refuse(ErrorReason.OriginRefused, $"a page of {Quote(origin)} has called {Quote(authority)}");
    }

    private static bool IsGuarded(HttpContext http)
    {
        if (!MayBeBrowser(http)) return false;
        return http.Features.Get<SameOriginAttribute>() is not null
            || http.GetEndpoint()?.Metadata.GetMetadata<SameOriginAttribute>() is not null;
    }

    /// <summary>No browser speaks HTTP/2 without TLS, so only a proxy brings one to the gRPC port.</summary>
    private static bool MayBeBrowser(HttpContext http)
    {
        var headers = http.Request.Headers;
        if (http.Features.Get<IHttp2StreamIdFeature>() is null || CallSource.IsFromProxy(http)) return true;
        if (headers.Origin.Count > 0 || headers.ContainsKey("Sec-Fetch-Site")) return true;
        // A browser's POST always has an Origin.
        return CallSource.Of(http).IsForwarded && !HttpMethods.IsPost(http.Request.Method);
    }

    /// <summary>The scheme may differ, because a proxy ends TLS.</summary>
    private static bool IsOriginOf(string authority, string origin) =>
        origin.Split("://", 2) is ["http" or "https", var site] && site.Equals(authority, StringComparison.OrdinalIgnoreCase);

    private static CallRefusedException Refuse(ErrorReason reason, string cause) => reason.Because($"{cause}: {reason.Remedy}");

    private static string Quote(string text) => PrintableText.Of(text, MaxQuotedLength);
}
