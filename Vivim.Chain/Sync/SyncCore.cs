using Vivim.Chain.Drops;
using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Sync;

/// <summary>
/// Catches a node up with its peers by asking one peer after another for the missing blocks. A block is executed only if a quorum has
/// signed its certificate. The node's own chain determines the validators for that height. A deterministic core (docs/spec/consensus.md).
/// </summary>
/// <param name="leadsChain">Whether an outsider who is ahead of a tip can only be on a branch that was given up.</param>
public sealed class SyncCore(ISignatureScheme scheme, Func<ChainTip, bool>? leadsChain = null)
{
    /// <summary>How often <see cref="SyncInput.Tick"/> is to be fed.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Peers remembered at once. A further peer displaces the stranger that has been silent for longest.</summary>
    private const int MaxPeers = 256;

    /// <summary>Ticks until an unanswered request goes to another peer.</summary>
    private const int AnswerTicks = 6;

    /// <summary>Ticks for which a peer that sent something wrong is not asked.</summary>
    private const int BlameTicks = 600;

    /// <summary>Ticks for which a peer is not asked again for a block that it does not have.</summary>
    private const int LackTicks = 20;

    /// <summary>Ticks for which a peer that has not answered is asked only if no other can be.</summary>
    private const int MissTicks = 60;

    /// <summary>Ticks after which a peer that has stopped telling its height counts no more. An outsider is then forgotten.</summary>
    private const int SilentTicks = 20;

    /// <summary>Ticks for which a silent outsider that owes an answer is remembered. Its heights may wait behind that answer.</summary>
    private const int OwingTicks = 240;

    /// <summary>Ticks within which an answer with several blocks makes its peer the first choice.</summary>
    private const int BriskTicks = 2;

    /// <summary>Requests of one peer answered in a tick.</summary>
    private const int MaxServed = 16;

    /// <summary>Ticks over which the pace is measured.</summary>
    private const int PaceTicks = 20;

    private readonly SortedDictionary<string, Peer> peers = new(StringComparer.Ordinal);
    private readonly Queue<CertifiedBlock> received = new();
    private readonly Queue<ulong> heights = new();
    private List<SyncOutput> outputs = [];
    private ChainTip? tip;
    private Request? request;
    private PeerId sender;
    private ulong committing;
    private ulong behindAt;
    private ulong proven;
    private int ticks;
    private bool isHeld;

    /// <summary>Blocks in memory.</summary>
    public int HeldItems => received.Count;

    /// <summary>Whether outsiders' heights are ignored. Their blocks still count if they fit.</summary>
    public bool IsLeading { get; private set; }

    /// <summary>Where the node is among its peers.</summary>
    public SyncProgress Progress
    {
        get
        {
            var height = tip?.Height ?? 0;
            var network = peers.Values.Select(Believed).Append(height).Max();
            // One block is always about to come by consensus.
            if (tip is not null && network <= height + 1)
                return new SyncProgress(height, network, peers.Count, TimeSpan.Zero, false)
                {
                    HasOpenClaim = peers.Values.Any(peer => peer.Height > height + 1),
                };
            var gained = heights.Count > 1 ? height - heights.Peek() : 0;
            return new SyncProgress(
                height,
                network,
                peers.Count,
                gained == 0 ? null : TickInterval * ((double)(network - height) * (heights.Count - 1) / gained),
                IsCutOff);
        }
    }

    /// <summary>The heights that peers have told last, as far as they are believed.</summary>
    public IEnumerable<KeyValuePair<PeerId, ulong>> PeerHeights =>
        peers.Select(peer => KeyValuePair.Create(new PeerId(peer.Key), Believed(peer.Value)));

    /// <summary>
    /// Whether peers are ahead but have all replied that they lack the next block. The node then cannot catch up through blocks.
    /// </summary>
    private bool IsCutOff
    {
        get
        {
            if (tip is null) return false;
            var next = Tip.Height + 1;
            var ahead = peers.Values.Where(peer => Believed(peer) > next && ticks - peer.HeardAtTick < SilentTicks).ToList();
            // An outsider could otherwise keep this node from a snapshot, by never answering.
            if (ahead.Exists(peer => !peer.IsStranger)) ahead.RemoveAll(peer => peer.IsStranger);
            ahead.RemoveAll(peer => !peer.IsMember && peer.Lacks != next && (peer.MissedUntilTick > ticks || peer.BlamedUntilTick > ticks));
            return ahead.Count > 0 && ahead.TrueForAll(peer => peer.Lacks == next);
        }
    }

    private ChainTip Tip => Invariant.Present(tip, "a node asks for blocks only when it knows its tip");

    private sealed class Peer
    {
        public bool IsMember { get; init; }

        public bool IsStranger { get; set; }

