using Vivim.Actors.Peers;
using Vivim.Chain.Sync;
using Vivim.Extensions;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Gossip;

/// <summary>
/// Spreads the chain's newest certificate by gossip (docs/spec/discovery.md). A node forwards only a height above all that
/// it has passed on, and publishes only when nobody else has, so the traffic does not grow with the network. Thread-safe.
/// </summary>
internal sealed class TipTopic
{
    /// <summary>A certificate this far below the node's own height is of no use to anybody.</summary>
    private const ulong StaleHeights = 10;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private readonly HeightProofCore proofs = new(Ed25519Scheme.Instance);
    private readonly IGossip gossip;
    private readonly Func<ChainTip> tip;
    private readonly Action<ulong> onProven;
    private readonly string name;
    private ulong highest;
    private bool hasHeard;

    /// <param name="onProven">Receives each new height that another node's certificate proves. It must not block.</param>
    public TipTopic(IGossip gossip, Func<ChainTip> tip, Action<ulong> onProven)
    {
        this.gossip = gossip;
        this.tip = tip;
        this.onProven = onProven;
        name = $"/vivim/{tip().ChainId}/tips/1";
        gossip.Subscribe(new GossipTopic(name), message => Task.FromResult(Validate(message.Payload.Span)));
    }

    public Loop Loop => Loop.Tick(Interval, "tip-gossip", _ => Publish());

    private GossipVerdict Validate(ReadOnlySpan<byte> payload)
    {
        if (Decode(payload) is not { Path.IsEmpty: true } proof) return GossipVerdict.Reject;
        var own = tip();
        var height = proof.Certificate.Height;
        if (height <= Volatile.Read(ref highest) || height < own.Height - Math.Min(own.Height, StaleHeights))
        {
            return GossipVerdict.Ignore;
        }
        if (proofs.IsVouchedFor(proof, own) is not { } isProven) return GossipVerdict.Reject;
        lock (gate)
        {
            // A node that is far behind may know none of the signers.
            if (!isProven || height <= highest) return GossipVerdict.Ignore;
            highest = height;
            // A laggard's certificate must not silence the nodes that have a newer one.
            hasHeard |= height >= own.Height;
        }

        onProven(height);
        return GossipVerdict.Accept;
    }

    private void Publish()
    {
        var own = tip();
        if (own.Certificate is not { } certificate || gossip.CountSubscribers(name) == 0) return;
        lock (gate)
        {
            var isDue = !hasHeard && own.Height > highest;
            hasHeard = false;
            if (!isDue) return;
            highest = own.Height;
        }

        _ = gossip.Publish(name, new SyncMessage.Proof(certificate, own.LastValidators).ToBytes(), CancellationToken.None);
    }

    private static SyncMessage.Proof? Decode(ReadOnlySpan<byte> payload)
    {
        try
        {
            return SyncMessage.FromBytes(payload) as SyncMessage.Proof;
        }
        catch (MalformedException)
        {
            return null;
        }
    }
}
