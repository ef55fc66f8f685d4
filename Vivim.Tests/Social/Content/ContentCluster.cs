using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Disks;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Social.Content;
using Vivim.Social.Content.Sessions;
using Vivim.Social.Content.Sources;
using Vivim.Storage.Content;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Social.Content;

/// <summary>The content of some nodes in this process, on real files, with one table of claims. Their messages travel as bytes.</summary>
internal sealed class ContentCluster : IDisposable
{
    public static readonly ContentCaller Ann = new("ann", "192.0.2.1"), Bob = new("bob", "192.0.2.2");

    private readonly TemporaryFolder folder = new();
    private ContentDatabase claims;
    private readonly ContentSettings settings;

    public ContentCluster(Func<ContentSettings, ContentSettings>? change = null, int nodes = 3)
    {
        var usual = ContentSettings.From(TestSettings.Of().Reader) with { Replicas = 2, Grace = TimeSpan.Zero };
        settings = change?.Invoke(usual) ?? usual;
        claims = new ContentDatabase(folder.PathOf("claims.db"));
        Nodes = [.. Enumerable.Range(1, nodes).Select(number => new Node(this, $"node{number}"))];
    }

    public FakeTimeProvider Clock { get; } = new(DateTimeOffset.UnixEpoch);

    /// <summary>The clock of timeouts and rates. It stands still, so no request times out on a busy machine.</summary>
    public FakeTimeProvider Timeouts { get; } = new();

    public List<Node> Nodes { get; }

    public long FreeBytes { get; set; } = 1L << 40;

    /// <summary>Changes the messages that a node sends. Null drops a message.</summary>
    public Func<string, ContentMessage, ContentMessage?> Tamper { get; set; } = (_, message) => message;

    public Node this[int number] => Nodes[number - 1];

    public static async Task Refused(ErrorReason reason, Func<Task> call) =>
        Assert.Equal(reason, SeenRefusal.ReasonOf(await Assert.ThrowsAsync<CallRefusedException>(call)));

    /// <summary>Ends a node without telling anybody, and starts it on the same files.</summary>
    public Node Restart(int number)
    {
        this[number].Dispose();
        return Nodes[number - 1] = new Node(this, $"node{number}");
    }

    /// <summary>Replaces the table of claims with an empty one, for the nodes that start from now on.</summary>
    public void LoseClaims()
    {
        claims.Dispose();
        claims = new ContentDatabase(folder.PathOf("other-claims.db"));
    }

    /// <summary>Runs every node's replication once.</summary>
    public async Task Replicate()
    {
        foreach (var node in Nodes) await node.Content.Replication.Run(CancellationToken.None);
    }

    /// <summary>The nodes that hold Ann's first file.</summary>
    public async Task<IReadOnlyList<string>> Holders() => (await this[1].Content.Pins.List(Ann, false, null, default)).Pins[0].Holders;

    public void Dispose()
    {
        Nodes.ForEach(node => node.Dispose());
        claims.Dispose();
        folder.Dispose();
    }

    internal sealed class Node : IDisposable
    {
        /// <summary>Whether the present call sees no other member.</summary>
        private static readonly AsyncLocal<bool> IsAlone = new();

        private readonly ContentDatabase database;
        private readonly ContentStores stores;
        private readonly ContentPeers peers;

        public Node(ContentCluster cluster, string name)
        {
            (Name, Folder) = (name, new ContentFolder(cluster.folder.PathOf(name)));
            Folder.Create();
            database = new ContentDatabase(Folder.Database);
            stores = new ContentStores(cluster.settings, Folder, database, cluster.claims, cluster.Clock)
            {
                Reserve = new DiskReserve(Folder.Files, minFreeBytes: 0, _ => cluster.FreeBytes),
            };
            peers = new ContentPeers(
                Transmit,
                () => cluster.Nodes.Where(node => node != this && !IsAlone.Value).Select(node => (node.Name, node.Id)),
                () => Link,
                TestMeter.Create(),
                cluster.Timeouts,
                NullLoggerFactory.Instance);
            Content = new NodeContent(name, stores, peers);

            void Transmit(PeerId to, ContentMessage message)
            {
                if (cluster.Tamper(name, message)?.ToBytes() is not { } bytes) return;
                if (to.IsMember) _ = cluster.Nodes.Single(node => node.Id == to).Receive(Id, ContentMessage.FromBytes(bytes));
                else Link.Send(new PeerEnvelope(to, ContentPeers.Lane.Channel, bytes));
            }
        }

        public string Name { get; }

        public ContentFolder Folder { get; }

        public NodeContent Content { get; }

        public ContentLink Link { get; } = new();

        public Uploads Uploads => Content.Uploads;

        private PeerId Id => new($"akka.tcp://{Name}");

        public Task Receive(PeerId from, ContentMessage message) => peers.Receive(from, message);

        /// <summary>Connects this node and a node of another cluster.</summary>
        public void Connect(Node other, bool isProtected = true)
        {
            Link.Add(other.Link.Self, isProtected, message => _ = other.Receive(Link.Self, message));
            other.Link.Add(Link.Self, isProtected, message => _ = Receive(other.Link.Self, message));
        }

        public string PathOf(SampleFile file) => Path.Combine(Folder.Files, $"{file.Cid}");

        public async Task<string> Begin(SampleFile file, ContentCaller? caller = null) =>
            (await Uploads.Create(caller ?? Ann, new NewUpload((ulong)file.Bytes.Length), default)).Id;

        public async Task Send(string id, SampleFile file, IEnumerable<int> parts, ContentCaller? caller = null)
        {
            var writer = await Uploads.Open(caller ?? Ann, id, default);
            await Task.WhenAll(parts.Select(part =>
                writer.Put((ulong)Part.Offset(part), file.PartAt(part), Part.Checksum(file.PartAt(part).Span), default)));
        }

        /// <summary>Uploads a file while the other members are away, so that only this node holds it.</summary>
        public async Task Put(SampleFile file, ContentCaller? caller = null)
        {
            IsAlone.Value = true;
            await Upload(file, caller);
        }

        public async Task Upload(SampleFile file, ContentCaller? caller = null)
        {
            var id = await Begin(file, caller);
            await Send(id, file, Enumerable.Range(0, file.Parts), caller);
            Assert.Equal(file.Cid, (await Uploads.Complete(caller ?? Ann, id, default)).Cid);
        }

        /// <summary>Downloads a file, and checks its bytes.</summary>
        public async Task<IReadOnlyList<RefusedSender>> Get(SampleFile file)
        {
            var (id, reader) = await Content.Downloads.Create(Ann, file.Cid, default);
            using var bytes = new MemoryStream();
            await foreach (var piece in reader.ReadRange(0, reader.Tree.Size, default)) bytes.Write(piece.Span);
            await Content.Downloads.End(Ann, id, default);
            Assert.True(file.Bytes.AsSpan().SequenceEqual(bytes.ToArray()));
            return reader.Refused;
        }

        public Task<string> Sweep() => Content.Sweep.Run(default);

        public void Dispose()
        {
            stores.Dispose();
            Content.Dispose();
            peers.Dispose();
            database.Dispose();
        }
    }
}