        /// <summary>The first block of its unanswered request, or 0. On a slow link, a late answer is still of use.</summary>
        public ulong Owes { get; set; }

        public int MissedUntilTick { get; set; }

        public bool IsBrisk { get; set; }

        /// <summary>Until then its height does not count, because it has sent a final block of another branch.</summary>
        public int ForkedUntilTick { get; set; }

        public ulong Height { get; set; }

        /// <summary>The block that it was asked for last and did not have.</summary>
        public ulong Lacks { get; set; }

        public int HeardAtTick { get; set; }

        public int AskedAtTick { get; set; }

        public int BlamedUntilTick { get; set; }

        public int Served { get; set; }
    }

    private sealed record Request(PeerId Peer, int SinceTick);

    /// <summary>Takes one input and tells what must be done, in order.</summary>
    public IReadOnlyList<SyncOutput> Apply(SyncInput input)
    {
        outputs = [];
        switch (input)
        {
            case SyncInput.TipReached reached:
                OnTip(reached.Tip);
                break;
            case SyncInput.Received(var from, var message, var isStranger):
                if (Receive(from, message, isStranger) is { } reason) outputs.Add(new SyncOutput.Drop(from, message, reason));
                break;
            case SyncInput.Proven proof:
                proven = Math.Max(proven, proof.Height);
                break;
            case SyncInput.Tick:
                OnTick();
                break;
            case SyncInput.Hold hold:
                isHeld = hold.IsHeld;
                break;
        }

        return outputs;
    }

    /// <returns>Why the message is dropped; null where it is used.</returns>
    private DropReason? Receive(PeerId from, SyncMessage message, bool isStranger) => (PeerOf(from, isStranger), message) switch
    {
        (var peer, SyncMessage.Tip told) => OnPeerTip(peer, told.Height),
        (var peer, SyncMessage.GetBlocks get) => Serve(from, peer, get.From),
        (var peer, SyncMessage.Blocks blocks) => OnBlocks(from, peer, blocks.Items),
        _ => DropReason.NotAsked,
    };

    /// <summary>An outsider's claim counts as far as somebody has proven it. One more block is always about to come.</summary>
    private ulong Believed(Peer peer)
    {
        var own = tip?.Height ?? 0;
        if (peer.ForkedUntilTick > ticks || (IsLeading && !peer.IsMember)) return Math.Min(peer.Height, own);
        return peer.IsMember ? peer.Height : Math.Min(peer.Height, Math.Max(proven, own + 1));
    }

    private DropReason? OnPeerTip(Peer peer, ulong height)
    {
        (peer.Height, peer.HeardAtTick) = (height, ticks);
        // One block is about to come by consensus; more are missing.
        if (tip is not null && height > Tip.Height + 1) Ask();
        return null;
    }

    private void OnTip(ChainTip reached)
    {
        if (tip is not null && reached.Height <= Tip.Height) return;
        tip = reached;
        IsLeading = leadsChain?.Invoke(reached) == true;
        Advance();
        if (received.Count == 0 && peers.Values.Any(peer => peer.Height > reached.Height + 1)) Ask();
    }

    private void OnTick()
    {
        ticks++;
        foreach (var peer in peers.Values) peer.Served = 0;
        foreach (var (name, _) in peers.Where(peer => IsGone(peer.Value)).ToList()) peers.Remove(name);
        if (tip is null) return;
        heights.Enqueue(Tip.Height);
        if (heights.Count > PaceTicks) heights.Dequeue();
        outputs.Add(new SyncOutput.Broadcast(new SyncMessage.Tip(Tip.Height)));
        if (request is { } open && ticks - open.SinceTick >= AnswerTicks)
        {
            request = null;
            if (peers.TryGetValue(open.Peer.Value, out var silent)) silent.MissedUntilTick = ticks + MissTicks;
        }

        // Behind at two ticks with no progress between: consensus alone does not bring the next block.
        if (behindAt == Tip.Height + 1 && peers.Values.Any(peer => peer.Height > Tip.Height)) Ask();
        behindAt = Tip.Height + 1;
    }

    /// <summary>Asks a peer that claims the next block. Peers of one rank take turns.</summary>
    private void Ask()
    {
        if (isHeld || request is not null || received.Count > 0 || committing > Tip.Height) return;
        var able = peers.Where(peer =>
            peer.Value.Height > Tip.Height && peer.Value.BlamedUntilTick <= ticks && !IsLacking(peer.Value, Tip.Height + 1)
            && !IsStillSending(peer.Value))
            .OrderBy(peer => RankOf(peer.Value)).ToList();
        if (able.Count == 0) return;
        var (name, state) = able[0];
        (state.AskedAtTick, state.Owes) = (ticks, Tip.Height + 1);
        request = new Request(new PeerId(name), ticks);
        outputs.Add(new SyncOutput.Send(request.Peer, new SyncMessage.GetBlocks(state.Owes)));
    }

