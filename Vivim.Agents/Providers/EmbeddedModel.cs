using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.AI;

namespace Vivim.Agents.Providers;

/// <summary>
/// A few rules that stand in for a model, so that every flow can be tried without a key. It understands nothing, and says so.
/// It repeats what follows "say". It calls an offered tool that the question names, with the question's JSON object as arguments.
/// </summary>
internal sealed class EmbeddedModel : IChatClient
{
    /// <summary>The name of the model, and of the key that logs its calls.</summary>
    public const string Name = "embedded";

    private const string Signature = "[embedded rule-based model]";

    public Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await Task.Yield();
        var all = messages.ToList();
        var answer = Answer(all[^1], options ?? new());
        var usage = new UsageDetails
        {
            InputTokenCount = 1 + all.Sum(message => Encoding.UTF8.GetByteCount(message.Text)),
            OutputTokenCount = Encoding.UTF8.GetByteCount((answer as TextContent)?.Text ?? ""),
        };
        yield return new(ChatRole.Assistant, [answer]);
        yield return new(ChatRole.Assistant, [new UsageContent(usage)])
        {
            FinishReason = answer is FunctionCallContent ? ChatFinishReason.ToolCalls : ChatFinishReason.Stop,
        };
    }

    public object? GetService(Type serviceType, object? serviceKey = null) => null;

    public void Dispose()
    {
    }

    private static AIContent Answer(ChatMessage last, ChatOptions options)
    {
        var question = last.Text.Trim();
        if (last.Role == ChatRole.User
            && options.Tools?.FirstOrDefault(tool => question.Contains(tool.Name, StringComparison.Ordinal)) is { } named)
            return new FunctionCallContent($"call_{Guid.NewGuid():n}", named.Name, ArgumentsIn(question));
        var text = last.Contents.OfType<FunctionResultContent>().FirstOrDefault() is { } result ? $"The tool has answered: {result.Result}"
            : question.StartsWith("say ", StringComparison.OrdinalIgnoreCase) ? question["say ".Length..]
            : "I only repeat what follows 'say', and call a tool that you name. For a real model, run: vivim keys add";
        return new TextContent(options.ResponseFormat is ChatResponseFormatJson
            ? JsonSerializer.Serialize(new { model = Signature, text })
            : $"{Signature} {text}");
    }

    private static Dictionary<string, object?> ArgumentsIn(string question) =>
        question.IndexOf('{', StringComparison.Ordinal) is var start and >= 0
        ? JsonSerializer.Deserialize<Dictionary<string, object?>>(JsonSerializer.Serialize(JsonElement.Parse(question[start..])))!
        : [];
}
