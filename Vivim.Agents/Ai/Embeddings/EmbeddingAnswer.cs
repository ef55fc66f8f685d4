using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using Vivim.Agents.Ai.Dialects;
using Vivim.Agents.Ai.Prices;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Embeddings;

/// <summary>The embedded model's answer to a request of <c>/v1/embeddings</c>.</summary>
internal sealed class EmbeddingAnswer
{
    /// <summary>Clients such as LangChain send the tokens of OpenAI's embedding models instead of texts.</summary>
    private const string ClientTokenizer = "cl100k_base";

    /// <summary>
    /// No text within the limit of tokens is longer, and tokenizing a huge one would hold up other callers.
    /// </summary>
    private const int MaxLength = 16 * Embedder.MaxTokens;

    private readonly IReadOnlyList<JsonElement> inputs;
    private readonly bool isBase64;
    private readonly int? dimensions;

    /// <exception cref="Protocol.Errors.CallRefusedException">INVALID_ARGUMENT.</exception>
    public EmbeddingAnswer(FieldReader request, IReadOnlyList<JsonElement> inputs)
    {
        this.inputs = inputs;
        dimensions = request.Integer("dimensions", 1, int.MaxValue);
        isBase64 = request.Text("encoding_format") switch
        {
            null or "float" => false,
            "base64" => true,
            _ => throw FieldReader.Invalid("encoding_format must be float or base64"),
        };
    }

    /// <exception cref="Protocol.Errors.CallRefusedException">INVALID_ARGUMENT or MODEL_FAILED.</exception>
    public async Task<byte[]> Write(Embedder embedder, CancellationToken cancellation)
    {
        var buffer = new ArrayBufferWriter<byte>();
        await using var json = new Utf8JsonWriter(buffer);
        json.WriteStartObject();
        json.WriteString("object", "list");
        json.WriteString("model", EmbeddedModel.Name);
        json.WriteStartArray("data");
        var tokens = 0;
        foreach (var (index, input) in inputs.Index())
        {
            var embedded = await embedder.Embed(await ReadText(input), cuts: false, cancellation);
            tokens += embedded.CountTokens();
            WriteVector(json, index, embedded.ComputeVector());
        }

        json.WriteEndArray();
        json.WriteStartObject("usage");
        json.WriteNumber("prompt_tokens", Math.Max(tokens, 1));
        json.WriteNumber("total_tokens", Math.Max(tokens, 1));
        json.WriteEndObject();
        json.WriteEndObject();
        await json.FlushAsync(cancellation);
        return buffer.WrittenSpan.ToArray();
    }

    private static async Task<string> ReadText(JsonElement input)
    {
        var text = input.ValueKind == JsonValueKind.String ? input.GetString()! : await Decode(input);
        return text.Length <= MaxLength
            ? text
            : throw FieldReader.Invalid($"an input has {text.Length} characters; the limit is {Embedder.MaxTokens} tokens");
    }

    private static async Task<string> Decode(JsonElement tokens)
    {
        if (tokens.GetArrayLength() > Embedder.MaxTokens)
        {
            throw FieldReader.Invalid($"an input has {tokens.GetArrayLength()} tokens; the limit is {Embedder.MaxTokens}");
        }

        await TokenBound.Load(ClientTokenizer);
        var ids = tokens.EnumerateArray().Select(token => token.TryGetInt32(out var id) ? id : -1).ToList();
        return TokenBound.Decode(ClientTokenizer, ids)
            ?? throw FieldReader.Invalid($"input as tokens must be those of {ClientTokenizer}");
    }

    private void WriteVector(Utf8JsonWriter json, int index, float[] vector)
    {
        if (dimensions is { } wanted && wanted != vector.Length)
        {
            throw FieldReader.Invalid($"dimensions must be {vector.Length} for this model, or absent");
        }

        json.WriteStartObject();
        json.WriteString("object", "embedding");
        json.WriteNumber("index", index);
        if (isBase64)
        {
            json.WriteBase64String("embedding", MemoryMarshal.AsBytes(vector.AsSpan()));
        }
        else
        {
            json.WriteStartArray("embedding");
            foreach (var number in vector) json.WriteNumberValue(number);
            json.WriteEndArray();
        }

        json.WriteEndObject();
    }
}
