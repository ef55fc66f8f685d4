using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Exchanges;

/// <summary>Passes a chat completion between a caller and a provider that both speak that protocol.</summary>
/// <param name="wantsUsage">Whether the caller has asked for a stream's usage. The node always does.</param>
internal sealed class ChatPassThrough(ProviderRequest request, bool wantsUsage) : Exchange(request, new())
{
    /// <summary>The chunks before the first output, and those from a finish reason on.</summary>
    private readonly List<ReadOnlyMemory<byte>> held = [];

    public static ChatPassThrough Create(RequestJson json, ExchangeTarget target, bool isStream, bool wantsUsage)
    {
        var changes = new JsonObject { ["model"] = target.Model };
        if (target.Provider.Name == Provider.OpenAi)
            changes.With("max_completion_tokens", target.OutputLimit).With("service_tier", "default");
        else
            changes["max_tokens"] = target.OutputLimit; // A server that ignored the newer name would overspend.
        if (isStream)
        {
            var options = json.Root.Get("stream_options").ToNode() as JsonObject ?? [];
            changes["stream_options"] = options.With("include_usage", true);
        }

        var framing = isStream ? Framing.Events : Framing.Whole;
        return new(new("chat/completions", PassThrough.Rewrite(json, changes), framing), wantsUsage);
    }

    public override void End(V1.AiCall call, JsonObject summary, List<AnswerFrame> frames)
    {
        if (Request.Framing == Framing.Whole)
        {
            Release(frames);
            return;
        }

        frames.AddRange(held.Select(chunk => new AnswerFrame(null, PassThrough.AddSummary(chunk, summary))));
        frames.Add(AnswerFrame.Done);
    }

    protected override void Read(JsonElement json, ProviderMessage message, V1.AiCall call, List<AnswerFrame> frames)
    {
        var choices = json.Items("choices").ToList();
        var usage = UsageReader.ReadOpenAi(json.Get("usage"));
        var isFinish = choices.Exists(
            choice => choice.Text("finish_reason") is { Length: > 0 } || choice.Find("message") is not null);
        var hasOutput = choices.Exists(choice => HasOutput(choice.Get("delta")));
        Progress.HasOutput |= hasOutput;
        Progress.ServiceTier ??= json.Text("service_tier");
        if (isFinish) Progress.Finish = Finish.Stop;

        // With several choices, one may go on after another has finished.
        if (hasOutput && !isFinish)
        {
            Progress.Finish = null;
            Progress.Usage = null;
        }

        Progress.Count(usage);
        if (json.Find("choices") is null && usage is null) return;
        if (choices.Count == 0 && usage is not null && !wantsUsage) return;
        if (hasOutput) Release(frames);
        if (hasOutput && !isFinish) frames.Add(new(null, message.Data));
        else held.Add(message.Data);
    }

    private static bool HasOutput(JsonElement delta) => delta.ValueKind == JsonValueKind.Object
        && delta.EnumerateObject().Any(field => !field.NameEquals("role") && !FieldReader.IsEmpty(field.Value)
            && !(field.Value.ValueKind == JsonValueKind.String && field.Value.ValueEquals("")));

    private void Release(List<AnswerFrame> frames)
    {
        frames.AddRange(held.Select(chunk => new AnswerFrame(null, chunk)));
        held.Clear();
    }
}
