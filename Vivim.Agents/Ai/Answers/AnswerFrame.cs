namespace Vivim.Agents.Ai.Answers;

/// <summary>A whole answer in the caller's protocol, or one event of a stream.</summary>
/// <param name="Name">The name of a server-sent event, or null.</param>
/// <param name="Data">JSON, or the <c>[DONE]</c> that ends a stream of chat completions.</param>
public sealed record AnswerFrame(string? Name, ReadOnlyMemory<byte> Data)
{
    internal static readonly AnswerFrame Done = new(null, "[DONE]"u8.ToArray());
}
