using Vivim.Transport.Yamux;

namespace Vivim.Tests.Transport.Yamux;

/// <summary>Writes and reads yamux frames by hand.</summary>
internal static class YamuxFrame
{
    public static byte[] Of(FrameType type, FrameFlags flags, uint stream, uint length)
    {
        var bytes = new byte[YamuxHeader.Size];
        new YamuxHeader(type, flags, stream, length).Write(bytes);
        return bytes;
    }

    public static byte[] Syn(uint stream) => Of(FrameType.WindowUpdate, FrameFlags.Syn, stream, 0);

    public static byte[] Data(uint stream, int length) =>
        [.. Of(FrameType.Data, FrameFlags.None, stream, (uint)length), .. new byte[length]];

    /// <summary>All that a core has to send.</summary>
    public static byte[] Output(YamuxCore core)
    {
        var (all, buffer) = (new List<byte>(), new byte[16 << 10]);
        while (core.HasOutput) all.AddRange(buffer.AsSpan(0, core.Poll(buffer)));
        return [.. all];
    }

    public static List<YamuxHeader> Headers(ReadOnlySpan<byte> frames)
    {
        var headers = new List<YamuxHeader>();
        while (!frames.IsEmpty)
        {
            headers.Add(YamuxHeader.Read(frames));
            frames = frames[(YamuxHeader.Size + (headers[^1].Type == FrameType.Data ? (int)headers[^1].Length : 0))..];
        }

        return headers;
    }
}
