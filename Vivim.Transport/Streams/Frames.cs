using Vivim.Protocol.Encoding;

namespace Vivim.Transport.Streams;

/// <summary>Messages on a stream, each with its length as a varint before it. The reader never reads past a message's end.</summary>
public static class Frames
{
    /// <summary>Writes one message.</summary>
    public static ValueTask WriteFrame(this Stream stream, ReadOnlySpan<byte> message, CancellationToken cancellation) =>
        stream.WriteAsync(Varint.Prefixed(message), cancellation);

    /// <summary>Reads one message.</summary>
    /// <exception cref="MalformedException">The message is longer than <paramref name="maxBytes"/>.</exception>
    /// <exception cref="IOException">The stream has ended or failed.</exception>
    public static async Task<byte[]> ReadFrame(this Stream stream, int maxBytes, CancellationToken cancellation) =>
        await stream.ReadBody(
            await stream.ReadLength(maxBytes, cancellation) ?? throw new EndOfStreamException("the peer has closed the stream"),
            cancellation);

    /// <summary>Reads the length of the next message, or returns null if the stream ends before it.</summary>
    /// <inheritdoc cref="ReadFrame" path="/exception"/>
    public static async Task<int?> ReadLength(this Stream stream, int maxBytes, CancellationToken cancellation)
    {
        var prefix = new byte[Varint.MaxBytes];
        if (await stream.ReadAsync(prefix.AsMemory(0, 1), cancellation) == 0) return null;
        for (var i = 1; i < prefix.Length && prefix[i - 1] >= 0x80; i++) await stream.ReadExactlyAsync(prefix.AsMemory(i, 1), cancellation);
        var reader = new CanonicalReader(prefix);
        var length = Varint.Read(ref reader);
        return length <= maxBytes ? length : throw new MalformedException($"a message of {length} bytes, at most {maxBytes} allowed");
    }

    /// <summary>Reads the message whose length <see cref="ReadLength"/> has returned.</summary>
    public static async Task<byte[]> ReadBody(this Stream stream, int length, CancellationToken cancellation)
    {
        var body = GC.AllocateUninitializedArray<byte>(length);
        await stream.ReadExactlyAsync(body, cancellation);
        return body;
    }
}
