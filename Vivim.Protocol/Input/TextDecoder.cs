using System.Text;
using TextEncoding = System.Text.Encoding;

namespace Vivim.Protocol.Input;

/// <summary>
/// Decodes every text that a person has saved or piped: UTF-8, UTF-16 or UTF-32, with or without a byte order mark.
/// It never guesses a legacy encoding, and never hides a byte that it cannot decode.
/// </summary>
public static class TextDecoder
{
    /// <summary>Stands for bytes that are no text. It is a noncharacter, so no real text has it.</summary>
    public const char Invalid = '\uFFFF';

    /// <summary>The cause to report for a line with <see cref="Invalid"/>.</summary>
    public const string InvalidCause = "has bytes that are not UTF-8 text";

    /// <summary>Decodes a whole text.</summary>
    /// <exception cref="InvalidDataException">Some bytes are no text. The message names the line.</exception>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        var text = DecodeMarkingInvalid(bytes);
        var at = text.IndexOf(Invalid, StringComparison.Ordinal);
        if (at < 0) return text;
        var line = text.AsSpan(0, at).Count('\n') + 1;
        throw new InvalidDataException($"line {line} {InvalidCause}: save it in the encoding UTF-8");
    }

    /// <summary>
    /// Decodes a format in which comments may hold anything. The caller refuses <see cref="Invalid"/> elsewhere.
    /// </summary>
    public static string DecodeMarkingInvalid(ReadOnlySpan<byte> bytes)
    {
        var encoding = Detect(bytes, TextEncoding.UTF8);
        return encoding.GetString(bytes).TrimStart('\uFEFF').Replace('\0', Invalid);
    }

    /// <summary>As <see cref="DecodeMarkingInvalid"/>, for a text too large for memory. Does not own the stream.</summary>
    /// <param name="unmarked">The encoding of a text whose first bytes name none. The default is UTF-8.</param>
    public static TextReader Open(Stream stream, TextEncoding? unmarked = null) =>
        new MarkingReader(stream, unmarked ?? TextEncoding.UTF8);

    /// <summary>Without a mark, the zero bytes of two ASCII characters reveal UTF-16.</summary>
    private static TextEncoding Detect(ReadOnlySpan<byte> start, TextEncoding unmarked)
    {
        var detected = start switch
        {
            [0xFF, 0xFE, 0, 0, ..] => TextEncoding.UTF32,
            [0, 0, 0xFE, 0xFF, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: true),
            [0xFF, 0xFE, ..] or [> 0, 0, > 0, 0, ..] => TextEncoding.Unicode,
            [0xFE, 0xFF, ..] or [0, > 0, 0, > 0, ..] => TextEncoding.BigEndianUnicode,
            [0xEF, 0xBB, 0xBF, ..] => TextEncoding.UTF8,
            _ => unmarked,
        };
        var marking = (TextEncoding)detected.Clone();
        marking.DecoderFallback = new DecoderReplacementFallback(Invalid.ToString());
        return marking;
    }

    private sealed class MarkingReader(Stream stream, TextEncoding unmarked) : TextReader
    {
        private const int BufferBytes = 16 << 10;

        private readonly byte[] bytes = new byte[BufferBytes];

        /// <summary>Larger than the bytes, because the decoder may hold the start of a character.</summary>
        private readonly char[] characters = new char[2 * BufferBytes];

        private Decoder? decoder;
        private Memory<char> unread;
        private bool hasEnded;

        public override int Peek() => Fill() ? unread.Span[0] : -1;

        public override int Read()
        {
            var next = Peek();
            if (next >= 0) unread = unread[1..];
            return next;
        }

        public override int Read(char[] buffer, int index, int count) => Read(buffer.AsSpan(index, count));

        public override int Read(Span<char> buffer)
        {
            if (!Fill()) return 0;
            var count = Math.Min(buffer.Length, unread.Length);
            unread.Span[..count].CopyTo(buffer);
            unread = unread[count..];
            return count;
        }

        private bool Fill()
        {
            while (unread.IsEmpty && !hasEnded)
            {
                var read = bytes.AsSpan(0, stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false));
                var isFirst = decoder is null;
                hasEnded = read.Length < bytes.Length;
                decoder ??= Detect(read, unmarked).GetDecoder();
                unread = characters.AsMemory(0, decoder.GetChars(read, characters, flush: hasEnded));
                unread.Span.Replace('\0', Invalid);
                if (isFirst) unread = unread.TrimStart('\uFEFF');
            }

            return !unread.IsEmpty;
        }
    }
}
