using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Exchanges;

/// <summary>What one attempt sends, and how its answer becomes frames for the caller. It does no I/O.</summary>
internal abstract class Exchange(ProviderRequest request, AnswerProgress progress)
{
    public ProviderRequest Request => request;

    public AnswerProgress Progress => progress;

    /// <summary>The fields that the provider does not get.</summary>
    public IReadOnlyCollection<string> Ignored { get; init; } = [];

    /// <summary>Makes the answer, if the node does that itself.</summary>
    public Func<CancellationToken, Task<byte[]>>? OwnAnswer { get; init; }

    /// <summary>After <see cref="End"/>, the response if the caller's protocol has one.</summary>
    public virtual JsonElement? Response => null;

    /// <summary>Reads a message. The last frames are held back until <see cref="End"/>.</summary>
    /// <exception cref="ProviderErrorException">The message is an error.</exception>
    /// <exception cref="JsonException">The message is malformed.</exception>
    public virtual void Read(ProviderMessage message, V1.AiCall call, List<AnswerFrame> frames)
    {
        if (message.Data.IsEmpty) return;
        if (message.Data.Span.SequenceEqual(AnswerFrame.Done.Data.Span))
        {
            Conclude(call, frames);
            return;
        }

        using var document = JsonDocument.Parse(JsonAccess.ReplaceLoneSurrogates(message.Data));
        var json = document.RootElement;
        if (ProviderError.Find(json) is { } error)
        {
            Progress.Usage ??= ReadUsageOfError(json);
            throw new ProviderErrorException(error);
        }

        Read(json, message, call, frames);
        if (Request.Framing == Framing.Whole) Conclude(call, frames);
    }

    /// <summary>Adds the last frames, once the call is settled.</summary>
    /// <param name="summary">The call's cost, and what is left of the limits.</param>
    public abstract void End(V1.AiCall call, JsonObject summary, List<AnswerFrame> frames);

    protected abstract void Read(JsonElement json, ProviderMessage message, V1.AiCall call, List<AnswerFrame> frames);

    protected virtual void Conclude(V1.AiCall call, List<AnswerFrame> frames) => Progress.Conclude();

    private static V1.AiUsage? ReadUsageOfError(JsonElement json) =>
        UsageReader.ReadOpenAi((json.Find("response") ?? json).Get("usage"));
}
