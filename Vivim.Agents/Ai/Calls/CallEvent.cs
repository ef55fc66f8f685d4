using System.Text.Json;
using Vivim.Agents.Ai.Answers;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Calls;

/// <summary>A step of a call. Attempts start until one answers. The last frame comes after the settlement.</summary>
public abstract record CallEvent;

/// <summary>An attempt is reserved, and its request is about to leave.</summary>
/// <param name="Ignored">The request's fields that this provider does not get.</param>
public sealed record AttemptStarted(V1.AiCall Call, IReadOnlyCollection<string> Ignored) : CallEvent;

/// <summary>Output for the caller. From here on, a failure ends the call instead of repeating it.</summary>
public sealed record FrameReady(AnswerFrame Frame) : CallEvent;

/// <summary>The answer is complete, and its cost is in the ledger.</summary>
public sealed record CallSettled(CallReceipt Receipt) : CallEvent
{
    /// <summary>The response, if the caller's protocol has one.</summary>
    internal JsonElement? Response { get; init; }
}
