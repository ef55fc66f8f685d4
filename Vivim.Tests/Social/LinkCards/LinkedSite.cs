using System.Collections.Concurrent;
using System.IO.Compression;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Vivim.Tests.Social.LinkCards;

/// <summary>A web site on loopback, whose pages people link.</summary>
internal sealed class LinkedSite(WebApplication app) : IAsyncDisposable
{
    public const string Article = """
        <!doctype html><title>Not this</title>
        <meta property="og:title" content="Herons &amp; <b>weirs</b>">
        <meta name="Description" content="Two
          lines">
        <body><meta property="og:description" content="Nor this">
        """;

    public string Root => app.Urls.Single();

    public int Port => new Uri(Root).Port;

    /// <summary>The names of each request's headers.</summary>
    public ConcurrentQueue<string[]> Requests { get; } = [];

    public static async Task<LinkedSite> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        var site = new LinkedSite(app);
        app.Use((http, next) =>
        {
            site.Requests.Enqueue([.. http.Request.Headers.Keys.Order(StringComparer.Ordinal)]);
            http.Response.Cookies.Append("visitor", "1");
            return next(http);
        });
        app.MapGet("/article", () => Results.Content(Article, "text/html"));
        app.MapGet("/to", (string url) => Results.Redirect(url));
        app.MapGet("/loop", () => Results.Redirect("/loop"));
        app.MapGet("/untitled", () => Results.Content("<p>Hello", "text/html"));
        app.MapGet("/text", () => Results.Content(Article, "text/plain"));
        app.MapGet("/latin", () => Results.Bytes([.. "<title>Caf"u8, 0xE9], "text/html; charset=windows-1252"));
        app.MapGet("/japanese", () => Results.Bytes([.. "<meta charset=shift_jis><title>"u8, 0x94, 0x4C], "text/html"));
        app.MapGet("/endless", WriteEndless);
        await app.StartAsync();
        return site;
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private static async Task WriteEndless(HttpContext http)
    {
        http.Response.ContentType = "text/html; charset=utf-8";
        http.Response.Headers.ContentEncoding = "gzip";
        await using var page = new StreamWriter(new GZipStream(http.Response.Body, CompressionLevel.Fastest));
        await page.WriteAsync($"<title>{new string('猫', 500)}</title><body>");
        while (!http.RequestAborted.IsCancellationRequested) await page.WriteAsync(new string(' ', 1 << 16));
    }
}
