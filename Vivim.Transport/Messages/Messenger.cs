using System.Text;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Messages;

/// <summary>
/// Sends and receives <see cref="TransportMessage"/>s over any transport's streams. Each message has a stream of its own.
/// The sender repeats a message until it is acknowledged, and the receiver suppresses the repeats. Thread-safe.
/// </summary>
internal sealed class Messenger(ITransport transport, Subscribers<TransportMessage> received, TimeProvider clock)
{
    public const string ProtocolId = "/vivim/message/1";

    private const int MaxQueuedPerPeer = 64;
    private const int MaxQueued = 1_024;
    private const int RememberedIds = 256;
    private const int RememberedPeers = 1_024;
    private const int IdBytes = 16;
    private const int MaxFrameBytes = IdBytes + 2 + TransportMessage.MaxTopicBytes + TransportMessage.MaxPayloadBytes;

    private static readonly TimeSpan AckLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    private readonly Lock gate = new();
    private readonly Dictionary<PeerId, Queue<Outgoing>> outboxes = [];
    private readonly OrderedDictionary<PeerId, List<Guid>> seen = [];

    /// <summary>A lane's usual rate for each sender, so that none fills the queue that all share.</summary>
    private readonly TokenBuckets rates = new(burst: 1_024, TimeSpan.FromMilliseconds(5), clock);

    private sealed record Outgoing(TransportMessage Message, long QueuedAt, TaskCompletionSource<SendResult> Result);

    /// <param name="stopping">Ends the retries.</param>
    public Task<SendResult> Send(TransportMessage message, CancellationToken stopping)
    {
        if (message.Payload.Length > TransportMessage.MaxPayloadBytes
            || Encoding.UTF8.GetByteCount(message.Topic) > TransportMessage.MaxTopicBytes)
            return Failed($"a payload has at most {TransportMessage.MaxPayloadBytes} bytes, and a topic {TransportMessage.MaxTopicBytes}");
        lock (gate)
        {
            var outbox = outboxes.GetValueOrDefault(message.Peer) ?? [];
            if (outbox.Count >= MaxQueuedPerPeer || outboxes.Values.Sum(one => one.Count) >= MaxQueued)
                return Failed($"at most {MaxQueuedPerPeer} messages may wait for one peer, and {MaxQueued} in all");
            var outgoing = new Outgoing(message, clock.GetTimestamp(), new(TaskCreationOptions.RunContinuationsAsynchronously));
            outbox.Enqueue(outgoing);
            if (outboxes.TryAdd(message.Peer, outbox)) _ = Task.Run(() => Drain(message.Peer, outbox, stopping), CancellationToken.None);
            return outgoing.Result.Task;
        }

        static Task<SendResult> Failed(string reason) => Task.FromResult<SendResult>(new SendResult.Failed(reason));
    }

    /// <summary>Handles a stream of <see cref="ProtocolId"/>.</summary>
    public async Task Receive(PeerStream stream, CancellationToken cancellation)
    {
        // Without an acknowledgement, the sender repeats the message.
        if (!rates.TryTake(stream.Connection.Peer.Value)) throw new IOException("too many messages");
        using var deadline = new Deadline(AckLimit, clock, cancellation);
        var message = Decode(stream.Connection.Peer, await stream.ReadFrame(MaxFrameBytes, deadline.Token));
        while (!TryTake(message)) await received.WaitForRoom(deadline.Token);
        await stream.WriteFrame([], deadline.Token);
    }

    /// <summary>The id, the topic, and the payload to the frame's end.</summary>
    internal static byte[] Encode(TransportMessage message) =>
        new CanonicalWriter().Raw(message.Id.ToByteArray(bigEndian: true)).Text(message.Topic).Raw(message.Payload.Span).ToArray();

    /// <exception cref="MalformedException">The bytes are no message.</exception>
    internal static TransportMessage Decode(PeerId from, byte[] frame)
    {
        var reader = new CanonicalReader(frame);
        var (id, topic) = (new Guid(reader.Raw(IdBytes), bigEndian: true), reader.Text(TransportMessage.MaxTopicBytes));
        return reader.Remaining <= TransportMessage.MaxPayloadBytes
            ? new TransportMessage(from, topic, frame.AsMemory(reader.Position)) { Id = id }
            : throw new MalformedException($"a payload of {reader.Remaining} bytes, at most {TransportMessage.MaxPayloadBytes} allowed");
    }

    /// <summary>Queues and remembers a message in one step, so no repeat is acknowledged while the message can still be lost.</summary>
    /// <returns>False if the message is new and the queue is full.</returns>
    private bool TryTake(TransportMessage message)
    {
        lock (gate)
        {
            if (!seen.Remove(message.Peer, out var ids)) ids = [];
            if (seen.Count >= RememberedPeers) seen.RemoveAt(0);
            seen.Add(message.Peer, ids);
            if (ids.Contains(message.Id)) return true;
            if (!received.TryQueue(message)) return false;
            if (ids.Count >= RememberedIds) ids.RemoveAt(0);
            ids.Add(message.Id);
            return true;
        }
    }

    /// <summary>One message is under way at a time, so no repeat is overtaken until the receiver has forgotten it.</summary>
    private async Task Drain(PeerId peer, Queue<Outgoing> outbox, CancellationToken stopping)
    {
        while (First() is { } first)
        {
            var result = await Try(first.Message, stopping);
            var isRetried = result is SendResult.Queued && !stopping.IsCancellationRequested
                && clock.GetElapsedTime(first.QueuedAt) < Lifetime;
            lock (gate)
            {
                if (!isRetried) outbox.Dequeue().Result.TrySetResult(result);
                else outbox.ToList().ForEach(waiting => waiting.Result.TrySetResult(result));
            }

            if (isRetried) await Task.Delay(RetryPause, clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Outgoing? First()
        {
            lock (gate)
            {
                if (!outbox.TryPeek(out var first)) outboxes.Remove(peer);
                return first;
            }
        }
    }

    private async Task<SendResult> Try(TransportMessage message, CancellationToken stopping)
    {
        if (transport.StateOf(message.Peer) != ConnectionState.Connected) return new SendResult.Queued();
        try
        {
            using var deadline = new Deadline(AckLimit, clock, stopping);
            await using var stream = await transport.OpenStream(message.Peer, ProtocolId, deadline.Token);
            // A peer that refuses the protocol would read the message as further proposals, and reset the stream before its answer.
            if (stream.Connection.Description?.Protocols.Contains(ProtocolId) != true) await stream.Confirm(deadline.Token);
            await stream.WriteFrame(Encode(message), deadline.Token);
            await stream.ReadFrame(maxBytes: 0, deadline.Token);
            return new SendResult.Delivered();
        }
        catch (ProtocolRefusedException e)
        {
            return new SendResult.Failed(e.Message);
        }
        catch (Exception e) when (e is IOException or MalformedException or OperationCanceledException)
        {
            return new SendResult.Queued();
        }
    }
}
