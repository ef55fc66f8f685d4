using Vivim.Transport.Connections;

namespace Vivim.Tests.Transport;

/// <summary>A peer's stream that holds given bytes and then ends. No call waits.</summary>
/// <param name="bytesPerRead">The most bytes that one read returns.</param>
internal sealed class ScriptedStream(byte[] script, IConnection? connection = null, int bytesPerRead = int.MaxValue) : PeerStream
{
    private int position;

    public override IConnection Connection => connection ?? throw new InvalidOperationException("the stream has no connection");

    public List<byte> Written { get; } = [];

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = Math.Min(Math.Min(buffer.Length, bytesPerRead), script.Length - position);
        script.AsSpan(position, count).CopyTo(buffer.Span);
        position += count;
        return ValueTask.FromResult(count);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Written.AddRange(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override ValueTask Confirm(CancellationToken cancellation) => ValueTask.CompletedTask;

    public override void CloseWrite()
    {
    }

    public override void Reset()
    {
    }
}
