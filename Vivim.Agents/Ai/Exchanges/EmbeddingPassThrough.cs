using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Wire;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Exchanges;

/// <summary>Passes embeddings between a caller and a provider.</summary>
internal sealed class EmbeddingPassThrough(ProviderRequest request) : Exchange(request, new())
{
    private ReadOnlyMemory<byte> answer;

    public static EmbeddingPassThrough Create(RequestJson json, ExchangeTarget target)
    {
        var changes = new JsonObject { ["model"] = target.Model };
        List<string> ignored = [];
        if (target.Provider.Name == Provider.Mistral)
        {
            if (json.Root.Find("dimensions") is { } dimensions) changes["output_dimension"] = dimensions.ToNode();
            if (json.Root.Find("user") is not null) ignored.Add("user");
            changes["dimensions"] = null;
            changes["user"] = null;
        }

        return new(new(target.Provider.Embeddings!, PassThrough.Rewrite(json, changes), Framing.Whole)) { Ignored = ignored };
    }

    /// <summary>The vectors can be millions of numbers, so only the fields beside them are parsed.</summary>
    public override void Read(ProviderMessage message, V1.AiCall call, List<AnswerFrame> frames)
    {
        answer = message.Data;
        var others = new JsonObject();
        var reader = new Utf8JsonReader(answer.Span);
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.GetString()!;
            others[name] = name == "data" ? new JsonArray() : JsonElement.ParseValue(ref reader).ToNode();
            if (name == "data") reader.Skip();
        }

        base.Read(new ProviderMessage(null, others.ToUtf8()), call, frames);
    }

    public override void End(V1.AiCall call, JsonObject summary, List<AnswerFrame> frames) =>
        frames.Add(new(null, answer));

    protected override void Read(JsonElement json, ProviderMessage message, V1.AiCall call, List<AnswerFrame> frames)
    {
        Progress.Usage = UsageReader.ReadOpenAi(json.Get("usage"));
        if (json.Find("data") is not null) Progress.Finish = Finish.Stop;
    }
}
