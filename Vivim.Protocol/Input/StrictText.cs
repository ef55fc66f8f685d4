using System.Text;
using TextEncoding = System.Text.Encoding;

namespace Vivim.Protocol.Input;

/// <summary>Reads text that a person has saved or piped: UTF-8, unless a byte order mark names another encoding.</summary>
public static class StrictText
{
    /// <summary>Why a text with a zero is refused. Such bytes are valid UTF-8, but would be misread.</summary>
    public const string ZeroCause = "has zero bytes, as UTF-16 without a byte order mark has: save it in the encoding UTF-8";

    /// <summary>Opens a reader that throws <see cref="DecoderFallbackException"/>. It does not own the stream.</summary>
    /// <param name="unmarked">The encoding of a text without a byte order mark. The default is UTF-8.</param>
    public static StreamReader Open(Stream stream, TextEncoding? unmarked = null)
    {
        var strict = (TextEncoding)(unmarked ?? TextEncoding.UTF8).Clone();
        strict.DecoderFallback = DecoderFallback.ExceptionFallback;
        return new StreamReader(stream, strict, detectEncodingFromByteOrderMarks: true, leaveOpen: true);
    }

    /// <summary>Decodes a whole text.</summary>
    /// <exception cref="InvalidDataException">Some bytes are no text. The message names the cause.</exception>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            using var reader = Open(new MemoryStream(bytes.ToArray()));
            var text = reader.ReadToEnd();
            return text.Contains('\0', StringComparison.Ordinal) ? throw new InvalidDataException($"it {ZeroCause}") : text;
        }
        catch (DecoderFallbackException e)
        {
            var line = TextEncoding.UTF8.GetString(bytes).TakeWhile(character => character != '\uFFFD').Count('\n'.Equals) + 1;
            throw new InvalidDataException($"line {line} has bytes that are not UTF-8 text: save it in the encoding UTF-8", e);
        }
    }
}
