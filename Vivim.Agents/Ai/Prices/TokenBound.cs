using System.Text;
using Microsoft.ML.Tokenizers;

namespace Vivim.Agents.Ai.Prices;

/// <summary>
/// Counts input tokens so that the count is never too low. It uses a model's tokenizer if that is public.
/// Otherwise it counts UTF-8 bytes, because every token stands for at least one byte.
/// </summary>
internal static class TokenBound
{
    /// <summary>Covers the tokens that frame a message or a part of it.</summary>
    public const int PerMessage = 8;

    /// <summary>Covers a chat template, which some servers begin with a system prompt of their own.</summary>
    public const int PerCall = 64;

    /// <summary>Covers the instructions that a provider adds for tools or a schema. Anthropic documents up to 530 tokens.</summary>
    public const int PerCallWithSchemas = 600;

    /// <summary>Byte pair encoding can take quadratic time within one word.</summary>
    private const int MaxWordLength = 1_000;

    /// <summary>A longer text counts in bytes, which bounds the work that a call causes before any budget is asked.</summary>
    private const int MaxCountedLength = 256 << 10;

    /// <summary>A tokenizer takes a second and tens of megabytes to load, so a node loads only those that it needs.</summary>
    private static readonly Dictionary<string, Lazy<Tokenizer>> Tokenizers = ((string[])["o200k_base", "cl100k_base"])
        .ToDictionary(name => name, name => new Lazy<Tokenizer>(() => TiktokenTokenizer.CreateForEncoding(name)));

    private static readonly Dictionary<string, Lazy<Task>> Loads = Tokenizers.ToDictionary(known => known.Key, known => new Lazy<Task>(() =>
        Task.Factory.StartNew(() => known.Value.Value, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

    /// <summary>Await this before counting. Calls that waited for the load on the shared threads would stall the actors.</summary>
    public static Task Load(string tokenizer) => tokenizer.Length == 0 ? Task.CompletedTask : Loads[tokenizer].Value;

    public static bool IsKnown(string tokenizer) => tokenizer.Length == 0 || Tokenizers.ContainsKey(tokenizer);

    /// <param name="tokenizer">Empty for none.</param>
    public static long OfText(string tokenizer, string text) =>
        tokenizer.Length == 0 || text.Length > MaxCountedLength || IsCountedDifferently(text) || HasLongWord(text)
            ? Encoding.UTF8.GetByteCount(text)
            : Tokenizers[tokenizer].Value.CountTokens(text);

    /// <summary>
    /// Counts a text for a model's context. Unlike a reservation it may be a little low, but must not be several times
    /// too high for an emoji, or for a script without spaces.
    /// </summary>
    /// <param name="tokenizer">Empty to count bytes.</param>
    public static long Estimate(string tokenizer, string text)
    {
        if (tokenizer.Length == 0) return Encoding.UTF8.GetByteCount(text);
        long tokens = 0;
        for (var rest = text.AsSpan(); !rest.IsEmpty;)
        {
            var length = Math.Min(rest.Length, MaxWordLength);
            if (length < rest.Length && char.IsLowSurrogate(rest[length])) length++;
            tokens += Tokenizers[tokenizer].Value.CountTokens(rest[..length]);
            rest = rest[length..];
        }

        return tokens;
    }

    /// <summary>Turns a loaded tokenizer's ids back into their text. Null if one is not its own.</summary>
    public static string? Decode(string tokenizer, IReadOnlyList<int> ids)
    {
        var known = Tokenizers[tokenizer].Value;
        return ids.All(id => id >= 0 && known.Decode([id]).Length > 0) ? known.Decode(ids) : null;
    }

    /// <summary>
    /// Whether the library could count less than a provider. It takes <c>&lt;|endoftext|&gt;</c> for one token.
    /// Its regular expression also sees surrogates instead of characters, and disagrees with others about two kinds of white space.
    /// </summary>
    private static bool IsCountedDifferently(string text) => text.Contains("<|", StringComparison.Ordinal)
        || text.AsSpan().ContainsAnyInRange('\ud800', '\udfff') || text.AsSpan().ContainsAny('\ufeff', '\u0085');

    /// <summary>A run of spaces is a word to the tokenizer too, and so is a run of punctuation with line breaks.</summary>
    private static bool HasLongWord(string text)
    {
        var length = 0;
        for (var i = 1; i < text.Length && length <= MaxWordLength; i++) length = text[i] == ' ' && !char.IsWhiteSpace(text[i - 1])
            ? 0
            : length + 1;
        return length > MaxWordLength;
    }
}
