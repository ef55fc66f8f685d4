using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Errors;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Callers;

/// <summary>Puts an endpoint behind <see cref="OriginGate"/>. Every call by gRPC-Web is behind it anyway.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SameOriginAttribute : Attribute;

/// <summary>
/// Refuses the requests of other sites' pages. Such a page names its site in <c>Origin</c>.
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
        return origin.Length == 0 || IsOriginOf(authority, origin)
            ? null
            : Refuse(ErrorReason.OriginRefused, $"a page of {Quote(origin)} has called {Quote(authority)}");
    }

    private static bool IsGuarded(HttpContext http)
    {
        // No browser speaks HTTP/2 without TLS, so none reaches the gRPC port.
        if (http.Features.Get<IHttp2StreamIdFeature>() is not null) return false;
        return http.Features.Get<SameOriginAttribute>() is not null
            || http.GetEndpoint()?.Metadata.GetMetadata<SameOriginAttribute>() is not null;
    }

    /// <summary>The scheme may differ, because a proxy ends TLS.</summary>
    private static bool IsOriginOf(string authority, string origin) =>
        origin.Split("://", 2) is ["http" or "https", var site] && site.Equals(authority, StringComparison.OrdinalIgnoreCase);

    private static CallRefusedException Refuse(ErrorReason reason, string cause) => reason.Because($"{cause}: {reason.Remedy}");

    private static string Quote(string text) => PrintableText.Of(text, MaxQuotedLength);
}
