using Vivim.Chain.Drops;
using Vivim.Ledger.Snapshots;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.StateSync;

/// <summary>
/// Fetches a state snapshot for a node that is far behind. It asks which snapshots the peers have, and has the manifest verified from the
/// genesis. It then requests chunks from all peers that offer that snapshot, and each chunk is verified independently. A peer that sends
/// wrong data is reported and not asked again. A deterministic core (docs/spec/state-sync.md).
/// </summary>
/// <param name="genesis">All trust comes from it.</param>
/// <param name="height">The node's own.</param>
/// <param name="least">A snapshot is taken from this height on; what is nearer is left to blocks.</param>
/// <param name="isNeeded">Blocks cannot do: it goes on asking until it has a snapshot.</param>
public sealed class StateSyncCore(GenesisFile genesis, ulong height, ulong least, bool isNeeded = false)
{
    /// <summary>Requests that are open at once.</summary>
    public const int MaxOpen = 16;

    /// <summary>Requests of one peer that are open at once.</summary>
    public const int MaxOpenOfPeer = 4;

    /// <summary>Snapshots that are begun before blocks must do, where they can.</summary>
    public const int MaxAttempts = 5;

    private const int MaxPeers = 256;

    /// <summary>Ticks between two questions for offers.</summary>
    private const int AskTicks = 4;

    /// <summary>Ticks from the first answer to a choice, so that others can answer too.</summary>
    private const int ChoiceTicks = 2;

    /// <summary>Ticks without an answer by anybody after which blocks must do.</summary>
    private const int SilentTicks = 20;

    /// <summary>Ticks until an unanswered request goes to another peer.</summary>
    private const int AnswerTicks = 10;

    /// <summary>Unanswered requests in a row after which a peer's offers count no more.</summary>
    private const int MaxMissed = 3;

    private readonly SortedDictionary<string, Peer> peers = new(StringComparer.Ordinal);
    private readonly Dictionary<int, (string Peer, int Since)> open = [];
    private readonly SortedSet<int> missing = [];
    private List<StateSyncOutput> outputs = [];
    private SnapshotManifest? manifest;
    private Choice? chosen;
    private int? firstAnswer;
    private int attempts;
    private int ticks;
    private int askingSince;

    public StateSyncPhase Phase { get; private set; } = StateSyncPhase.Asking;

    /// <summary>The snapshot that the ledger has taken; null where it has taken none.</summary>
    public SnapshotManifest? Installed { get; private set; }

    /// <summary>Chunks still to come.</summary>
    public int Missing => missing.Count + open.Count;

    private Choice Chosen => Invariant.Present(chosen, "a snapshot is chosen before its manifest is asked for");

    private SnapshotManifest Manifest => Invariant.Present(manifest, "a manifest is verified before its chunks are asked for");

    private sealed record Choice(SnapshotOffer Offer, string Peer, int SinceTick);

    private sealed class Peer
    {
        public IReadOnlyList<SnapshotOffer> Offers { get; set; } = [];

        public bool IsRefused { get; set; }

        public bool IsStranger { get; set; }

        public int Open { get; set; }

        public int Missed { get; set; }

        public int AskedAtTick { get; set; }

        public int HeardAtTick { get; set; }

        /// <summary>The manifests that it has offered and then not sent.</summary>
        public int Withheld { get; set; }
    }

    /// <summary>Takes one input and tells what must be done, in order.</summary>
    public IReadOnlyList<StateSyncOutput> Apply(StateSyncInput input)
    {
        outputs = [];
        if (Phase == StateSyncPhase.Ended) return outputs;
        switch (input)
        {
            case StateSyncInput.Tick:
                OnTick();
                break;
            case StateSyncInput.Received(var from, var message, var isStranger):
                if (Receive(from, message, isStranger) is { } reason) outputs.Add(new StateSyncOutput.Drop(from, message, reason));
                break;
            case StateSyncInput.Found found:
                foreach (var index in found.Chunks) missing.Remove(index);
                AskForChunks();
                break;
            case StateSyncInput.Installed installed:
                if (installed.Problem is null) Installed = manifest;
                End(installed.Problem ?? $"the state of height {Manifest.Height} is installed");
                break;
        }

        return outputs;
    }

