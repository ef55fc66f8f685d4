using System.Collections.Concurrent;
using System.Text;
using Vivim.Actors.Peers;

namespace Vivim.Tests.Transport.Gossip;

/// <summary>Subscribes a peer to one topic, and keeps each message as its author and its text. It ignores "stale".</summary>
internal sealed class Subscriber
{
    public const string Topic = "news";

    private readonly ConcurrentQueue<string> heard = new();

    public Subscriber(OverlayPeer peer)
    {
        Peer = peer;
        peer.Transport.Gossip.Subscribe(new GossipTopic(Topic), message =>
        {
            var text = Encoding.UTF8.GetString(message.Payload.Span);
            heard.Enqueue($"{message.Author} {text}");
            return Task.FromResult(text == "stale" ? GossipVerdict.Ignore : GossipVerdict.Accept);
        });
    }

    public OverlayPeer Peer { get; }

    public List<string> Heard => [.. heard];

    public int MeshSize => Peer.Transport.Router.ListMesh(Topic).Count;

    public Task<int> Publish(string text) => Peer.Transport.Gossip.Publish(Topic, Encoding.UTF8.GetBytes(text), default);
}
