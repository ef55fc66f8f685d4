using System.Runtime.InteropServices;
using System.Text.Json;

namespace Vivim.Agents.Ai.Prices;

/// <summary>Collects what a request's input counts for, before the model and its tokenizer are known.</summary>
internal sealed class InputSize
{
    /// <summary>
    /// Texts beyond this count in bytes, which bounds the work that a call causes before any budget is asked.
    /// </summary>
    private const int MaxTokenizedBytes = 1 << 20;

    private readonly List<JsonElement> texts = [];
    private long tokens;
    private int tokenizedBytes;

    public long Images { get; private set; }

    public void AddTokens(long count) => tokens += count;

    public void AddImages(long count) => Images += count;

    /// <summary>Adds a JSON string that the model reads as it is.</summary>
    public void AddText(JsonElement text)
    {
        var bytes = JsonMarshal.GetRawUtf8Value(text).Length;
        tokens += TokenBound.PerMessage;
        if (tokenizedBytes + bytes > MaxTokenizedBytes)
        {
            tokens += bytes;
            return;
        }

        tokenizedBytes += bytes;
        texts.Add(text);
    }

    /// <summary>
    /// Providers rewrite JSON before they count it, and do not say how. So it counts indented and escaped.
    /// </summary>
    public void AddJson(JsonElement value)
    {
        const int punctuation = 4, bytesPerEscapedByte = 3;
        var reader = new Utf8JsonReader(JsonMarshal.GetRawUtf8Value(value));
        while (reader.Read())
        {
            var isAscii = System.Text.Ascii.IsValid(reader.ValueSpan);
            var indentation = reader.TokenType == JsonTokenType.PropertyName ? 0 : 2 * reader.CurrentDepth;
            tokens += indentation + punctuation + ((long)reader.ValueSpan.Length * (isAscii ? 1 : bytesPerEscapedByte));
        }
    }

    /// <summary>Counts all but the images.</summary>
    /// <param name="tokenizer">Empty for none.</param>
    public long CountText(string tokenizer) =>
        tokens + texts.Sum(text => TokenBound.OfText(tokenizer, text.GetString()!));
}