    private void OnTick()
    {
        ticks++;
        switch (Phase)
        {
            case StateSyncPhase.Asking:
                if ((ticks - askingSince) % AskTicks == 1) outputs.Add(new StateSyncOutput.Broadcast(new SyncMessage.GetSnapshots()));
                Choose();
                break;
            case StateSyncPhase.AwaitingManifest when ticks - Chosen.SinceTick >= AnswerTicks:
                peers[Chosen.Peer].Offers = [];
                peers[Chosen.Peer].Withheld++;
                StartAgain();
                break;
            case StateSyncPhase.Fetching:
                foreach (var (index, (name, _)) in open.Where(request => ticks - request.Value.Since >= AnswerTicks).ToList())
                    Miss(index, name);
                AskForChunks();
                break;
        }
    }

    /// <returns>Why the message is dropped; null where it is used.</returns>
    private DropReason? Receive(PeerId from, SyncMessage.Snapshot message, bool isStranger)
    {
        if (PeerOf(from, isStranger) is not { } peer) return DropReason.NoRoom;
        (peer.HeardAtTick, peer.IsStranger) = (ticks, isStranger);
        if (peer.IsRefused) return DropReason.PeerRefused;
        switch (message)
        {
            case SyncMessage.Snapshots snapshots:
                peer.Offers = [.. snapshots.Items.Take(SyncMessage.MaxOffers)];
                firstAnswer ??= ticks;
                break;
            case SyncMessage.Manifest answer when Phase == StateSyncPhase.AwaitingManifest && chosen is { } choice
                && choice.Peer == from.Value && choice.Offer.Id == answer.Id:
                OnManifest(from, peer, answer.Bytes.Span);
                break;
            case SyncMessage.Chunk chunk when Phase == StateSyncPhase.Fetching && chunk.Id == Chosen.Offer.Id
                && open.TryGetValue((int)chunk.Index, out var request) && request.Peer == from.Value:
                OnChunk(from, peer, (int)chunk.Index, chunk.Body);
                break;
            default:
                return DropReason.NotAsked;
        }

        return null;
    }

    private void Choose()
    {
        if (firstAnswer is null)
        {
            if (ticks - askingSince >= SilentTicks) GiveUp("no other node answers");
            return;
        }

        if (ticks - firstAnswer < ChoiceTicks) return;
        var best = Askable()
            .SelectMany(peer => peer.Value.Offers.Select(offer => (Offer: offer, Name: peer.Key)))
            .Where(offered => offered.Offer.Height > height && offered.Offer.Height >= least)
            .GroupBy(offered => offered.Offer)
            // The highest offer may be a lie that its peer repeats for ever.
            .OrderBy(same => same.Min(offered => peers[offered.Name].Withheld))
            .ThenByDescending(same => same.Key.Height).ThenByDescending(same => same.Count()).ThenBy(same => same.Key.Id)
            .FirstOrDefault();
        if (best is null)
        {
            GiveUp(attempts == 0 ? "no other node offers a snapshot that is far enough ahead" : "no snapshot is left that can be had");
            return;
        }

        if (++attempts > MaxAttempts)
        {
            GiveUp($"{MaxAttempts} snapshots could not be had");
            return;
        }

        var name = best.Select(offered => offered.Name).OrderBy(offered => peers[offered].AskedAtTick).First();
        peers[name].AskedAtTick = ticks;
        chosen = new Choice(best.Key, name, ticks);
        Phase = StateSyncPhase.AwaitingManifest;
        outputs.Add(new StateSyncOutput.Send(new PeerId(name), new SyncMessage.GetManifest(best.Key.Id)));
    }

    private void OnManifest(PeerId from, Peer peer, ReadOnlySpan<byte> bytes)
    {
        var offer = Chosen.Offer;
        if (bytes.IsEmpty)
        {
            peer.Offers = [];
            peer.Withheld++;
            StartAgain();
            return;
        }

        try
        {
            var read = SnapshotManifest.FromBytes(bytes);
            if (read.Id != offer.Id || read.Height != offer.Height)
                throw new SnapshotException($"its manifest is not that of the snapshot {offer.Id} of height {offer.Height} it offers");
            read.Verify(genesis);
            manifest = read;
        }
        catch (Exception e) when (e is MalformedException or SnapshotException)
        {
            Refuse(from, peer, $"the snapshot of height {offer.Height} it offers does not hold: {e.Message}");
            StartAgain();
            return;
        }

        Phase = StateSyncPhase.Fetching;
        missing.UnionWith(Enumerable.Range(0, manifest.Chunks.Count).Where(index => manifest.Chunks[index].Leaves > 0));
        outputs.Add(new StateSyncOutput.Begin(manifest));
    }

