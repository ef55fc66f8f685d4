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
    /// <summary>The most plaintext in one write to the socket. Two messages at once save system calls and wake-ups.</summary>
    public const int BatchBytes = 2 * MaxPlaintextBytes;

    /// <summary>The most plaintext in one message. With its length and tag it fits a pooled buffer of 64 KiB.</summary>
    private const int MaxPlaintextBytes = (64 << 10) - OverheadBytes;

    private const int PrefixBytes = 2;
    private const int OverheadBytes = PrefixBytes + CipherState.TagBytes;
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
            var count = Math.Min(buffer.Length, BatchBytes);
            var messages = ArrayPool<byte>.Shared.Rent(count + (2 * OverheadBytes));
            await inner.WriteAsync(messages.AsMemory(0, Encrypt(buffer.Span[..count], messages)), cancellationToken);
            ArrayPool<byte>.Shared.Return(messages);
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

    /// <returns>The length of the messages.</returns>
    private int Encrypt(ReadOnlySpan<byte> plaintext, Span<byte> into)
    {
        var length = 0;
        for (int count; (count = Math.Min(plaintext.Length, MaxPlaintextBytes)) > 0; plaintext = plaintext[count..])
        {
            BinaryPrimitives.WriteUInt16BigEndian(into[length..], (ushort)(count + CipherState.TagBytes));
            sending.Encrypt(plaintext[..count], into[(length + PrefixBytes)..]);
            length += count + OverheadBytes;
        }

        return length;
    }

    private void ReturnIfRead()
    {
        if (!unread.IsEmpty || message is null) return;
        ArrayPool<byte>.Shared.Return(message);
        (message, unread) = (null, default);
    }
}
