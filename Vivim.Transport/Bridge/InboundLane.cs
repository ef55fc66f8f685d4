using Akka.Streams;
using Akka.Streams.Dsl;
using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Bridge;

/// <summary>
/// Hands one peer's messages of one channel to the router, through an Akka stream that limits their rate and concurrency.
/// While the listener is busy, the lane is not read, and the peer's window closes.
/// </summary>
internal sealed class InboundLane(PeerStream stream, PeerLane lane, BridgeContext context)
{
    /// <summary>A large message counts for several, so that a lane carries at most this many bytes a second.</summary>
    private const int BytesPerSecond = 64 << 20;

    private static readonly TimeSpan ProtectionPoll = TimeSpan.FromMilliseconds(250);

    private readonly PeerId peer = stream.Connection.Peer;

    private sealed record Arrival(byte[] Bytes)
    {
        /// <summary>Ends when the listener is done with the message.</summary>
        public TaskCompletionSource Handled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Reads until the stream ends.</summary>
    /// <exception cref="Protocol.Encoding.MalformedException">A message exceeds the lane's limit.</exception>
    public async Task Run(CancellationToken cancellation)
    {
        var (rate, second) = (lane.MessagesPerSecond, TimeSpan.FromSeconds(1));
        var (queue, done) = Source.Queue<Arrival>(bufferSize: 1, OverflowStrategy.Backpressure)
            .Throttle(rate, second, maximumBurst: rate, one => 1 + (one.Bytes.Length / (BytesPerSecond / rate)), ThrottleMode.Shaping)
            .SelectAsyncUnordered(lane.Concurrency, Deliver)
            .ToMaterialized(Sink.Ignore<bool>(), Keep.Both)
            .Run(context.Materializer);
        try
        {
            while (!done.IsCompleted && await stream.ReadLength(lane.MaxMessageBytes, cancellation) is { } length)
            {
                if (length > StrangerBudget.SmallBytes && await TakeTurn(cancellation)) await PassInTurn(length);
                else await Pass(length, BridgeContext.PieceBytes);
            }
        }
        finally
        {
            queue.Complete();
        }

        async Task<Arrival> Pass(int length, int pieceBytes)
        {
            var arrival = new Arrival(await ReadBody(length, pieceBytes, cancellation));
            // The offer outlives the connection, so its end must not free a stranger's turn while the message takes memory.
            await Task.WhenAny(queue.OfferAsync(arrival), done);
            return arrival;
        }

        async Task PassInTurn(int length)
        {
            try
            {
                // One piece, so that a stranger cannot keep its turn by trickling.
                await Task.WhenAny((await Pass(length, pieceBytes: length)).Handled.Task, done);
            }
            finally
            {
                context.Strangers.Turns.Release();
            }
        }
    }

    /// <summary>A validator's peer may prove itself on another lane while it waits here. Strangers must then not hold it up.</summary>
    /// <returns>False if the peer is protected, and needs no turn.</returns>
    private async Task<bool> TakeTurn(CancellationToken cancellation)
    {
        while (!context.Book.IsProtected(peer))
        {
            if (await context.Strangers.Turns.WaitAsync(ProtectionPoll, cancellation)) return true;
        }

        return false;
    }

    /// <summary>A message that has begun must go on arriving, because its memory is taken meanwhile.</summary>
    private async Task<byte[]> ReadBody(int length, int pieceBytes, CancellationToken cancellation)
    {
        var body = GC.AllocateUninitializedArray<byte>(length);
        for (var at = 0; at < length; at += pieceBytes)
        {
            using var deadline = new Deadline(context.StallLimit, context.Clock, cancellation);
            try
            {
                await stream.ReadExactlyAsync(body.AsMemory(at, Math.Min(length - at, pieceBytes)), deadline.Token);
            }
            catch (OperationCanceledException) when (deadline.HasPassed)
            {
                context.Book.Penalize(peer, Penalty.Major, $"stalled in the middle of a message on the lane {lane.Channel}");
                throw;
            }
        }

        return body;
    }

    /// <summary>Decoding a block takes a while, so it runs on the thread pool and not on the stream's actor.</summary>
    private Task<bool> Deliver(Arrival arrival) => Task.Run(async () =>
    {
        await context.Router.Receive(new PeerEnvelope(peer, lane.Channel, arrival.Bytes));
        return arrival.Handled.TrySetResult();
    });
}
