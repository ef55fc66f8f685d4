namespace Vivim.Protocol.Media;

/// <summary>
/// A read-only view that joins ranges of another stream and given bytes. A large video thus needs no copy.
/// </summary>
internal sealed class SplicedStream : Stream
{
    private readonly Stream source;
    private readonly Piece[] pieces;
    private readonly long[] starts;

    /// <param name="source">Stays its owner's to close.</param>
    public SplicedStream(Stream source, IEnumerable<Piece> pieces)
    {
        this.source = source;
        this.pieces = [.. pieces.Where(piece => piece.Length > 0)];
        starts = new long[this.pieces.Length];
        for (var i = 0; i < starts.Length; i++)
        {
            starts[i] = Length;
            Length += this.pieces[i].Length;
        }
    }

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length { get; }

    public override long Position { get; set; }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int Read(Span<byte> buffer)
    {
        if (Position >= Length) return 0;
        var found = Array.BinarySearch(starts, Position);
        var index = found >= 0 ? found : ~found - 1;
        var skipped = Position - starts[index];
        var target = buffer[..(int)Math.Min(buffer.Length, pieces[index].Length - skipped)];
        var count = Read(pieces[index], skipped, target);
        Position += count;
        return count;
    }

    public override long Seek(long offset, SeekOrigin origin) => Position = offset + origin switch
    {
        SeekOrigin.Current => Position,
        SeekOrigin.End => Length,
        _ => 0,
    };

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    private int Read(Piece piece, long skipped, Span<byte> target)
    {
        if (piece.Bytes is null)
        {
            source.Position = piece.SourceOffset + skipped;
            return source.Read(target);
        }

        var given = piece.Bytes.AsSpan((int)Math.Min(skipped, piece.Bytes.Length));
        target.Clear();
        given[..Math.Min(given.Length, target.Length)].CopyTo(target);
        return target.Length;
    }

    /// <param name="Bytes">Null for a range of the source. Zeros follow them up to the length.</param>
    public sealed record Piece(long Length, long SourceOffset = 0, byte[]? Bytes = null);
}
