using System.Buffers;
using System.Buffers.Binary;

namespace Vivim.Gateway.Limits;

/// <summary>
/// Counts the streams that the server keeps for one HTTP/2 connection, by the headers of incoming frames (RFC 9113 §4.1). The server makes
/// a stream of about 25 KB before any limit of calls is asked. It keeps it for 5 s after the call, to drain or to reuse it.
/// A deterministic core.
/// </summary>
internal sealed class StreamBook
{
    /// <summary>How long a stream counts that no call uses.</summary>
    public static readonly TimeSpan Linger = TimeSpan.FromSeconds(8);

    private const int PrefaceBytes = 24, FrameHeaderBytes = 9;
    private const byte Data = 0, Headers = 1, Reset = 3, EndStream = 1;

    private readonly Dictionary<int, OpenStream> streams = [];
    private readonly byte[] header = new byte[FrameHeaderBytes];
    private int headerBytes;
    private long bytesToSkip = PrefaceBytes;
    private int lastId;
    private int peak;
    private int formerPeak;
    private TimeSpan peakSince;

    /// <summary>The most streams that were there at once in the last <see cref="Linger"/> at least.</summary>
    public int Kept => Math.Max(peak, formerPeak);

    /// <summary>Whether the socket takes no more. The server then keeps every stream, because it cannot write the stream's end.</summary>
    public bool IsClogged { get; set; }

    /// <summary>Takes the next bytes that the caller has sent.</summary>
    public void Read(ReadOnlySequence<byte> bytes, TimeSpan now)
    {
        var reader = new SequenceReader<byte>(bytes);
        while (true)
        {
            var skipped = Math.Min(bytesToSkip, reader.Remaining);
            reader.Advance(skipped);
            bytesToSkip -= skipped;
            while (headerBytes < FrameHeaderBytes && reader.TryRead(out header[headerBytes])) headerBytes++;
            if (headerBytes < FrameHeaderBytes) return;
            (headerBytes, bytesToSkip) = (0, BinaryPrimitives.ReadUInt32BigEndian(header) >> 8);
            OnFrame(type: header[3], flags: header[4], BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(5)) & int.MaxValue, now);
        }
    }

    /// <summary>A stream's call begins; it may still be refused.</summary>
    public void BeginCall(int id) => Note(id, streams.GetValueOrDefault(id) with { UnusedSince = null });

    /// <summary>A stream's call is over.</summary>
    public void EndCall(int id, TimeSpan now) => Note(id, streams.GetValueOrDefault(id) with { IsServed = true, UnusedSince = now });

    /// <summary>Forgets what the server has dropped by now.</summary>
    public void Sweep(TimeSpan now)
    {
        if (IsClogged) return;
        var dropped = streams.Where(stream => stream.Value.IsOver || now - stream.Value.UnusedSince >= Linger).ToList();
        foreach (var (id, _) in dropped) streams.Remove(id);
        if (now - peakSince >= Linger) (formerPeak, peak, peakSince) = (peak, streams.Count, now);
    }

    private void OnFrame(byte type, byte flags, int id, TimeSpan now)
    {
        if (type == Headers && id > lastId)
        {
            lastId = id;
            Note(id, new OpenStream(now, IsServed: false, HasEnded: false));
        }

        var ends = type == Reset || (type is Data or Headers && (flags & EndStream) != 0);
        if (ends && streams.TryGetValue(id, out var stream)) Note(id, stream with { HasEnded = true });
    }

    private void Note(int id, OpenStream stream)
    {
        if (stream.IsOver && !IsClogged) streams.Remove(id);
        else streams[id] = stream;
        peak = Math.Max(peak, streams.Count);
    }

    /// <param name="UnusedSince">Null during its call.</param>
    /// <param name="HasEnded">The caller has ended its request, or reset the stream.</param>
    private readonly record struct OpenStream(TimeSpan? UnusedSince, bool IsServed, bool HasEnded)
    {
        public bool IsOver => IsServed && HasEnded;
    }
}
