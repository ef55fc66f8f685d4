using System.Collections.Concurrent;
using Vivim.Actors.Peers;
using Vivim.Actors.Stores;
using Vivim.Protocol.Peers;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;

namespace Vivim.Tests.Social.Messaging.Operators;

/// <summary>A seeker whose only neighbour is a liar, and a witness that has once met the sought operator.</summary>
public sealed class OperatorSearchTests : IDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly List<Node> nodes = [];

    public void Dispose()
    {
        nodes.ForEach(node => node.Store.Dispose());
        folder.Dispose();
    }

    [Fact]
    public async Task An_operator_is_found_near_its_key_and_a_false_proof_is_not_dialled()
    {
        Node seeker = Add(), liar = Add(), witness = Add(), sought = Add();
        var name = await sought.Home.GetName(default);
        await witness.Meet(sought);
        witness.Connected.Clear();
        witness.Links.Refresh(default);
        liar.Lies.Add(new HomePeer { PeerId = liar.Self.Value, Proof = await sought.Links.ProveSelf(default) });
        liar.Lies.Add(new HomePeer { PeerId = "not an id" });
        await seeker.Meet(liar);
        seeker.Near = witness;

        var search = new OperatorSearch(name, seeker.Links, seeker.Calls, seeker.Home, seeker, TimeProvider.System);

        Assert.Null(await search.Run(default));
        Assert.Equal([sought.Self], seeker.Dialled);
    }

    private Node Add()
    {
        nodes.Add(new Node(nodes, folder.PathOf($"{nodes.Count}.db")));
        return nodes[^1];
    }

    private sealed class Node : IPeerLink, IPeerDialer
    {
        private readonly PeerRouter router = new();
        private readonly List<Node> all;

        public Node(List<Node> all, string path)
        {
            this.all = all;
            router.ConnectOutsiders(this);
            Store = MessageData.Tables.OpenStore(path);
            Home = new HomeKey(Store, "test");
            Calls = new PeerCalls(router, TestMeter.Create(), new FakeTimeProvider());
            Links = new OperatorLinks(router, Calls, Home, TimeProvider.System);
            Calls.Listen(Answer, _ => { });
        }

        public TableStore Store { get; }

        public HomeKey Home { get; }

        public PeerCalls Calls { get; }

        public OperatorLinks Links { get; }

        public ConcurrentQueue<PeerId> Connected { get; } = [];

        public List<PeerId> Dialled { get; } = [];

        public List<HomePeer> Lies { get; } = [];

        public Node? Near { get; set; }

        public PeerId Self { get; } = PeerId.OfEncodedKey(Guid.NewGuid().ToByteArray());

        public IReadOnlyList<PeerId> Peers => [.. Connected];

        public string? Obstacle => null;

        public int MaxLinks => 1;

        public Task Meet(Node other)
        {
            Connected.Enqueue(other.Self);
            Links.Refresh(default);
            return Eventually.Async(async () => Links.IsLinked(await other.Home.GetName(default)));
        }

        public async Task<string?> Connect(PeerId peer, CancellationToken cancellation)
        {
            Dialled.Add(peer);
            await Meet(Find(peer));
            return null;
        }

        public Task ConnectNear(PeerId key, CancellationToken cancellation) => Meet(Near!);

        public void Send(PeerEnvelope envelope) => _ = Find(envelope.Peer).router.Receive(envelope with { Peer = Self });

        public bool IsProtected(PeerId peer) => false;

        public void Penalize(PeerId peer, Penalty penalty, string reason) => throw new NotSupportedException();

        public void Protect(PeerId peer) => throw new NotSupportedException();

        public void Advertise(PeerId key) => throw new NotSupportedException();

        public void Update(OperatorLinkState state) => throw new NotSupportedException();

        private Node Find(PeerId peer) => all.Single(node => node.Self == peer);

        private async Task<PeerAnswer?> Answer(PeerId from, PeerRequest request) => request.Locate is { } asked
            ? new PeerAnswer { Located = new HomePeers { Peers = { Lies, Links.Locate(asked.Home) } } }
            : new PeerAnswer { Home = await Links.ProveSelf(default) };
    }
}
