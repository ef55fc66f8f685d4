using Vivim.Transport.Streams;

namespace Vivim.Transport.Yamux;

/// <summary>One stream of a <see cref="YamuxSession"/>. One read and one write may be under way at once.</summary>
internal sealed class YamuxStream(YamuxSession session, StreamState state) : AsyncStream
{
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var (count, change) = session.Read(state, buffer.Span);
            if (change is null) return count;
            await change.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Returns when the bytes are in the stream's small send buffer.</summary>
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        while (session.Write(state, buffer.Span) is (var count, { } change))
        {
            buffer = buffer[count..];
            await change.WaitAsync(cancellationToken);
        }
    }

    /// <inheritdoc cref="YamuxCore.CloseWrite"/>
    public void CloseWrite() => session.Apply(core => core.CloseWrite(state));

    /// <inheritdoc cref="YamuxCore.Reset"/>
    public void Reset() => session.Apply(core => core.Reset(state, "the stream was reset"));

    protected override void Dispose(bool disposing)
    {
        if (disposing) session.Apply(core => core.Release(state));
        base.Dispose(disposing);
    }
}
