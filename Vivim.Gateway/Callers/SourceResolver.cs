using System.Net;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.Options;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Limits;

namespace Vivim.Gateway.Callers;

/// <summary>Gives each call its <see cref="CallSource"/>, and a trusted proxy's call its caller's address and scheme.</summary>
internal sealed class SourceResolver(LimitSettings settings, ILoggerFactory loggers, ILogger<SourceResolver> log)
{
    private static readonly string[] ProxyHeaders = ["X-Forwarded-For", "Forwarded", "X-Real-IP"];

    private readonly ForwardedHeadersMiddleware forwarding =
        new(_ => Task.CompletedTask, loggers, Options.Create(CreateOptions(settings)));

    private int hasWarned;

    /// <summary>Middleware that must precede the limits.</summary>
    public Task Serve(HttpContext http, RequestDelegate next)
    {
        var isForwarded = ProxyHeaders.Any(http.Request.Headers.ContainsKey);
        var isForeign = OriginGate.IsForeign(http.Request);
        if (CallSource.IsFromProxy(http)) forwarding.ApplyForwarders(http);
        else if (isForwarded || (!isForeign && HasSecureOrigin(http.Request))) WarnOnce(http.Connection.RemoteIpAddress);

        var address = CallerAddress.Of(http.Connection.RemoteIpAddress);
        // A browser on this machine also calls for other sites, and loads their pictures without an Origin.
        var isForOthers = isForwarded || isForeign || http.Request.Headers["Sec-Fetch-Site"] == "cross-site";
        http.Features.Set(new CallSource(isForOthers ? address.DropPrivileges() : address, isForwarded));
        return next(http);
    }

    /// <summary>The node has no TLS, so this reveals even a proxy that adds no header.</summary>
    private static bool HasSecureOrigin(HttpRequest request) =>
        request.Headers.Origin.ToString().StartsWith("https://", StringComparison.Ordinal);

    private static ForwardedHeadersOptions CreateOptions(LimitSettings settings)
    {
        var options = new ForwardedHeadersOptions
        {
            ForwardedHeaders = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto,
            // The caller is the last entry that is no trusted proxy.
            ForwardLimit = null,
        };
        options.KnownProxies.Clear();
        options.KnownIPNetworks.Clear();
        foreach (var proxy in settings.TrustedProxies) options.KnownIPNetworks.Add(proxy);
        return options;
    }

    private void WarnOnce(IPAddress? remote)
    {
        if (Interlocked.Exchange(ref hasWarned, 1) != 0) return;
        log.LogWarning(
            "{Remote} seems to be a proxy, and all its callers share the limits of one address: "
            + "if it is yours, have it set X-Forwarded-For, and add it to vivim.limits.trusted-proxies",
            remote);
    }
}
