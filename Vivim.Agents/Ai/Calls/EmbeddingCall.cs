using System.Text.Json;
using Vivim.Agents.Ai.Embeddings;
using Vivim.Agents.Ai.Exchanges;
using Vivim.Agents.Ai.Prices;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Settings;
using Vivim.Agents.Ai.Wire;
using Vivim.Protocol;

namespace Vivim.Agents.Ai.Calls;

/// <summary>A request of <c>/v1/embeddings</c>.</summary>
public sealed class EmbeddingCall : ModelCall
{
    /// <summary>OpenAI's limit.</summary>
    private const int MaxInputs = 2_048;

    /// <summary>A vector of 3,072 numbers takes 16 KiB in base64, and about four times as much as text.</summary>
    private const int UsualVectorBytes = 32 << 10, MaxVectorBytes = 128 << 10;

    private readonly InputSize size = new();
    private readonly List<JsonElement> items = [];
    private readonly int inputs;
    private bool hasTokens;

    /// <exception cref="Protocol.Errors.CallRefusedException">INVALID_ARGUMENT.</exception>
    public EmbeddingCall(ReadOnlyMemory<byte> body)
        : base(body)
    {
        var fields = Json.ReadFields();
        fields.RequiredText("model");
        var input = fields.Take("input") ?? throw fields.Missing("input");
        var isList = input.ValueKind == JsonValueKind.Array && (input.GetArrayLength() == 0 || !IsTokens(input));
        inputs = isList ? input.GetArrayLength() : 1;
        if (inputs is 0 or > MaxInputs) throw FieldReader.Invalid($"input must have 1 to {MaxInputs} items");
        foreach (var item in isList ? input.EnumerateArray() : Enumerable.Repeat(input, 1)) Add(item);
    }

    /// <inheritdoc/>
    public override long ExpectedAnswerBytes => (long)inputs * UsualVectorBytes;

    internal override string Ability => "makes embeddings";

    /// <summary>Answers for the embedded model. Set it before the call runs.</summary>
    internal Embedder? Embedder { get; set; }

    internal override bool CanBeServedBy(Route route) => route.Provider.Embeddings is not null;

    internal override PreparedAttempt Prepare(Route route, AiSettings settings)
    {
        if (route.IsEmbedded) return PrepareEmbedded();
        if (hasTokens && route.Provider.Name is Provider.Mistral or Provider.Ollama)
            throw FieldReader.Invalid($"input as tokens cannot be passed on to {route.Provider.Name}: send texts");
        var exchange = EmbeddingPassThrough.Create(
            Json, new ExchangeTarget(route.Provider, route.Model, 0, IsEmbedded: false));
        return new(exchange, new CallSize(size.CountText(route.Price.Tokenizer), 0), (long)inputs * MaxVectorBytes);
    }

    private static bool IsTokens(JsonElement value) =>
        value.ValueKind == JsonValueKind.Array
            && value.EnumerateArray().All(token => token.ValueKind == JsonValueKind.Number);

    private PreparedAttempt PrepareEmbedded()
    {
        var embedder = Invariant.Present(Embedder, "a running call has the node's embedder");
        var answer = new EmbeddingAnswer(Json.ReadFields(), items);
        var exchange = new EmbeddingPassThrough(new ProviderRequest("", PassThrough.Rewrite(Json, []), Framing.Whole))
        {
            OwnAnswer = cancellation => answer.Write(embedder, cancellation),
        };

        // A client's token may be several of this model's.
        var tokens = hasTokens ? (long)inputs * Embedder.MaxTokens : size.CountText("");
        return new(exchange, new CallSize(tokens, 0), (long)inputs * MaxVectorBytes);
    }

    private void Add(JsonElement item)
    {
        items.Add(item);
        if (item.ValueKind == JsonValueKind.String)
        {
            size.AddText(item);
            return;
        }

        if (!IsTokens(item)) throw FieldReader.Invalid("input must be a text, a list of tokens, or a list of either");
        size.AddTokens(TokenBound.PerMessage + item.GetArrayLength());
        hasTokens = true;
    }
}
