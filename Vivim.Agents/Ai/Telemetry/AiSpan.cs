using System.Diagnostics;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Telemetry;

/// <summary>
/// A span of the work of an agent, a model or a tool. It is the parent of all that its async flow does until it is
/// disposed. It takes names, ids and numbers only, since any other text may quote a prompt or a post.
/// </summary>
public sealed class AiSpan : IDisposable
{
    /// <summary>The name of the activity source.</summary>
    public const string SourceName = "Vivim.Ai";

    private static readonly ActivitySource Source = new(SourceName);

    private readonly Activity activity;
    private readonly string name;

    private AiSpan(Activity activity, string name)
    {
        this.activity = activity;
        this.name = name;
    }

    /// <summary>Whether this node makes spans at all.</summary>
    internal static bool IsOn => Source.HasListeners();

    /// <summary>This span as the parent of another, or null if its trace is not sampled.</summary>
    internal ActivityContext? Sampled => activity.Recorded ? activity.Context : null;

    /// <summary>
    /// Names the span, and ends it. It has no name before, because Microsoft.Extensions.AI adds spans of its own below
    /// one that is named invoke_agent. Those would hold error messages, and show a proposal as a tool's run.
    /// </summary>
    public void Dispose()
    {
        activity.DisplayName = name;
        activity.Dispose();
    }

    /// <param name="parent">Null for the current span. One without a span id makes this a root of its trace.</param>
    /// <param name="start">The default is now.</param>
    /// <returns>Null if nobody listens.</returns>
    internal static AiSpan? Start(
        string name, ActivityContext? parent, DateTimeOffset start = default, ActivityKind kind = ActivityKind.Internal)
    {
        if (!IsOn) return null;

        // The current span would adopt a root.
        if (parent is not null) Activity.Current = null;
        var started = Source.StartActivity(SourceName, kind, parent ?? default, startTime: start);
        return started is null ? null : new AiSpan(started, name);
    }

    /// <summary>Starts a span of OpenTelemetry's conventions for generative AI.</summary>
    /// <param name="subject">The name of the agent, the model or the tool.</param>
    /// <inheritdoc cref="Start"/>
    internal static AiSpan? StartOperation(
        string operation,
        string subject,
        ActivityContext? parent = null,
        DateTimeOffset start = default,
        ActivityKind kind = ActivityKind.Internal) =>
        IsOn ? Start($"{operation} {subject}", parent, start, kind)?.Set("gen_ai.operation.name", operation) : null;

    internal AiSpan Set(string attribute, object value)
    {
        activity.SetTag(attribute, value);
        return this;
    }

    /// <summary>Marks the span as failed.</summary>
    /// <param name="type">One of a few fixed words.</param>
    internal void Fail(string type)
    {
        activity.SetStatus(ActivityStatusCode.Error);
        activity.SetTag("error.type", type);
    }

    /// <summary>Marks the span with a refusal's reason or an exception's type, and never with its message.</summary>
    internal void Fail(Exception failure)
    {
        var refusal = failure as CallRefusedException ?? failure.InnerException as CallRefusedException;
        Fail(refusal?.Reason.Name ?? failure.GetType().Name);
    }
}
