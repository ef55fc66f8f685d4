using OpenTelemetry;
using OpenTelemetry.Context.Propagation;
using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Vivim.Actors.Telemetry;
using Vivim.Agents.Ai.Telemetry;
using Vivim.Gateway.Configuration;
using Vivim.Protocol;

namespace Vivim.Gateway.Telemetry;

/// <summary>Sends traces by OTLP where the settings say so; a node without an endpoint has nobody who listens, and makes none.</summary>
internal static class Traces
{
    private const string Service = "vivim";

    /// <summary>Spans that wait to be sent; more are dropped, and never hold up the node.</summary>
    private const int MaxWaiting = 2_048;

    public static void AddTraces(this IServiceCollection services, NodeSettings settings)
    {
        if (settings.Telemetry is not { Endpoint: { } endpoint } telemetry) return;
        // Sample by trace id, so that all nodes decide alike. A caller's request to be traced is ignored, or the caller could have every
        // call traced.
        var ratio = new TraceIdRatioBasedSampler(telemetry.Ratio);
        var protocol = telemetry.IsHttp ? OtlpExportProtocol.HttpProtobuf : OtlpExportProtocol.Grpc;
        var otlp = new OtlpExporterOptions { Endpoint = endpoint, Protocol = protocol };
        Sdk.SetDefaultTextMapPropagator(new TraceContextPropagator());
        services.AddOpenTelemetry().WithTracing(traces => traces
            .SetResourceBuilder(ResourceBuilder.CreateEmpty()
            .AddService(Service, serviceVersion: ProgramVersion.Full, serviceInstanceId: settings.Cluster.NodeName))
            .SetSampler(new ParentBasedSampler(ratio, remoteParentSampled: ratio, remoteParentNotSampled: ratio))
            .AddAspNetCoreInstrumentation(server => server.Filter = static context => IsCall(context.Request.Path))
            .AddSource(TransactionTrace.SourceName, AiSpan.SourceName)
            .AddProcessor(provider => new BatchActivityExportProcessor(
                new TraceExporter(otlp, provider.GetRequiredService<ILogger<TraceExporter>>()), MaxWaiting)));
    }

    /// <summary>Whether the path is an API call, as opposed to a recurring request for health or metrics.</summary>
    private static bool IsCall(PathString path) =>
        path.StartsWithSegments("/v1", StringComparison.Ordinal) || path.Value?.StartsWith("/vivim.v1.", StringComparison.Ordinal) == true;
}
