using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Exchanges;
using Vivim.Agents.Ai.Prompts;
using Vivim.Agents.Ai.Providers;

namespace Vivim.Agents.Ai.Calls;

/// <summary>A request of <c>/v1/chat/completions</c>.</summary>
public sealed class ChatCompletionCall : GenerationCall
{
    private readonly bool wantsUsage;

    /// <exception cref="Protocol.Errors.CallRefusedException">INVALID_ARGUMENT.</exception>
    public ChatCompletionCall(ReadOnlyMemory<byte> body)
        : base(body, "messages")
    {
        if (Survey.References.Count > 0) throw Wire.FieldReader.Invalid("previous_response_id belongs to /v1/responses");
        wantsUsage = Json.ReadFields().Object("stream_options")?.Flag("include_usage") ?? false;
    }

    private protected override Exchange CreateExchange(Route route, ExchangeTarget target)
    {
        if (target is { Provider.Name: Provider.OpenAi or Provider.Local, IsEmbedded: false })
            return ChatPassThrough.Create(Json, target, IsStream, wantsUsage);
        var prompt = new ChatPromptReader(Json, target.Provider.Name).Read();
        return TranslatedExchange.Create(prompt, target, new ChatCompletionWriter(IsStream, wantsUsage));
    }
}
