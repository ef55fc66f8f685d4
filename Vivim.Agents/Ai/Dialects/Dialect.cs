using Vivim.Agents.Ai.Prompts;
using Vivim.Agents.Ai.Providers;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>Chooses the translation for a provider.</summary>
internal static class Dialect
{
    public static RequestEncoder CreateEncoder(Provider provider, Prompt prompt) => provider.Name switch
    {
        Provider.Anthropic => new ClaudeEncoder(prompt),
        Provider.Google => new GeminiEncoder(prompt),
        Provider.Ollama => new OllamaEncoder(prompt),
        Provider.Mistral => new MistralEncoder(prompt),
        _ => new ChatEncoder(prompt),
    };

    public static AnswerDecoder CreateDecoder(Provider provider) => provider.Name switch
    {
        Provider.Anthropic => new ClaudeDecoder(),
        Provider.Google => new GeminiDecoder(),
        Provider.Ollama => new OllamaDecoder(),
        _ => new ChatDecoder(),
    };
}
