using System.Threading.Channels;
using Vivim.Actors.Peers;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Bridge;

/// <summary>Sends one channel's messages to one peer, on a stream of their own. A full queue drops new messages. Thread-safe.</summary>
internal sealed class OutboundLane(IConnection connection, string channel, BridgeContext context)
{
    /// <summary>A queue below this size takes one more message of any size.</summary>
    private const int MaxQueuedBytes = 8 << 20;

    /// <summary>What a stranger's queue may hold without a share of the strangers' budget.</summary>
    private const int OwnBytes = 2 * StrangerBudget.SmallBytes;

    /// <summary>What a message counts for beside its bytes.</summary>
    private const int OverheadBytes = 128;

    /// <summary>A protected peer gets this many stall limits, because closing its connection would also cut off its votes.</summary>
    private const int ProtectedPatience = 4;

    private static readonly TimeSpan ReopenPause = TimeSpan.FromSeconds(1);

    private readonly Channel<(PeerEnvelope Envelope, bool IsBudgeted)> queue =
        Channel.CreateUnbounded<(PeerEnvelope, bool)>(new UnboundedChannelOptions { SingleReader = true });

    private readonly int? maxMessageBytes = context.Router.Lanes.FirstOrDefault(lane => lane.Channel == channel)?.MaxMessageBytes;
    private long queuedBytes;

    private TimeSpan StallLimit => context.StallLimit * (context.Book.IsProtected(connection.Peer) ? ProtectedPatience : 1);

    public void Send(PeerEnvelope envelope)
    {
        // Every recipient would penalize this node for such a message, and ban it for the fourth.
        if (envelope.Bytes.Length > maxMessageBytes)
        {
            context.Router.Drop(envelope, "too-large");
            return;
        }

        var (before, size) = (Interlocked.Read(ref queuedBytes), envelope.Bytes.Length + OverheadBytes);
        var isBudgeted = before + size > OwnBytes && !context.Book.IsProtected(connection.Peer);
        if (before >= MaxQueuedBytes || (isBudgeted && !context.Strangers.HasRoom))
        {
            context.Router.Drop(envelope, "lane-full");
            return;
        }

        Count((envelope, isBudgeted), +1);
        if (!queue.Writer.TryWrite((envelope, isBudgeted))) Count((envelope, isBudgeted), -1);
    }

    /// <summary>Sends until the connection has ended.</summary>
    public async Task Run()
    {
        var pumping = Pump();
        await connection.Closed;
        queue.Writer.Complete();
        await pumping;
    }

    private void Count((PeerEnvelope Envelope, bool IsBudgeted) item, int sign)
    {
        var bytes = sign * (item.Envelope.Bytes.Length + OverheadBytes);
        Interlocked.Add(ref queuedBytes, bytes);
        if (item.IsBudgeted) context.Strangers.Count(bytes);
    }

    private async Task Pump()
    {
        while (await queue.Reader.WaitToReadAsync())
        {
            await SendOnNewStream();
            Task pause = connection.Closed.WaitAsync(ReopenPause, context.Clock);
            await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            // These have waited for a lane that the peer refuses or has broken.
            for (; queue.Reader.TryRead(out var item); Count(item, -1)) context.Router.Drop(item.Envelope, "lane-broken");
        }
    }

    private async Task SendOnNewStream()
    {
        try
        {
            await using var stream = await connection.OpenStream(BridgeContext.ProtocolOf(channel), CancellationToken.None);
            await InTime(stream.Confirm);
            await foreach (var item in queue.Reader.ReadAllAsync())
            {
                try
                {
                    await Write(stream, item.Envelope.Bytes);
                }
                finally
                {
                    Count(item, -1);
                }
            }
        }
        catch (OperationCanceledException)
        {
            var reason = $"has not read the lane {channel} for {StallLimit.TotalSeconds:0} s";
            context.Book.Penalize(connection.Peer, Penalty.Major, reason);
            await connection.Close($"the peer {reason}");
        }
        catch (IOException)
        {
            // Delivery is at most once. The next message tries a new stream.
        }
    }

    private async Task Write(PeerStream stream, ReadOnlyMemory<byte> message)
    {
        if (message.Length <= StrangerBudget.SmallBytes)
        {
            await InTime(token => stream.WriteFrame(message.Span, token));
            return;
        }

        await InTime(token => stream.WriteAsync(Varint.Of(message.Length), token));
        for (var rest = message; !rest.IsEmpty; rest = rest[Math.Min(rest.Length, BridgeContext.PieceBytes)..])
            await InTime(token => stream.WriteAsync(rest[..Math.Min(rest.Length, BridgeContext.PieceBytes)], token));
    }

    private async Task InTime(Func<CancellationToken, ValueTask> step)
    {
        using var deadline = new Deadline(StallLimit, context.Clock);
        await step(deadline.Token);
    }
}
