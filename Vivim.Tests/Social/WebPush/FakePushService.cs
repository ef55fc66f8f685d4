using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Vivim.Tests.Social.WebPush;

/// <summary>A push service on loopback. The browser tests have one that also checks VAPID, and decrypts with http_ece.</summary>
internal sealed class FakePushService : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, TestBrowser> browsers = new();
    private readonly WebApplication app;

    private FakePushService()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        app = builder.Build();
        app.Map("/{id}", Receive);
    }

    public string Origin => app.Urls.First();

    public static async Task<FakePushService> StartAsync()
    {
        var service = new FakePushService();
        await service.app.StartAsync();
        return service;
    }

    /// <summary>Returns a new endpoint for a browser.</summary>
    public string Add(TestBrowser browser)
    {
        var id = $"{Guid.NewGuid()}";
        browsers[id] = browser;
        return $"{Origin}/{id}";
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private async Task Receive(string id, HttpContext http)
    {
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body);
        var browser = browsers[id];
        http.Response.StatusCode = browser.Receive(body.ToArray());
        if (browser.Location is { } location) http.Response.Headers.Location = location;
    }
}
