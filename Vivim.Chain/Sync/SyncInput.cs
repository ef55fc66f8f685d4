using Vivim.Chain.Drops;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Sync;

/// <summary>How far behind its peers a node is.</summary>
/// <param name="Height">Its own.</param>
/// <param name="NetworkHeight">The highest that a member has told or an outsider has proven, or its own.</param>
/// <param name="Peers">How many it has heard of.</param>
/// <param name="Remaining">
/// The time needed to catch up at the rate of the last few seconds. It is zero when caught up, and null while there is no estimate.
/// </param>
/// <param name="IsCutOff">No node that is ahead keeps the next block any more: it takes a snapshot of the state to come up.</param>
public sealed record SyncProgress(ulong Height, ulong NetworkHeight, int Peers, TimeSpan? Remaining, bool IsCutOff)
{
    /// <summary>Whether the node has what the others have, but for a block that is under way.</summary>
    public bool IsLevel => Remaining == TimeSpan.Zero;

    /// <summary>Whether an outsider claims to be ahead, and nobody has proven that yet.</summary>
    public bool HasOpenClaim { get; init; }
}

/// <summary>What can happen to <see cref="SyncCore"/>.</summary>
public abstract record SyncInput
{
    private SyncInput()
    {
    }

    /// <summary>The node's ledger is at this tip: once at the start, then after every commit.</summary>
    public sealed record TipReached(ChainTip Tip) : SyncInput;

    /// <summary>A message has come from a peer. Nothing about it is trusted.</summary>
    /// <param name="IsStranger">Whether the peer is neither a member nor protected. Anybody can make any number of strangers.</param>
    public sealed record Received(PeerId From, SyncMessage Message, bool IsStranger = false) : SyncInput;

    /// <summary>A certificate has shown that the chain has this height (<see cref="HeightProofCore"/>).</summary>
    public sealed record Proven(ulong Height) : SyncInput;

    /// <summary>To be fed every <see cref="SyncCore.TickInterval"/>.</summary>
    public sealed record Tick : SyncInput;

    /// <summary>From now on blocks are, or are not, asked for.</summary>
    public sealed record Hold(bool IsHeld) : SyncInput;
}

/// <summary>What <see cref="SyncCore"/> wants done, in this order.</summary>
public abstract record SyncOutput
{
    private SyncOutput()
    {
    }

    /// <summary>Tell all peers.</summary>
    public sealed record Broadcast(SyncMessage Message) : SyncOutput;

    /// <summary>Send to one peer.</summary>
    public sealed record Send(PeerId To, SyncMessage Message) : SyncOutput;

    /// <summary>Read stored blocks from this height on and send them as one <see cref="SyncMessage.Blocks"/>.</summary>
    public sealed record Serve(PeerId To, ulong From) : SyncOutput;

    /// <summary>The certificate holds: execute the block.</summary>
    public sealed record Commit(CertifiedBlock Block) : SyncOutput;

    /// <summary>A peer has another final block at this height. Nothing is asked of it for a while.</summary>
    public sealed record Forked(PeerId Peer, ulong Height) : SyncOutput;

    /// <summary>A peer sent what it must not; nothing is asked of it for a while.</summary>
    public sealed record Blame(PeerId Peer, string Reason) : SyncOutput;

    /// <summary>A message was of no use: tell the operator why.</summary>
    public sealed record Drop(PeerId From, SyncMessage Message, DropReason Reason) : SyncOutput;
}
