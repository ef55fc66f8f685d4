using Google.Protobuf;
using Vivim.Protocol.Peers;

namespace Vivim.Transport.Gossip;

/// <summary>What a <see cref="GossipCore"/> wants done, in this order.</summary>
internal abstract record GossipOutput
{
    private GossipOutput()
    {
    }

    /// <summary>Send one RPC to some peers.</summary>
    public sealed record Send(IReadOnlyList<PeerId> To, V1.Rpc Rpc) : GossipOutput;

    /// <summary>A peer has named others in a PRUNE. Their signed records are not verified yet.</summary>
    public sealed record Suggest(PeerId From, IReadOnlyList<ByteString> Records) : GossipOutput;

    /// <summary>A peer has exceeded a limit that no honest peer reaches.</summary>
    public sealed record Blame(PeerId Peer, string Reason) : GossipOutput;
}
