using System.Diagnostics;

namespace Vivim.Actors.Telemetry;

/// <summary>
/// Records spans for the work that actors do on one transaction. A message carries the previous span's W3C traceparent as text.
/// All other trace data leaves a node only through its exporter.
/// A span is created after its work finishes, so an actor's thread never runs inside a span.
/// </summary>
public static class TransactionTrace
{
    /// <summary>The name of the activity source.</summary>
    public const string SourceName = "Vivim.Transactions";

    /// <summary>version-traceid-spanid-flags, in hexadecimal digits.</summary>
    private const int ParentLength = 55;

    private const int TraceIdStart = 3, TraceIdLength = 32;

    private static readonly ActivitySource Source = new(SourceName);

    /// <summary>Whether this node makes spans at all.</summary>
    public static bool IsOn => Source.HasListeners();

    /// <summary>
    /// The traceparent of the current call or span, or empty if there is none. Without a tracer it is marked as not sampled,
    /// regardless of the caller's flag.
    /// </summary>
    public static string Current => Activity.Current is { IdFormat: ActivityIdFormat.W3C, Id: { } id }
        ? IsOn ? id : Unsampled(id)
        : "";

    /// <summary>Returns the current time as a span's start, or the default value if tracing is off.</summary>
    public static DateTimeOffset Begin() => IsOn ? DateTimeOffset.UtcNow : default;

    /// <summary>Returns the text if it is a valid traceparent, and an empty string otherwise.</summary>
    public static string Checked(string parent) =>
        parent.Length == ParentLength && ActivityContext.TryParse(parent, null, out _) ? parent : "";

    /// <summary>Whether the trace is sampled for recording.</summary>
    public static bool IsSampled(string parent) => parent.Length == ParentLength && (parent[^1] & 1) == 1;

    /// <summary>The id of the call that the trace began with; empty without a trace.</summary>
    public static string CorrelationOf(string parent) => parent.Length == ParentLength ? parent.Substring(TraceIdStart, TraceIdLength) : "";

    /// <summary>Makes a span that ends now.</summary>
    /// <param name="parent">The traceparent of the previous span.</param>
    /// <returns>The new span's traceparent, or <paramref name="parent"/> if no span was created.</returns>
    public static string Record(string name, string parent, DateTimeOffset start, params ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (!IsOn || !IsSampled(parent) || !ActivityContext.TryParse(parent, null, out var context)) return parent;
        var around = Activity.Current;
        try
        {
            using var span = Source.StartActivity(name, ActivityKind.Internal, context, tags.ToArray(), startTime: start);
            return span?.Id ?? parent;
        }
        finally
        {
            Activity.Current = around;
        }
    }

    /// <summary>A traceparent with its sampled flag cleared.</summary>
    private static string Unsampled(string parent) =>
        parent.Length == ParentLength ? string.Concat(parent.AsSpan(0, ParentLength - 2), "00") : "";
}
