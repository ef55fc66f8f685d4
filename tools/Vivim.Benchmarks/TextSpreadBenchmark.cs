using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Disks;
using Vivim.Actors.Peers;
using Vivim.Actors.Settings;
using Vivim.Actors.Telemetry;
using Vivim.Client;
using Vivim.Faults.Cluster;
using Vivim.Faults.Processes;
using Vivim.Protocol.Content;
using Vivim.Protocol.Peers;
using Vivim.Social.Content;
using Vivim.Social.Content.Sources;
using Vivim.Storage.Content;

namespace Vivim.Benchmarks;

/// <summary>What spreading texts costs among a number of operators.</summary>
/// <param name="Missing">Pairs of a post and a node that would have needed a second attempt.</param>
/// <param name="BytesPerNodeAndPost">All content messages sent. The document has 256 bytes.</param>
internal sealed record TextSpreadFigures(int Operators, int Posts, int Missing, long BytesPerNodeAndPost);

/// <summary>
/// The nodes' own client and server of texts, over simulated links of 10 to 100 ms. Each node dials eight others, and
/// learns of a post at a random moment within a second. A dictionary stands in for its feeds.
/// </summary>
internal static class TextSpreadBenchmark
{
    private const int Posts = 50;
    private const int Degree = 8;
    private const int DocumentBytes = 256;

    private static readonly ContentSettings Defaults = ContentSettings.From(new SettingsReader(
        Path.Combine(Path.GetDirectoryName(BuiltProgram.Gateway()[^1])!, "hocon", "vivim.conf"),
        operatorFile: null,
        new Dictionary<string, string>(),
        new Dictionary<string, string>()));

    public static async Task<List<TextSpreadFigures>> Run() => [await Measure(10), await Measure(30), await Measure(100)];

    private static async Task<TextSpreadFigures> Measure(int operators)
    {
        await using var folder = await WorkFolder.CreateAsync(null);
        var random = new Random(1);
        var nodes = Enumerable.Range(0, operators).Select(number => new Node(folder.PathOf($"{number}"))).ToList();
        foreach (var node in nodes)
        {
            var others = nodes.Where(other => other != node && !node.Peers.Contains(other.Self)).OrderBy(_ => random.Next());
            foreach (var other in others.Take(Degree).ToList()) node.Connect(other, random.Next(10, 101));
        }

        List<Task> fetches = [];
        for (var post = 0; post < Posts; post++)
        {
            var bytes = new byte[DocumentBytes];
            random.NextBytes(bytes);
            var cid = Cid.Of(CidCodec.Raw, bytes);
            var author = nodes[random.Next(operators)];
            author.Texts[cid] = bytes;
            fetches.AddRange(nodes.Except([author]).Select(node => node.Fetch(cid, random.Next(1_000))));
            await Task.Delay(200);
        }

        await Task.WhenAll(fetches);
        await Task.Delay(TimeSpan.FromSeconds(2));
        nodes.ForEach(node => node.Dispose());
        var missing = nodes.Sum(node => Posts - node.Texts.Count);
        return new TextSpreadFigures(operators, Posts, missing, nodes.Sum(node => node.BytesSent) / operators / Posts);
    }

    private sealed class Node : IPeerLink, IDisposable
    {
        private readonly Dictionary<PeerId, (Node Node, int DelayMs)> links = [];
        private readonly ContentDatabase database;
        private readonly ContentStores stores;
        private readonly ContentPeers peers;
        private readonly NodeContent content;
        private long bytesSent;

        public Node(string path)
        {
            var folder = new ContentFolder(path);
            folder.Create();
            database = new ContentDatabase(folder.Database);
            stores = new ContentStores(Defaults, folder, database, database, TimeProvider.System)
            {
                Reserve = new DiskReserve(folder.Files, minFreeBytes: 0),
            };
            peers = new ContentPeers(
                (to, message) => Send(new PeerEnvelope(to, ContentPeers.Lane.Channel, message.ToBytes())),
                () => [],
                () => this,
                new ActivityMeter("bench", "bench", NullLogger.Instance, TimeProvider.System),
                TimeProvider.System,
                NullLoggerFactory.Instance);
            content = new NodeContent("node", stores, peers);
            content.Texts.Find = (cid, _) => Task.FromResult(Texts.GetValueOrDefault(cid));
        }

        public ConcurrentDictionary<Cid, byte[]> Texts { get; } = new();

        public long BytesSent => bytesSent;

        public PeerId Self { get; } = PeerId.OfEncodedKey(Guid.NewGuid().ToByteArray());

        public IReadOnlyList<PeerId> Peers => [.. links.Keys];

        public void Connect(Node other, int delayMs)
        {
            links[other.Self] = (other, delayMs);
            other.links[Self] = (this, delayMs);
        }

        public async Task Fetch(Cid cid, int afterMs)
        {
            await Task.Delay(afterMs);
            content.Outsiders.Exchange.Expect(cid, Store);
            if (await content.Posts.Fetch(cid, author: null, Reach.Strangers, default) is { } found) Store(found);

            void Store(byte[] bytes)
            {
                if (Texts.TryAdd(cid, bytes)) content.Outsiders.Exchange.Spread(cid, bytes);
            }
        }

        public void Send(PeerEnvelope envelope) => _ = Transmit(envelope);

        public bool IsProtected(PeerId peer) => false;

        public void Penalize(PeerId peer, Penalty penalty, string reason) => throw new InvalidOperationException(reason);

        public void Protect(PeerId peer) => throw new NotSupportedException();

        public void Dispose()
        {
            stores.Dispose();
            content.Dispose();
            peers.Dispose();
            database.Dispose();
        }

        private async Task Transmit(PeerEnvelope envelope)
        {
            Interlocked.Add(ref bytesSent, envelope.Bytes.Length);
            var (other, delayMs) = links[envelope.Peer];
            await Task.Delay(delayMs);
            await other.peers.Receive(Self, ContentMessage.FromBytes(envelope.Bytes.Span));
        }
    }
}
