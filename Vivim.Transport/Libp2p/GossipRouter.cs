using System.Collections.Concurrent;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Peers;
using Vivim.Extensions;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Gossip;
using Vivim.Transport.Streams;

namespace Vivim.Transport.Libp2p;

/// <summary>What gossip has done since the node's start.</summary>
internal sealed record GossipTotals(long Accepted, long Ignored, long Rejected);

/// <summary>
/// The shell of a <see cref="GossipCore"/>. It speaks gossipsub from its first subscription on. Thread-safe.
/// </summary>
internal sealed class GossipRouter(
    MultiTransport transport, SigningKey key, ConnectionContext context, CancellationToken stopping)
    : IGossip
{
    public const string ProtocolId = "/meshsub/1.1.0";

    private const int MaxRpcBytes = 1 << 20;

    /// <summary>The payload, with room for a topic and the largest key and signature.</summary>
    private const int MaxMessageBytes = GossipMessage.MaxPayloadBytes + (4 << 10);

    private static readonly TimeSpan PublishTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ValidationTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();
    private readonly GossipCore core = new(Random.Shared.NextDouble);
    private readonly MessageSigner signer = new(key, context.Clock);
    private readonly TokenBuckets checksPerAddress = new(burst: 500, TimeSpan.FromMilliseconds(4), context.Clock);
    private readonly TokenBuckets checksOfStrangers = new(burst: 2_000, TimeSpan.FromMilliseconds(1), context.Clock);
    private readonly Dictionary<PeerId, GossipWriter> writers = [];
    private readonly ConcurrentDictionary<string, Func<GossipMessage, Task<GossipVerdict>>> handlers =
        new(StringComparer.Ordinal);
    private GossipTotals totals = new(0, 0, 0);
    private int isStarted;

    /// <summary>Receives the unverified peer records that a peer has named in a PRUNE. It must not block.</summary>
    public Action<Libp2pConnection, IReadOnlyList<ByteString>>? OnSuggestion { get; set; }

    public Loop Loop => Loop.Tick(GossipParameters.Heartbeat, "gossip", _ => Beat());

    public GossipTotals Totals => Apply(() => totals);

    /// <summary>The peers in the mesh of any topic.</summary>
    public int MeshPeers => Apply(() => handlers.Keys.SelectMany(core.ListMesh).Distinct().Count());

    public void Subscribe(GossipTopic topic, Func<GossipMessage, Task<GossipVerdict>> handle)
    {
        handlers[topic.Name] = handle;
        Apply(() => core.Join(topic));
        if (Interlocked.Exchange(ref isStarted, 1) == 1) return;
        transport.Handle(ProtocolId, maxPerConnection: 2, Receive);
    }

    public void Unsubscribe(string topic)
    {
        Apply(() => core.Leave(topic));
        handlers.TryRemove(topic, out _);
    }

    public bool IsSubscribed(string topic) => handlers.ContainsKey(topic);

    public int CountSubscribers(string topic) => Apply(() => core.CountSubscribers(topic));

    /// <inheritdoc cref="GossipCore.ListMesh"/>
    public List<PeerId> ListMesh(string topic) => Apply(() => core.ListMesh(topic));

    public async Task<int> Publish(string topic, ReadOnlyMemory<byte> payload, CancellationToken cancellation) =>
        (await Broadcast(topic, payload, cancellation)).Values.Count(result => result is SendResult.Delivered);

    /// <summary>Publishes a message, and says what has become of it at each subscriber.</summary>
    public async Task<Dictionary<PeerId, SendResult>> Broadcast(
        string topic, ReadOnlyMemory<byte> payload, CancellationToken cancellation)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(payload.Length, GossipMessage.MaxPayloadBytes, nameof(payload));
        var message = signer.Sign(topic, payload.Span);
        var frame = Encode(new V1.Rpc { Publish = { message } });
        var writes = Apply(() => core.Publish(message).ToDictionary(peer => peer, peer =>
        {
            var written = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            writers[peer].Enqueue(frame, written);
            return written.Task;
        }));
        var all = (Task)Task.WhenAll(writes.Values);
        await all.WaitAsync(PublishTimeout, context.Clock, cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
        return writes.ToDictionary(write => write.Key, write => GetResult(write.Value));
    }

    private static byte[] Encode(V1.Rpc rpc) => Varint.Prefixed(rpc.ToByteArray());

    private static SendResult GetResult(Task<bool> written) => written switch
    {
        { IsCompleted: false } => new SendResult.Queued(),
        { Result: true } => new SendResult.Delivered(),
        _ => new SendResult.Failed("the peer's queue is full, or its stream has ended"),
    };

    private void Beat()
    {
        if (Volatile.Read(ref isStarted) == 0) return;
        Apply(() =>
        {
            var connected = transport.ListPreferred();
            foreach (var peer in writers.Keys.Except(connected.Select(connection => connection.Peer)).ToList())
            {
                core.RemovePeer(peer);
                writers[peer].Complete();
                writers.Remove(peer);
            }

            foreach (var connection in connected.Where(one => one.Introduced.IsCompleted))
            {
                if (writers.ContainsKey(connection.Peer) || connection.Speaks(ProtocolId)) Track(connection);
            }

            core.Beat();
        });
    }

    /// <summary>Tells the core of a peer, and gives the peer a stream on this connection.</summary>
    private void Track(Libp2pConnection connection)
    {
        var peer = connection.Peer;
        core.SetPeer(peer, new PeerTraits(IsOutbound: connection.IsChosen, IsGreeted: connection.IsActive)
        {
            Origin = connection.IsRelayed || connection.Subnet.IsShared ? null : connection.Origin,
            IsProtected = context.Book.IsProtected(peer),
            Record = connection.SharedRecord,
        });
        var old = writers.GetValueOrDefault(peer);
        if (old is { HasEnded: false } && old.Connection == connection) return;
        old?.Complete();
        var writer = new GossipWriter(connection);
        writers[peer] = writer;
        writer.Enqueue(Encode(core.Introduce(peer)));
        _ = Task.Run(() => writer.Run(ProtocolId), CancellationToken.None);
    }

    private async Task Receive(PeerStream stream, CancellationToken cancellation)
    {
        var connection = (Libp2pConnection)stream.Connection;
        var peer = connection.Peer;
        await connection.Introduced.WaitAsync(cancellation);
        Apply(() =>
        {
            if (!writers.ContainsKey(peer)) Track(connection);
        });
        while (await stream.ReadLength(MaxRpcBytes, cancellation) is { } length)
        {
            var rpc = V1.Rpc.Parser.Read(await stream.ReadBody(length, cancellation));
            foreach (var message in Apply(() => core.Receive(peer, rpc)))
            {
                if (!Take(connection, message)) break;
            }
        }
    }

    /// <returns>
    /// False if the rest of the RPC gets no signature check: this message is forged, or its sender has no checks left.
    /// </returns>
    private bool Take(Libp2pConnection connection, V1.PubsubMessage message)
    {
        var from = connection.Peer;
        if (message.Data.Length > GossipMessage.MaxPayloadBytes || message.CalculateSize() > MaxMessageBytes) return true;
        var isTrusted = connection.IsChosen || context.Book.IsProtected(from);
        if (!isTrusted && !(checksPerAddress.TryTake(connection.Origin) && checksOfStrangers.TryTake("")))
        {
            Apply(() => core.ReleasePromises(from));
            return false;
        }

        if (MessageSigner.Verify(message) is not { } author)
        {
            Apply(() => core.NoteForgery(from));
            context.Book.Penalize(from, Penalty.Major, "sent gossip that its author has not signed");
            return false;
        }

        if (author != transport.Self && Apply(() => core.BeginValidation(from, message)))
        {
            _ = Task.Run(
                () => Validate(message, new GossipMessage(author, from, message.Data.Memory)), CancellationToken.None);
        }

        return true;
    }

    private async Task Validate(V1.PubsubMessage message, GossipMessage opened)
    {
        var verdict = GossipVerdict.Ignore;
        try
        {
            if (handlers.TryGetValue(message.Topic, out var handle))
            {
                verdict = await handle(opened).WaitAsync(ValidationTimeout, context.Clock, stopping);
            }
        }
        catch (Exception e)
        {
            context.Log.LogDebug(e, "a message of the topic {Topic} could not be validated", message.Topic);
        }

        Apply(() =>
        {
            core.EndValidation(message, opened.Author, verdict);
            totals = verdict switch
            {
                GossipVerdict.Accept => totals with { Accepted = totals.Accepted + 1 },
                GossipVerdict.Ignore => totals with { Ignored = totals.Ignored + 1 },
                _ => totals with { Rejected = totals.Rejected + 1 },
            };
        });
    }

    private void Apply(Action change) => Apply(() =>
    {
        change();
        return true;
    });

    /// <summary>RPCs are queued under the lock, so that each peer gets them in the core's order.</summary>
    private T Apply<T>(Func<T> change)
    {
        T result;
        List<GossipOutput> outputs;
        lock (gate)
        {
            result = change();
            outputs = core.TakeOutputs();
            foreach (var send in outputs.OfType<GossipOutput.Send>())
            {
                var frame = Encode(send.Rpc);
                foreach (var peer in send.To) writers[peer].Enqueue(frame);
            }
        }

        foreach (var (peer, reason) in outputs.OfType<GossipOutput.Blame>())
        {
            context.Book.Penalize(peer, Penalty.Major, reason);
        }
        foreach (var (from, records) in outputs.OfType<GossipOutput.Suggest>())
        {
            if (transport.FindConnection(from) is { } connection) OnSuggestion?.Invoke(connection, records);
        }

        return result;
    }
}