    private void OnChunk(PeerId from, Peer peer, int index, ReadOnlyMemory<byte> body)
    {
        Close(index, peer);
        if (body.IsEmpty)
        {
            peer.Offers = [];
            AskForChunks();
            return;
        }

        try
        {
            ChunkBody.Open(Manifest.Chunks, index, body.Span);
        }
        catch (SnapshotException e)
        {
            missing.Add(index);
            Refuse(from, peer, $"it sent a wrong chunk of the state of height {Manifest.Height}: {e.Message}");
            AskForChunks();
            return;
        }

        peer.Missed = 0;
        missing.Remove(index);
        outputs.Add(new StateSyncOutput.Keep(Manifest, index, body.ToArray()));
        AskForChunks();
    }

    private void AskForChunks()
    {
        if (Phase != StateSyncPhase.Fetching) return;
        if (Missing == 0)
        {
            Phase = StateSyncPhase.Installing;
            outputs.Add(new StateSyncOutput.Install(Manifest));
            return;
        }

        var id = Chosen.Offer.Id;
        var able = Askable().Where(peer => peer.Value.Offers.Any(offer => offer.Id == id)).ToList();
        if (able.Count == 0)
        {
            StartAgain();
            return;
        }

        while (missing.Count > 0 && open.Count < MaxOpen && able.Where(peer => peer.Value.Open < MaxOpenOfPeer)
            .OrderBy(peer => peer.Value.Open).ThenBy(peer => peer.Value.AskedAtTick).FirstOrDefault() is { Value: { } peer, Key: var name })
        {
            var index = missing.Min;
            missing.Remove(index);
            open[index] = (name, ticks);
            peer.Open++;
            peer.AskedAtTick = ticks;
            outputs.Add(new StateSyncOutput.Send(new PeerId(name), new SyncMessage.GetChunk(id, (uint)index)));
        }
    }

    private void Miss(int index, string name)
    {
        var peer = peers[name];
        Close(index, peer);
        if (++peer.Missed >= MaxMissed) peer.Offers = [];
    }

    /// <summary>A request is no longer open; its chunk is missing still.</summary>
    private void Close(int index, Peer peer)
    {
        open.Remove(index);
        peer.Open--;
        missing.Add(index);
    }

    private void Refuse(PeerId from, Peer peer, string reason)
    {
        peer.IsRefused = true;
        peer.Offers = [];
        foreach (var index in open.Where(request => request.Value.Peer == from.Value).Select(request => request.Key).ToList())
            Close(index, peer);
        outputs.Add(new StateSyncOutput.Blame(from, reason));
    }

    private void StartAgain()
    {
        foreach (var (index, (name, _)) in open.ToList()) Close(index, peers[name]);
        missing.Clear();
        manifest = null;
        chosen = null;
        firstAnswer = null;
        // Who was asked stays known, so that the next choice falls on another who offers the same.
        askingSince = ticks;
        foreach (var peer in peers.Values) peer.Missed = 0;
        Phase = StateSyncPhase.Asking;
    }

    /// <summary>No snapshot can be had now.</summary>
    private void GiveUp(string why)
    {
        if (!isNeeded)
        {
            End(why);
            return;
        }

        // Whoever has none to offer makes one when it is asked.
        attempts = 0;
        StartAgain();
    }

    private void End(string why)
    {
        Phase = StateSyncPhase.Ended;
        outputs.Add(new StateSyncOutput.End(why));
    }

    /// <summary>A liar comes back under a new id at once, so strangers count only while there is nobody else.</summary>
    private List<KeyValuePair<string, Peer>> Askable()
    {
        var askable = peers.Where(peer => !peer.Value.IsRefused).ToList();
        return askable.FindAll(peer => !peer.Value.IsStranger) is { Count: > 0 } known ? known : askable;
    }

    private Peer? PeerOf(PeerId id, bool isStranger)
    {
        if (peers.TryGetValue(id.Value, out var peer)) return peer;
        if (peers.Count >= MaxPeers && isStranger)
        {
            // Peers that have long gone must not keep a newcomer out.
            var idle = peers.Where(known => known.Value is { IsStranger: true, Open: 0 } && known.Key != chosen?.Peer).ToList();
            if (idle.Count == 0) return null;
            peers.Remove(idle.MinBy(known => known.Value.HeardAtTick).Key);
        }

        return peers[id.Value] = new Peer();
    }
}
