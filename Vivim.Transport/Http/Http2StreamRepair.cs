using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Vivim.Transport.Http;

/// <summary>
/// Works around a race in which Kestrel loses an HTTP/2 response. A window update that arrives during a response's last
/// write marks the stream as queued for writing. Kestrel pools the stream with that mark, and never queues it again.
/// </summary>
/// <remarks>No option turns the pool off, so this uses private fields. Without them, it does nothing.</remarks>
public static class Http2StreamRepair
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly FieldInfo? Output = typeof(KestrelServer).Assembly
        .GetType("Microsoft.AspNetCore.Server.Kestrel.Core.Internal.Http2.Http2Stream")
        ?.GetField("_http2Output", Private);

    private static readonly FieldInfo? IsScheduled = Output?.FieldType.GetField("_isScheduled", Private);

    /// <summary>Clears the mark at the start of each request. It must come before any middleware that writes.</summary>
    public static void UseHttp2StreamRepair(this IApplicationBuilder app) => app.Use((http, next) =>
    {
        if (http.Features.Get<IHttp2StreamIdFeature>() is { } stream) ClearMark(stream);
        return next(http);
    });

    /// <summary>The mark is right only if the client has just reset the stream. Kestrel skips its second entry.</summary>
    private static void ClearMark(IHttp2StreamIdFeature stream)
    {
        if (Output?.GetValue(stream) is { } output && IsScheduled?.GetValue(output) is true)
        {
            IsScheduled.SetValue(output, false);
        }
    }
}
