using System.Text;

namespace Vivim.Cli.Load;

/// <summary>Shows the start of a text before it is parsed, and limits how much a parser may read for one record.</summary>
internal sealed class BoundedReader : TextReader
{
    /// <summary>About the most characters of a record. A parser also reads ahead by its buffer.</summary>
    public const int MaxRecordLength = 1 << 20;

    private const int SampleLength = 64 << 10;
    private const int MaxRecords = 2 * GraphFile.MaxEdges;

    private readonly TextReader inner;
    private ReadOnlyMemory<char> unread;
    private int recordLength;
    private int records;

    /// <param name="inner">Stays its owner's to close.</param>
    public BoundedReader(TextReader inner)
    {
        this.inner = inner;
        var start = new char[SampleLength];
        unread = start.AsMemory(0, Watch(() => inner.ReadBlock(start)));
        var whole = unread.Length < SampleLength ? unread.Length : unread.Span.LastIndexOfAny('\r', '\n') + 1;
        Sample = new string(start, 0, whole > 0 ? whole : unread.Length);
    }

    /// <summary>The first lines of the text. Reading still begins with them.</summary>
    public string Sample { get; }

    /// <summary>The line on which the next record begins, for messages.</summary>
    public int Line { get; private set; } = 1;

    /// <summary>A character that is read as a comma, while each comma is read as it.</summary>
    public char? SwappedWithComma { get; set; }

    /// <summary>Undoes the swap in a text that has been read.</summary>
    public string Restore(string read) => SwappedWithComma is null
        ? read
        : string.Create(read.Length, read, (copy, source) =>
        {
            source.CopyTo(copy);
            Swap(copy);
        });

    /// <summary>Gives the next record the whole limit.</summary>
    /// <exception cref="InvalidDataException">There are too many records.</exception>
    public void BeginRecord(int line)
    {
        Line = line;
        recordLength = 0;
        if (++records > MaxRecords) throw new InvalidDataException($"it has more than {MaxRecords} lines");
    }

    /// <exception cref="InvalidDataException">The record is too long or no text, or the compressed file is damaged.</exception>
    public override int Read(char[] buffer, int index, int count)
    {
        if (recordLength > MaxRecordLength)
        {
            throw new InvalidDataException(
                $"line {Line} has more than {MaxRecordLength} characters, or a quote that is never closed");
        }

        var read = Math.Min(count, unread.Length);
        unread.Span[..read].CopyTo(buffer.AsSpan(index));
        unread = unread[read..];
        if (read == 0) read = Watch(() => inner.Read(buffer, index, count));
        Swap(buffer.AsSpan(index, read));
        recordLength += read;
        return read;
    }

    private void Swap(Span<char> text)
    {
        if (SwappedWithComma is not { } other) return;
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] == other) text[i] = ',';
            else if (text[i] == ',') text[i] = other;
        }
    }

    private static int Watch(Func<int> read)
    {
        try
        {
            return read();
        }
        catch (DecoderFallbackException e)
        {
            throw new InvalidDataException(
                $"it has bytes that are no text in its encoding, such as 0x{Convert.ToHexString(e.BytesUnknown ?? [])}: "
                + "save it as UTF-8, or name its encoding, as in --encoding windows-1252",
                e);
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException("its gzip data is damaged or cut short: copy or download it again", e);
        }
    }
}
