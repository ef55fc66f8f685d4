using System.Buffers;
using System.Buffers.Binary;
using Vivim.Protocol.Encoding;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Noise;

/// <summary>
/// Encrypts a stream after the handshake. Each message has a big-endian length of two bytes (libp2p/specs, noise, "Wire Format").
/// It holds no buffer while it waits, so an idle connection is cheap. One read and one write may be under way at once.
/// </summary>
internal sealed class NoiseStream(Stream inner, CipherState sending, CipherState receiving) : AsyncStream
{
    /// <summary>The most plaintext in one message. With its length and tag it fits a pooled buffer of 64 KiB.</summary>
    public const int MaxPlaintextBytes = (64 << 10) - PrefixBytes - CipherState.TagBytes;

    private const int PrefixBytes = 2;
    private const int MaxEmptyInRow = 4;

    private readonly byte[] prefix = new byte[PrefixBytes];
    private byte[]? message;
    private Memory<byte> unread;

    /// <summary>An empty buffer waits until bytes have come, as with a socket.</summary>
    /// <exception cref="MalformedException">A message cannot be decrypted.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        for (var emptyInRow = 0; unread.IsEmpty;)
        {
            if (await inner.ReadAtLeastAsync(prefix, PrefixBytes, throwOnEndOfStream: false, cancellationToken) < PrefixBytes) return 0;
            var length = BinaryPrimitives.ReadUInt16BigEndian(prefix);
            message = ArrayPool<byte>.Shared.Rent(length);
            await inner.ReadExactlyAsync(message.AsMemory(0, length), cancellationToken);
            unread = message.AsMemory(0, receiving.Decrypt(message.AsSpan(0, length)));
            // Empty messages would keep this loop busy, unseen by the limits of the layer above.
            if (unread.IsEmpty && ++emptyInRow > MaxEmptyInRow) throw new MalformedException("too many empty Noise messages in a row");
            ReturnIfRead();
        }

        var count = Math.Min(buffer.Length, unread.Length);
        unread[..count].CopyTo(buffer);
        unread = unread[count..];
        ReturnIfRead();
        return count;
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty)
        {
            var count = Math.Min(buffer.Length, MaxPlaintextBytes);
            var frame = ArrayPool<byte>.Shared.Rent(PrefixBytes + count + CipherState.TagBytes);
            BinaryPrimitives.WriteUInt16BigEndian(frame, (ushort)(count + CipherState.TagBytes));
            sending.Encrypt(buffer.Span[..count], frame.AsSpan(PrefixBytes));
            await inner.WriteAsync(frame.AsMemory(0, PrefixBytes + count + CipherState.TagBytes), cancellationToken);
            ArrayPool<byte>.Shared.Return(frame);
            buffer = buffer[count..];
        }
    }

    /// <summary>No read or write may be under way.</summary>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            inner.Dispose();
            sending.Dispose();
            receiving.Dispose();
        }

        base.Dispose(disposing);
    }

    private void ReturnIfRead()
    {
        if (!unread.IsEmpty || message is null) return;
        ArrayPool<byte>.Shared.Return(message);
        (message, unread) = (null, default);
    }
}
