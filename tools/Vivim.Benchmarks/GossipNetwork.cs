using Google.Protobuf;
using Vivim.Actors.Peers;
using Vivim.Protocol.Peers;
using Vivim.Transport.Gossip;
using Wire = Vivim.Transport.V1;

namespace Vivim.Benchmarks;

/// <summary>
/// Gossip cores in simulated time, which all subscribe to one topic. Each dials eight others at random. Links keep their
/// order, take 10 to 100 ms, and lose a share of all RPCs, control messages included. One seed gives one run.
/// </summary>
internal sealed class GossipNetwork
{
    private const string Topic = "simulated";
    private const int DialledPeers = 8;
    private const int SignatureBytes = 64;

    private readonly Random random;
    private readonly double loss;
    private readonly List<GossipCore> cores;
    private readonly List<PeerId> ids;
    private readonly Dictionary<PeerId, int> numbers;
    private readonly Dictionary<(int From, int To), int> delaysMs = [];
    private readonly PriorityQueue<Action, (long TimeMs, long Order)> events = new();
    private readonly List<Publication> publications = [];
    private long nowMs;
    private long scheduled;

    public GossipNetwork(int nodes, double loss, int seed)
    {
        this.loss = loss;
        random = new Random(seed);
        cores = [.. Enumerable.Range(0, nodes).Select(_ => new GossipCore(new Random(random.Next()).NextDouble))];
        ids =
        [
            .. Enumerable.Range(0, nodes)
                .Select(number => PeerId.OfEncodedKey([.. BitConverter.GetBytes(number), .. new byte[32]])),
        ];
        numbers = ids.Index().ToDictionary(one => one.Item, one => one.Index);
        foreach (var core in cores) core.Join(new GossipTopic(Topic));
        for (var node = 0; node < nodes; node++)
        {
            Dial(node);
            ScheduleBeat(node, random.Next(1_000));
        }
    }

    /// <summary>The bytes of all RPCs so far, lost ones included.</summary>
    public long BytesSent { get; private set; }

    /// <summary>The deliveries that have not happened: one for each message and each node but its author.</summary>
    public int Missing => publications.Sum(one => one.Deliveries.Count(count => count == 0));

    /// <summary>The deliveries of a message to a node that has had it before.</summary>
    public int Duplicates => publications.Sum(one => one.Deliveries.Sum(count => Math.Max(0, count - 1)));

    /// <summary>For each message, the time until its last delivery.</summary>
    public IEnumerable<long> SpreadMs => publications.Select(one => one.LastMs - one.BeginMs);

    /// <summary>Has a random node publish.</summary>
    public void Publish(int payloadBytes)
    {
        var author = random.Next(cores.Count);
        var message = new Wire.PubsubMessage
        {
            From = ByteString.CopyFrom(ids[author].ToBytes()),
            Seqno = ByteString.CopyFrom(BitConverter.GetBytes((long)publications.Count)),
            Topic = Topic,
            Data = ByteString.CopyFrom(new byte[payloadBytes]),
            Signature = ByteString.CopyFrom(new byte[SignatureBytes]),
        };
        publications.Add(new Publication(author, nowMs, new byte[cores.Count]));
        publications[^1].Deliveries[author] = 1;
        foreach (var peer in cores[author].Publish(message))
        {
            Send(author, numbers[peer], new Wire.Rpc { Publish = { message } });
        }
    }

    public void Run(TimeSpan time)
    {
        var endMs = nowMs + (long)time.TotalMilliseconds;
        while (events.TryPeek(out var next, out var when) && when.TimeMs <= endMs)
        {
            events.Dequeue();
            nowMs = when.TimeMs;
            next();
        }

        nowMs = endMs;
    }

    private void Dial(int node)
    {
        var others = Enumerable.Range(0, cores.Count)
            .Where(other => other != node && !delaysMs.ContainsKey((node, other))).ToArray();
        random.Shuffle(others);
        foreach (var other in others.Take(DialledPeers))
        {
            delaysMs[(node, other)] = random.Next(10, 101);
            delaysMs[(other, node)] = delaysMs[(node, other)];
            cores[node].SetPeer(ids[other], new PeerTraits(IsOutbound: true, IsGreeted: true));
            cores[other].SetPeer(ids[node], new PeerTraits(IsOutbound: false, IsGreeted: true));
            Send(node, other, cores[node].Introduce(ids[other]));
            Send(other, node, cores[other].Introduce(ids[node]));
        }
    }

    private void ScheduleBeat(int node, long delayMs) => Schedule(delayMs, () =>
    {
        cores[node].Beat();
        Flush(node);
        ScheduleBeat(node, (long)GossipParameters.Heartbeat.TotalMilliseconds);
    });

    /// <summary>Each receiver decodes its own copy, so that the nodes share no memory.</summary>
    private void Send(int from, int to, Wire.Rpc rpc)
    {
        var bytes = rpc.ToByteArray();
        BytesSent += bytes.Length;
        if (random.NextDouble() >= loss)
        {
            Schedule(delaysMs[(from, to)], () => Receive(from, to, Wire.Rpc.Parser.ParseFrom(bytes)));
        }
    }

    private void Receive(int from, int node, Wire.Rpc rpc)
    {
        var core = cores[node];
        foreach (var message in core.Receive(ids[from], rpc).Where(message => core.BeginValidation(ids[from], message)))
        {
            var publication = publications[(int)BitConverter.ToInt64(message.Seqno.Span)];
            publication.Deliveries[node]++;
            publication.LastMs = nowMs;
            core.EndValidation(message, ids[publication.Author], GossipVerdict.Accept);
        }

        Flush(node);
    }

    private void Flush(int node)
    {
        foreach (var send in cores[node].TakeOutputs().OfType<GossipOutput.Send>())
        {
            foreach (var peer in send.To) Send(node, numbers[peer], send.Rpc);
        }
    }

    private void Schedule(long delayMs, Action action)
    {
        scheduled++;
        events.Enqueue(action, (nowMs + delayMs, scheduled));
    }

    private sealed record Publication(int Author, long BeginMs, byte[] Deliveries)
    {
        public long LastMs { get; set; }
    }
}
