using System.Text.Json.Nodes;

namespace Vivim.Agents.Ai.Answers;

/// <summary>A piece of a model's answer, in no provider's format.</summary>
internal abstract record AnswerPart;

internal enum TextKind
{
    Answer,
    Reasoning,
    Refusal,
}

/// <summary>Continues the text of its kind.</summary>
internal sealed record TextDelta(TextKind Kind, string Text) : AnswerPart;

/// <summary>A whole block of Claude's reasoning, with its signature. Its text has come before as deltas.</summary>
internal sealed record ThinkingBlock(JsonObject Block) : AnswerPart;

/// <summary>A whole tool call.</summary>
/// <param name="Signature">Gemini's signature of the reasoning behind the call.</param>
internal sealed record ToolCallPart(string Id, string Name, string Arguments, string? Signature) : AnswerPart
{
    /// <summary>The namespace in which the caller has offered the tool, if any.</summary>
    public string? Namespace { get; init; }
}

/// <summary>Why a model has stopped.</summary>
internal enum Finish
{
    /// <summary>The answer is complete. It may consist of tool calls.</summary>
    Stop,
    Length,
    ContentFilter,

    /// <summary>The model has produced nothing that a caller could use.</summary>
    Failure,
}