    private (bool, bool, bool, bool, int) RankOf(Peer peer) =>
        (peer.MissedUntilTick > ticks, peer.IsStranger, !peer.IsMember, !peer.IsBrisk, peer.AskedAtTick);

    /// <summary>A peer's heights travel behind its answer. Until they come, a second request would only queue a second copy.</summary>
    private bool IsStillSending(Peer peer) => !peer.IsMember && peer.Owes != 0 && ticks - peer.HeardAtTick >= AnswerTicks - 1;

    private bool IsGone(Peer peer) => !peer.IsMember && ticks - peer.HeardAtTick >= (peer.Owes == 0 ? SilentTicks : OwingTicks);

    private bool IsLacking(Peer peer, ulong next) => peer.Lacks == next && ticks - peer.AskedAtTick < LackTicks;

    private DropReason? Serve(PeerId to, Peer peer, ulong from)
    {
        if (tip is null || from == 0 || from > Tip.Height) return DropReason.OtherHeight;
        if (peer.Served >= MaxServed) return DropReason.NoRoom;
        peer.Served++;
        outputs.Add(new SyncOutput.Serve(to, from));
        return null;
    }

    private DropReason? OnBlocks(PeerId from, Peer peer, IReadOnlyList<CertifiedBlock> items)
    {
        if (peer.Owes == 0) return DropReason.NotAsked;

        // A restored node can get the answer to a request that it made when its chain was longer.
        if (items is [var first, ..] && first.Block.Header.Height > Tip.Height + 1) return DropReason.OtherHeight;
        if (request?.Peer == from) request = null;
        // It keeps no blocks that old: the next tick asks another.
        if (items.Count == 0) peer.Lacks = peer.Owes;
        else if (items[^1].Block.Header.Height < peer.Owes) peer.MissedUntilTick = ticks + MissTicks;
        peer.IsBrisk = ticks - peer.AskedAtTick <= BriskTicks && items.Count > 1 && items[^1].Block.Header.Height > Tip.Height + 1;
        (peer.Owes, peer.HeardAtTick) = (0, ticks);
        if (received.Count > 0) return DropReason.Duplicate;
        sender = from;
        foreach (var item in items.Take(SyncMessage.MaxBlocks)) received.Enqueue(item);
        Advance();
        return null;
    }

    /// <summary>Has the next block executed, if it is here and proven final.</summary>
    private void Advance()
    {
        while (received.TryPeek(out var next) && next.Block.Header.Height <= Tip.Height) received.Dequeue();
        if (received.Count == 0 || committing > Tip.Height) return;
        var block = received.Peek();
        if (Problem(block, Tip) is { } problem)
        {
            received.Clear();
            if (peers.TryGetValue(sender.Value, out var peer)) peer.BlamedUntilTick = ticks + BlameTicks;
            outputs.Add(new SyncOutput.Blame(sender, problem));
            Ask();
            return;
        }

        if (block.Block.Header.Parent != Tip.BlockId)
        {
            IgnoreFork();
            return;
        }

        committing = block.Block.Header.Height;
        outputs.Add(new SyncOutput.Commit(block));
    }

    /// <summary>The ledger would refuse the block and stop the node, although the peer may be the one left behind.</summary>
    private void IgnoreFork()
    {
        received.Clear();
        if (peers.TryGetValue(sender.Value, out var peer))
        {
            peer.BlamedUntilTick = ticks + BlameTicks;
            peer.ForkedUntilTick = peer.BlamedUntilTick;
        }

        outputs.Add(new SyncOutput.Forked(sender, Tip.Height));
    }

    private string? Problem(CertifiedBlock item, ChainTip parent)
    {
        var (block, certificate) = item;
        if (block.Header.Height != parent.Height + 1) return $"it sent height {block.Header.Height}, asked for was {parent.Height + 1}";
        if (certificate.Height != block.Header.Height || certificate.BlockId != block.Id)
            return $"the certificate it sent with height {block.Header.Height} is for another block";
        return certificate.Verify(parent.ChainId, parent.Validators, scheme) ?? block.BodyProblem();
    }

    private Peer PeerOf(PeerId id, bool isStranger)
    {
        if (!peers.TryGetValue(id.Value, out var peer))
        {
            if (peers.Count >= MaxPeers
                && peers.Where(known => known.Value.IsStranger).OrderBy(known => (known.Value.Owes != 0, known.Value.HeardAtTick))
                    .Select(known => known.Key).FirstOrDefault() is { } stranger)
                peers.Remove(stranger);
            peers[id.Value] = peer = new Peer { IsMember = id.IsMember, HeardAtTick = ticks };
        }

        peer.IsStranger = isStranger;
        return peer;
    }
}
