using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Exchanges;

/// <summary>Passes a response between a caller and OpenAI.</summary>
internal sealed class ResponsePassThrough(ProviderRequest request) : Exchange(request, new())
{
    /// <summary>The events before the first output. If an error follows them, the call can still go elsewhere.</summary>
    private readonly List<AnswerFrame> held = [];
    private ProviderMessage last;
    private JsonElement? response;

    public override JsonElement? Response => response;

    public static ResponsePassThrough Create(RequestJson json, ExchangeTarget target, bool isStream)
    {
        var changes = new JsonObject
        {
            ["model"] = target.Model,
            ["max_output_tokens"] = target.OutputLimit,
            ["service_tier"] = "default",
        };
        return new(new("responses", PassThrough.Rewrite(json, changes), isStream ? Framing.Events : Framing.Whole));
    }

    public override void End(V1.AiCall call, JsonObject summary, List<AnswerFrame> frames)
    {
        var end = Request.Framing == Framing.Whole ? last.Data.Length : FindEndOfResponse(last.Data.Span);
        byte[] json = [.. PassThrough.AddSummary(last.Data[..end], summary), .. last.Data.Span[end..]];
        frames.AddRange(held);
        frames.Add(new(last.Name, json));
    }

    protected override void Read(JsonElement json, ProviderMessage message, V1.AiCall call, List<AnswerFrame> frames)
    {
        var type = json.Text("type");
        if (Request.Framing == Framing.Whole || type is "response.completed" or "response.incomplete")
        {
            ReadLast(Request.Framing == Framing.Whole ? json : json.Get("response"));
            last = message;
            return;
        }

        held.Add(new(message.Name, message.Data));
        Progress.HasOutput |= type is not ("response.created" or "response.queued" or "response.in_progress" or "keepalive");
        if (!Progress.HasOutput) return;
        frames.AddRange(held);
        held.Clear();
    }

    private static int FindEndOfResponse(ReadOnlySpan<byte> lastEvent)
    {
        var reader = new Utf8JsonReader(lastEvent);
        var end = 0;
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var isResponse = reader.ValueTextEquals("response"u8);
            reader.Skip();
            if (isResponse) end = (int)reader.BytesConsumed;
        }

        return end;
    }

    private void ReadLast(JsonElement json)
    {
        if ((json.Find("output") ?? json.Find("usage")) is null) throw new JsonException("this is no response");
        response = json.Clone();
        Progress.Usage = UsageReader.ReadOpenAi(json.Get("usage"));
        Progress.ServiceTier = json.Text("service_tier");
        Progress.Finish = Finish.Stop;
        Progress.IsOver = true;
    }
}
