using System.Buffers.Binary;

namespace Vivim.Gateway.Limits;

/// <summary>The header of an HTTP/2 frame (RFC 9113 §4.1).</summary>
/// <param name="Increment">Of a WINDOW_UPDATE; 0 for any other frame.</param>
internal readonly record struct Frame(byte Type, byte Flags, int Stream, int Length, int Increment)
{
    public const byte Data = 0, Headers = 1, Reset = 3, WindowUpdate = 8;

    /// <summary>Whether the sender says no more on this stream.</summary>
    public bool EndsStream => Type == Reset || (Type is Data or Headers && (Flags & 1) != 0);
}

/// <summary>Finds the frames in one direction of an HTTP/2 connection, wherever its bytes are cut.</summary>
/// <param name="prefaceBytes">What comes before the first frame.</param>
internal sealed class FrameScanner(int prefaceBytes)
{
    private const int HeaderBytes = 9, IncrementBytes = 4;

    private readonly byte[] head = new byte[HeaderBytes + IncrementBytes];
    private int bytesToSkip = prefaceBytes;
    private int filled;

    private int Length => (int)(BinaryPrimitives.ReadUInt32BigEndian(head) >> 8);

    private int Wanted => filled >= HeaderBytes && head[3] == Frame.WindowUpdate && Length == IncrementBytes ? head.Length : HeaderBytes;

    /// <summary>Takes bytes up to the next frame's header; null where they end before that.</summary>
    public Frame? Next(ref ReadOnlySpan<byte> bytes)
    {
        var taken = Math.Min(bytesToSkip, bytes.Length);
        bytesToSkip -= taken;
        while (filled < Wanted && taken < bytes.Length) head[filled++] = bytes[taken++];
        bytes = bytes[taken..];
        if (filled < Wanted) return null;
        var frame = new Frame(head[3], head[4], Number(5), Length, filled > HeaderBytes ? Number(HeaderBytes) : 0);
        (bytesToSkip, filled) = (HeaderBytes + Length - filled, 0);
        return frame;
    }

    private int Number(int at) => BinaryPrimitives.ReadInt32BigEndian(head.AsSpan(at)) & int.MaxValue;
}
