using System.Threading.Channels;
using Vivim.Transport.Connections;

namespace Vivim.Transport.Gossip;

/// <summary>Writes RPCs to one connection's gossip stream. A full queue drops new ones. Thread-safe.</summary>
internal sealed class GossipWriter(IConnection connection)
{
    private const int MaxQueuedBytes = 2 << 20;

    /// <summary>What a frame counts for beside its bytes.</summary>
    private const int OverheadBytes = 128;

    private readonly Channel<(byte[] Frame, TaskCompletionSource<bool>? Written)> queue =
        Channel.CreateUnbounded<(byte[], TaskCompletionSource<bool>?)>(new UnboundedChannelOptions { SingleReader = true });

    private long queuedBytes;
    private volatile bool hasEnded;

    public IConnection Connection => connection;

    /// <summary>Whether the stream has failed or been closed, so that the peer needs a new writer.</summary>
    public bool HasEnded => hasEnded;

    /// <param name="frame">An RPC behind its length.</param>
    /// <param name="written">Learns whether the stream has taken the frame.</param>
    public void Enqueue(byte[] frame, TaskCompletionSource<bool>? written = null)
    {
        if (Interlocked.Read(ref queuedBytes) < MaxQueuedBytes && queue.Writer.TryWrite((frame, written)))
        {
            Interlocked.Add(ref queuedBytes, frame.Length + OverheadBytes);
            return;
        }

        written?.TrySetResult(false);
    }

    /// <summary>Closes the stream once the queue is written.</summary>
    public void Complete() => queue.Writer.TryComplete();

    /// <summary>Writes until <see cref="Complete"/>, or until the stream fails. It never throws.</summary>
    public async Task Run(string protocol)
    {
        try
        {
            await using var stream = await connection.OpenStream(protocol, CancellationToken.None);
            await stream.Confirm(CancellationToken.None);
            while (await queue.Reader.WaitToReadAsync() && queue.Reader.TryPeek(out var next))
            {
                await stream.WriteAsync(next.Frame);
                queue.Reader.TryRead(out _);
                Interlocked.Add(ref queuedBytes, -(next.Frame.Length + OverheadBytes));
                next.Written?.TrySetResult(true);
            }
        }
        catch (IOException)
        {
            // The next heartbeat opens a new stream, if the peer is still there.
        }

        hasEnded = true;
        Complete();
        while (queue.Reader.TryRead(out var lost)) lost.Written?.TrySetResult(false);
    }
}
