using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace Vivim.Benchmarks;

/// <summary>Passes requests on and does nothing else: the limit of what a gateway can reach on this machine.</summary>
internal static class BareProxy
{
    public static async Task Serve(int port, string upstream)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port));
        await using var app = builder.Build();
        using var client = new HttpClient();
        app.Run(async http =>
        {
            using var body = new StreamContent(http.Request.Body) { Headers = { ContentLength = http.Request.ContentLength } };
            using var response = await client.PostAsync(upstream, body, http.RequestAborted);
            await response.Content.CopyToAsync(http.Response.Body, http.RequestAborted);
        });
        await app.RunAsync();
    }
}
