using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Dialects;
using Vivim.Agents.Ai.Prompts;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Exchanges;

/// <summary>An exchange with a provider that speaks another protocol than the caller.</summary>
internal sealed class TranslatedExchange(
    ProviderRequest request, AnswerDecoder decoder, IAnswerWriter writer, ToolNamespaces namespaces)
    : Exchange(request, decoder.Progress)
{
    public override JsonElement? Response =>
        writer.Response is { } response ? JsonElement.Parse(response.ToUtf8()) : null;

    /// <exception cref="Protocol.Errors.CallRefusedException">
    /// INVALID_ARGUMENT: the provider has no place for a field.
    /// </exception>
    public static TranslatedExchange Create(Prompt prompt, ExchangeTarget target, IAnswerWriter writer)
    {
        var request = Dialect.CreateEncoder(target.Provider, prompt).Encode(target.Model, target.OutputLimit);
        var decoder = Dialect.CreateDecoder(target.Provider);
        decoder.IsLimitedToOneCall = prompt.IsLimitedToOneCall;
        var own = target.IsEmbedded ? EmbeddedModel.Answer(prompt) : null;
        return new(request, decoder, writer, prompt.Namespaces)
        {
            Ignored = prompt.Ignored,
            OwnAnswer = own is null ? null : _ => Task.FromResult(own),
        };
    }

    public override void End(V1.AiCall call, JsonObject summary, List<AnswerFrame> frames) =>
        writer.End(Progress, call, summary, frames);

    protected override void Read(JsonElement json, ProviderMessage message, V1.AiCall call, List<AnswerFrame> frames)
    {
        decoder.Read(json);
        WriteParts(call, frames);
    }

    protected override void Conclude(V1.AiCall call, List<AnswerFrame> frames)
    {
        base.Conclude(call, frames);
        if (Progress.Finish is not null) decoder.Flush();
        WriteParts(call, frames);
    }

    private void WriteParts(V1.AiCall call, List<AnswerFrame> frames)
    {
        foreach (var part in decoder.Parts)
        {
            writer.Write(part is ToolCallPart tool ? namespaces.Restore(tool) : part, call, frames);
        }

        decoder.Parts.Clear();
    }
}
