using Vivim.Actors.Supervision;
using Vivim.Protocol;

namespace Vivim.Actors.Logging;

/// <summary>The severity of a record. The numbers go over the wire and must never change.</summary>
public enum LogSeverity
{
    Debug = 1,
    Info = 2,
    Warning = 3,
    Error = 4,
}

/// <summary>A named value used in a record's message.</summary>
public readonly record struct LogProperty(string Name, string Value);

/// <summary>One entry of a node's log. Every string is a single line of limited length.</summary>
/// <param name="Sequence">The record's position in the node's log, counted from 1 without gaps. It is 0 until the record is stored.</param>
/// <param name="AtMs">Unix milliseconds, by the node's clock.</param>
/// <param name="Source">
/// The actor's path without an address, e.g. <c>/user/ledger</c>, or the type name if the source is not an actor.
/// </param>
/// <param name="Template">The message with property names in place of their values. Empty if it equals the message.</param>
/// <param name="CorrelationId">The id of the related request: 32 hexadecimal digits, or empty.</param>
/// <param name="Failure">The exception, if there was one.</param>
[Deterministic]
public sealed record LogRecord(
    ulong Sequence,
    long AtMs,
    LogSeverity Severity,
    string Source,
    string Message,
    string Template,
    IReadOnlyList<LogProperty> Properties,
    string CorrelationId,
    FailureCause Failure)
{
    /// <summary>The maximum number of properties in a record.</summary>
    public const int MaxProperties = 16;

    private const int MaxSource = 256;
    private const int MaxMessage = 1_024;
    private const int MaxTemplate = 256;
    private const int MaxName = 64;
    private const int MaxValue = 128;
    private const int CorrelationLength = 32;

    /// <summary>Creates a record that is not stored yet, truncating its fields to their limits.</summary>
    public static LogRecord Of(
        long at,
        LogSeverity severity,
        string source,
        string message,
        string template,
        IEnumerable<LogProperty> properties,
        string correlationId,
        Exception? failure) => new(
        0,
        at,
        severity,
        SupervisionEvent.Clip(source, MaxSource),
        SupervisionEvent.Clip(message, MaxMessage),
        template == message ? "" : SupervisionEvent.Clip(template, MaxTemplate),
        [.. properties.Take(MaxProperties).Select(property =>
            new LogProperty(SupervisionEvent.Clip(property.Name, MaxName), SupervisionEvent.Clip(property.Value, MaxValue)))],
        correlationId.Length == CorrelationLength ? correlationId : "",
        FailureCause.Of(failure));
}

/// <summary>Selects log records.</summary>
/// <param name="Least">The minimum severity.</param>
/// <param name="SourcePrefix">The required prefix of the source. Empty matches any source.</param>
/// <param name="SinceMs">Excludes records older than this time, in Unix milliseconds.</param>
/// <param name="CorrelationId">Selects the records of one request. Empty matches all records.</param>
[Deterministic]
public sealed record LogFilter(LogSeverity Least, string SourcePrefix, long SinceMs, string CorrelationId)
{
    /// <summary>Matches every record.</summary>
    public static readonly LogFilter All = new(LogSeverity.Debug, "", 0, "");

    public bool Wants(LogRecord record) =>
        record.Severity >= Least && record.AtMs >= SinceMs && record.Source.StartsWith(SourcePrefix, StringComparison.Ordinal)
            && (CorrelationId.Length == 0 || record.CorrelationId == CorrelationId);
}
