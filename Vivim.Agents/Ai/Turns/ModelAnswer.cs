using System.Text.Json;
using Microsoft.Extensions.AI;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Turns;

/// <summary>A tool that a model wants to run.</summary>
/// <param name="Arguments">What the model has written, which need not be JSON.</param>
public sealed record ModelToolCall(string Name, string Arguments)
{
    /// <summary>The call's id and signature as a JSON object. The provider wants them back in later prompts.</summary>
    public string Echo { get; init; } = "{}";

    /// <summary>What the call's result refers to.</summary>
    public string Id => JsonElement.Parse(Echo).Text("id") ?? "";
}

/// <summary>A model's whole answer.</summary>
/// <param name="Echo">A JSON object with further fields of the message that the provider wants back.</param>
/// <param name="IsCut">Whether it has reached the limit of tokens or bytes.</param>
public sealed record ModelAnswer(string Text, IReadOnlyList<ModelToolCall> ToolCalls, string Echo, bool IsCut)
{
    /// <summary>
    /// For an answer without calls: whether the model has declined, or the provider has held back or lost a part.
    /// </summary>
    internal bool IsWithheld { get; init; }

    /// <summary>The answer as a part of a prompt. Arguments stay unparsed, since only their tool can validate them.</summary>
    public ChatMessage ToMessage()
    {
        var calls = ToolCalls.Select(call => new FunctionCallContent(call.Id, call.Name) { RawRepresentation = call });
        return new ChatMessage(ChatRole.Assistant, [new TextContent(Text), .. calls]) { RawRepresentation = this };
    }
}
