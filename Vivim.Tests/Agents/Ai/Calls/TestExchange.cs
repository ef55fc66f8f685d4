using System.Text;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Prices;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Settings;
using Vivim.Protocol.Errors;
using Vivim.Tests.Gateway;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Ai.Calls;

/// <summary>
/// One attempt without a node: what the provider would get, and what the caller would get of an answer.
/// </summary>
internal sealed class TestExchange
{
    public const string Hello = """ "messages":[{"role":"user","content":"hello"}] """;

    public const string Weather =
        """ "tools":[{"type":"function","function":{"name":"weather","parameters":{"type":"object"}}}] """;

    private static readonly PriceList Prices = PriceFile.Read("");
    private static readonly AiSettings Settings = AiSettings.From(TestSettings.Of().Reader);

    private TestExchange(ModelCall call, string target)
    {
        var (provider, model) = target.Split('/', 2) is [var first, var second] ? (first, second) : (target, "m");
        var price = Prices.Find(provider, model) ?? new() { ImageTokens = 1_000 };
        Prepared = call.Prepare(new Route(new() { Name = provider, Provider = provider }, model, price), Settings);
        SentText = Prepared.Exchange.Request.Body.CreateContent().ReadAsStringAsync().GetAwaiter().GetResult();
    }

    public PreparedAttempt Prepared { get; }

    public string SentText { get; }

    public JsonNode Sent => JsonNode.Parse(SentText)!;

    public AnswerProgress Progress => Prepared.Exchange.Progress;

    public string Ignored => string.Join(' ', Prepared.Exchange.Ignored);

    /// <param name="target">PROVIDER or PROVIDER/MODEL.</param>
    /// <param name="fields">The request's JSON without its braces.</param>
    public static TestExchange Chat(string target, string fields = Hello) =>
        new(new ChatCompletionCall(Wrap(fields)), target);

    public static TestExchange Response(string target, string fields) => new(new ResponseCall(Wrap(fields)), target);

    public static TestExchange Embed(string target, string fields) =>
        new(new EmbeddingCall(Wrap($""" "model":"m",{fields} """)), target);

    public static void AssertJson(string expected, JsonNode? actual) =>
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(expected), actual), actual?.ToJsonString());

    public static void AssertRefused(string named, Func<TestExchange> prepare)
    {
        var refusal = Assert.Throws<CallRefusedException>(prepare);
        Assert.Equal(ErrorReason.InvalidArgument, refusal.Reason);
        Assert.Contains(named, refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>Returns the frames that leave at once.</summary>
    public List<string> Read(params string[] messages)
    {
        List<AnswerFrame> frames = [];
        foreach (var message in messages)
            Prepared.Exchange.Read(new ProviderMessage(null, Encoding.UTF8.GetBytes(message)), new(), frames);
        return frames.ConvertAll(frame => Encoding.UTF8.GetString(frame.Data.Span));
    }

    /// <summary>Returns the frames that wait for the settlement.</summary>
    public List<string> End()
    {
        List<AnswerFrame> frames = [];
        Prepared.Exchange.End(new V1.AiCall { Usage = Progress.Usage }, new JsonObject { ["cost_micros"] = 1 }, frames);
        return frames.ConvertAll(frame => Encoding.UTF8.GetString(frame.Data.Span));
    }

    /// <summary>Returns the last JSON that the caller gets.</summary>
    public JsonNode Answer(params string[] messages)
    {
        Read(messages);
        return JsonNode.Parse(End().Last(frame => frame != "[DONE]"))!;
    }

    private static byte[] Wrap(string fields) => Encoding.UTF8.GetBytes($"{{{fields}}}");
}
