using System.Buffers;
using Vivim.Protocol;

namespace Vivim.Gateway.Limits;

/// <summary>
/// Counts the streams that the server keeps for one HTTP/2 connection, by the headers of its frames. The server makes
/// a stream of about 25 KB before any limit of calls is asked. It keeps it for 5 s after the call, to drain or to reuse it.
/// A deterministic core.
/// </summary>
[Deterministic]
internal sealed class StreamBook
{
    /// <summary>How long a stream counts that no call uses.</summary>
    public static readonly TimeSpan Linger = TimeSpan.FromSeconds(8);

    private const int PrefaceBytes = 24;

    private readonly Dictionary<int, OpenStream> streams = [];
    private readonly FrameScanner input = new(PrefaceBytes), output = new(0);

    // What the server may still send on the whole connection (RFC 9113 §6.9.2).
    private long windowBytes = 65_535;

    // Streams that are over, and that wait in the server for the socket or the window.
    private int unwritten;
    private int lastId;
    private int peak;
    private int formerPeak;
    private TimeSpan peakSince;

    /// <summary>The most streams that were there at once in the last <see cref="Linger"/> at least.</summary>
    public int Kept => Math.Max(peak, formerPeak);

    /// <summary>Whether the socket takes no more. The server then keeps every stream, because it cannot write the stream's end.</summary>
    public bool IsClogged { get; set; }

    private bool CanWrite => !IsClogged && windowBytes > 0;

    /// <summary>Takes the next bytes that the caller has sent.</summary>
    /// <returns>How many frames begin in them.</returns>
    public int Read(ReadOnlySequence<byte> bytes, TimeSpan now)
    {
        var frames = 0;
        foreach (var segment in bytes)
        {
            for (var rest = segment.Span; input.Next(ref rest) is { } frame; frames++) OnFrame(frame, now);
        }

        return frames;
    }

    /// <summary>Takes the next bytes that the server has written.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        while (output.Next(ref bytes) is { } frame)
        {
            if (frame.Type == Frame.Data) windowBytes -= frame.Length;
            if (frame.EndsStream && streams.TryGetValue(frame.Stream, out var open)) Note(frame.Stream, open with { IsAnswered = true });
        }
    }

    /// <summary>A stream's call begins; it may still be refused.</summary>
    public void BeginCall(int id) => Note(id, streams.GetValueOrDefault(id) with { UnusedSince = null });

    /// <summary>A stream's call is over.</summary>
    public void EndCall(int id, TimeSpan now) => Note(id, streams.GetValueOrDefault(id) with { IsServed = true, UnusedSince = now });

    /// <summary>Forgets what the server has dropped by now.</summary>
    public void Sweep(TimeSpan now)
    {
        if (!CanWrite) return;
        unwritten = 0;
        var dropped = streams.Where(stream => !stream.Value.WaitsForWindow && now - stream.Value.UnusedSince >= Linger).ToList();
        foreach (var (id, _) in dropped) streams.Remove(id);
        if (now - peakSince >= Linger) (formerPeak, peak, peakSince) = (peak, streams.Count, now);
    }

    private void OnFrame(Frame frame, TimeSpan now)
    {
        if (frame is { Type: Frame.WindowUpdate, Stream: 0 })
        {
            windowBytes += frame.Increment;
            // With any increment the server goes through all streams that wait for the window.
            if (CanWrite) unwritten = 0;
        }

        if (frame.Type == Frame.Headers && frame.Stream > lastId)
        {
            lastId = frame.Stream;
            Note(lastId, new OpenStream(now, IsServed: false, HasEnded: false, IsAnswered: false));
        }

        if (frame.EndsStream && streams.TryGetValue(frame.Stream, out var stream))
            Note(frame.Stream, stream with { HasEnded = true, IsAnswered = stream.IsAnswered || frame.Type == Frame.Reset });
    }

    private void Note(int id, OpenStream stream)
    {
        if (!stream.IsOver) streams[id] = stream;
        else if (streams.Remove(id) && !CanWrite) unwritten++;
        peak = Math.Max(peak, streams.Count + unwritten);
    }

    /// <param name="UnusedSince">Null during its call.</param>
    /// <param name="HasEnded">The caller has ended its request, or reset the stream.</param>
    /// <param name="IsAnswered">The server has written the stream's end, or the caller has reset the stream.</param>
    private readonly record struct OpenStream(TimeSpan? UnusedSince, bool IsServed, bool HasEnded, bool IsAnswered)
    {
        public bool IsOver => IsServed && HasEnded && IsAnswered;

        public bool WaitsForWindow => IsServed && !IsAnswered;
    }
}
