using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Answers;
using Vivim.Agents.Providers;
using Vivim.Agents.Wire;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Exchanges;

/// <summary>Passes a response between a caller and OpenAI.</summary>
internal sealed class ResponsePassThrough(ProviderRequest request) : Exchange(request, new())
{
    /// <summary>The events before the first output. If an error follows them, the call can still go elsewhere.</summary>
    private readonly List<AnswerFrame> held = [];
    private JsonObject? last;
    private string? lastName;

    public override JsonObject? Response => Request.Framing == Framing.Whole ? last : last?["response"] as JsonObject;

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
        Response!["vivim"] = summary;
        frames.AddRange(held);
        frames.Add(new(lastName, last!.ToUtf8()));
    }

    protected override void Read(JsonElement json, ProviderMessage message, V1.AiCall call, List<AnswerFrame> frames)
    {
        var type = json.Text("type");
        if (Request.Framing == Framing.Whole || type is "response.completed" or "response.incomplete")
        {
            ReadLast(json, Request.Framing == Framing.Whole ? json : json.Get("response"));
            lastName = message.Name;
            return;
        }

        held.Add(new(message.Name, message.Data));
        Progress.HasOutput |= type is not ("response.created" or "response.queued" or "response.in_progress" or "keepalive");
        if (!Progress.HasOutput) return;
        frames.AddRange(held);
        held.Clear();
    }

    private void ReadLast(JsonElement message, JsonElement response)
    {
        if ((response.Find("output") ?? response.Find("usage")) is null) throw new JsonException("this is no response");
        last = JsonObject.Create(message.Clone());
        Progress.Usage = UsageReader.ReadOpenAi(response.Get("usage"));
        Progress.ServiceTier = response.Text("service_tier");
        Progress.Finish = Finish.Stop;
        Progress.IsOver = true;
    }
}
