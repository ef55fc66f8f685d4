using System.Diagnostics;

namespace Vivim.Gateway.Telemetry;

/// <summary>
/// A call's correlation id, which is its W3C trace id of 32 hexadecimal digits. If the caller sends a traceparent, the node uses that id.
/// The id appears in the response, in errors, in the call's log records and in traces. Every call has an id, whether or not it is traced.
/// </summary>
internal static class Correlation
{
    /// <summary>The response header, in gRPC the metadata, that tells it.</summary>
    public const string Header = "vivim-correlation-id";

    /// <summary>Of the call under way; empty where there is none.</summary>
    public static string Id => Activity.Current?.TraceId.ToHexString() ?? "";

    /// <summary>Reads of a caller's trace its id alone.</summary>
    public static void AddCorrelation(this IServiceCollection services) =>
        services.AddSingleton<DistributedContextPropagator>(new TraceIdPropagator());

    /// <summary>Tells every caller the id of its call.</summary>
    public static void UseCorrelation(this WebApplication app) => app.Use(static async (context, next) =>
    {
        // The server makes an activity for each call as long as anybody may log about it.
        using var own = Activity.Current is null ? new Activity("vivim.call").SetIdFormat(ActivityIdFormat.W3C).Start() : null;
        context.Response.Headers[Header] = Id;
        await next(context);
    });

    /// <summary>
    /// Reads traceparent and tracestate (W3C Trace Context), but ignores baggage. A 16 KB baggage header becomes thousands of objects,
    /// which the server would hold for the whole call.
    /// </summary>
    private sealed class TraceIdPropagator : DistributedContextPropagator
    {
        private readonly DistributedContextPropagator w3c = CreateW3CPropagator();

        public override IReadOnlyCollection<string> Fields => w3c.Fields;

        public override void Inject(Activity? activity, object? carrier, PropagatorSetterCallback? setter) =>
            w3c.Inject(activity, carrier, setter);

        public override void ExtractTraceIdAndState(
            object? carrier, PropagatorGetterCallback? getter, out string? traceId, out string? traceState) =>
            w3c.ExtractTraceIdAndState(carrier, getter, out traceId, out traceState);

        public override IEnumerable<KeyValuePair<string, string?>>? ExtractBaggage(object? carrier, PropagatorGetterCallback? getter) =>
            null;
    }
}
