using Microsoft.AspNetCore.Http.Features;
using OpenTelemetry.Metrics;
using Vivim.Actors.Parts;
using Vivim.Actors.Peers;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Limits;

namespace Vivim.Gateway.Metrics;

/// <summary>
/// Serves /metrics in the Prometheus text format. It covers the node and the .NET runtime (memory, garbage collections, threads, CPU).
/// </summary>
internal static class MetricsEndpoint
{
    /// <summary>Registers the services that collect the metrics.</summary>
    public static void AddNodeMetrics(this IServiceCollection services)
    {
        string[] meters = ["Vivim*", "System.Runtime"];
        services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter(meters).AddPrometheusExporter(exporter =>
        {
            // Both describe the exporting library and would only lengthen every line.
            exporter.ScopeInfoEnabled = false;
            exporter.TargetInfoEnabled = false;
            exporter.MaxScrapeResponseSizeBytes = MetricsPage.MaxBytes;
        }));
    }

    /// <summary>Serves the metrics.</summary>
    /// <param name="refuse">Answers a call for which there are no bytes.</param>
    public static void MapNodeMetrics(this WebApplication app, Func<HttpContext, LimitRefusal, Task> refuse)
    {
        var exporter = ((IApplicationBuilder)app).New().UseOpenTelemetryPrometheusScrapingEndpoint(static _ => true).Build();
        var services = app.Services;
        var page = new MetricsPage(exporter, services.GetRequiredService<Offers>(), services, services.GetRequiredService<TimeProvider>());
        app.MapGet("/metrics", async (HttpContext http) =>
        {
            var text = await page.Read(http.RequestAborted);
            if (IsVisitor(http)) text = DropSpending(text.Span);
            // A slow reader keeps its text from being freed.
            using var held = await http.Features.GetRequiredFeature<CallUnderWay>().Take(text.Length, http.RequestAborted);
            if (held is null)
            {
                await refuse(http, LimitRefusal.Answers);
                return;
            }

            http.Response.ContentType = "text/plain; version=0.0.4; charset=utf-8";
            await http.Response.BodyWriter.WriteAsync(text, http.RequestAborted);
        }).WithSummary("The node's metrics for Prometheus (docs/reference/metrics.md).");
    }

    /// <summary>A scraper has no token, so it is known by calling from the operator's own network, and through no proxy.</summary>
    private static bool IsVisitor(HttpContext http) =>
        http.Features.GetRequiredFeature<Caller>().Kind != CallerKind.Operator
        && (CallSource.Of(http).IsForwarded || http.Connection.RemoteIpAddress is not { } address || PublicNetwork.Contains(address));

    /// <summary>Leaves out the lines of the metrics that tell what the operator spends on AI.</summary>
    private static byte[] DropSpending(ReadOnlySpan<byte> text)
    {
        using var kept = new MemoryStream(text.Length);
        foreach (var range in text.Split((byte)'\n'))
        {
            var line = text[range];
            if (line.IsEmpty || line.IndexOf("vivim_ai_"u8) >= 0 || line.IndexOf("vivim_agents_budgets_"u8) >= 0) continue;
            kept.Write(line);
            kept.WriteByte((byte)'\n');
        }

        return kept.ToArray();
    }
}
