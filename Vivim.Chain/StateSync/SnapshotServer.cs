using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Vivim.Actors.Disks;
using Vivim.Actors.Peers;
using Vivim.Chain.Drops;
using Vivim.Chain.Ledger;
using Vivim.Chain.Sync;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Peers;
using Vivim.Storage.Snapshots;

namespace Vivim.Chain.StateSync;

/// <summary>
/// Creates and serves snapshots of a node's state. It cuts the state database into chunks after a flush at a multiple of the interval. It
/// offers the snapshot as soon as the next header certifies it. It answers a bounded number of concurrent requests and ignores the rest,
/// whose senders then try other peers. A node that lacks some blocks and has no snapshot creates one on request: the requester may have no
/// other way to catch up.
/// </summary>
internal sealed class SnapshotServer : ReceiveActor, IWithTimers
{
    /// <summary>Reads at once for strangers, and as many for all other peers.</summary>
    private const int MaxReads = 4;

    /// <summary>Requests of one peer answered in a second.</summary>
    private const int MaxServed = 128;

    private const int MaxPeers = 256;

    private static readonly TimeSpan ServedInterval = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly Dictionary<PeerId, int> served = [];

    /// <summary>The reads under way for strangers (true), and for all other peers.</summary>
    private readonly Dictionary<bool, int> reads = [];

    private readonly StateSyncSettings settings;
    private readonly SnapshotFolder folder;
    private readonly IActorRef ledger;
    private readonly IChainReader chain;
    private readonly PeerChannel<SyncMessage> peers;
    private readonly ChannelWriter<Action> worker;
    private SnapshotDraft? draft;
    private bool isWanted;
    private bool isMaking;
    private long chunksServed;
    private long bytesServed;
    private string? problem;

    public SnapshotServer(
        StateSyncSettings settings,
        IActorRef ledger,
        IChainReader chain,
        PeerChannel<SyncMessage> peers,
        ChannelWriter<Action> worker)
    {
        this.settings = settings;
        this.ledger = ledger;
        this.chain = chain;
        this.peers = peers;
        this.worker = worker;
        folder = new SnapshotFolder(settings.SnapshotFolder, settings.Keep);
        Receive<StateFlushed>(flushed => (isWanted || flushed.ClosedSlot % settings.EveryHeights == 0) && !isMaking, Cut);
        Receive<BlockCommitted>(_ => Complete());
        Receive<Made>(OnMade);
        Receive<SyncReceived>(Serve);
        Receive<Read>(OnRead);
        Receive<ForgetServed>(_ => served.Clear());
        Receive<ReadServed>(_ => Sender.Tell(new Served(folder.Newest, chunksServed, bytesServed, problem)));
        Receive<DropAll>(_ => Task.Run(folder.DropAll).PipeTo(Sender, success: () => new Status.Success(null)));
        Receive<StateFlushed>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Answered by <see cref="Served"/>.</summary>
    internal sealed record ReadServed : INoSerializationVerificationNeeded;

    /// <summary>Deletes all snapshots, because the disk is nearly full. Answered by <see cref="Status"/>.</summary>
    internal sealed record DropAll : INoSerializationVerificationNeeded;

    internal sealed record Served((ulong Height, int Chunks, long Bytes)? Newest, long Chunks, long Bytes, string? Problem)
        : INoSerializationVerificationNeeded;

    /// <param name="IsOvertaken">A later flush was written before the cut began.</param>
    private sealed record Made(SnapshotDraft? Draft, string? Problem = null, bool IsOvertaken = false)
        : INoSerializationVerificationNeeded;

    private sealed record Read(PeerId To, SyncMessage.Snapshot? Answer, long ChunkBytes, string? Damage = null)
        : INoSerializationVerificationNeeded
    {
        public bool IsForStranger { get; init; }
    }

    private sealed record ForgetServed : INoSerializationVerificationNeeded;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<StateFlushed>(Self);
        Context.System.EventStream.Subscribe<BlockCommitted>(Self);
        Timers.StartPeriodicTimer(nameof(ForgetServed), new ForgetServed(), ServedInterval);
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    private void Cut(StateFlushed flushed)
    {
        isWanted = false;
        Make(() =>
        {
            if (settings.Disk is { } disk && !TryMakeRoom(disk))
            {
                return new Made(null, "no snapshot was made, because the disk has no room for it; see: vivim storage");
            }

            var cut = folder.Cut(settings.StateDatabase, flushed.Height);
            return new Made(cut, IsOvertaken: cut is null);
        });
    }

    /// <summary>Old snapshots give way to a new one, because they are useless once their blocks are pruned.</summary>
    private bool TryMakeRoom(DiskReserve disk)
    {
        // A snapshot takes at most half of state.db.
        var needed = new FileInfo(settings.StateDatabase).Length / 2;
        if (disk.CacheRoom + FolderSize.Measure(settings.SnapshotFolder) < needed) return false;
        foreach (var offer in folder.Offers.Reverse().TakeWhile(_ => disk.CacheRoom < needed)) folder.Drop(offer.Height);
        return true;
    }

    private void Make(Func<Made> make)
    {
        isMaking = true;
        var self = Self;
        worker.TryWrite(() =>
        {
            try
            {
                self.Tell(make());
            }
            catch (Exception e)
            {
                // Nothing that the node needs: it goes on without, and its worker says why.
                self.Tell(new Made(null, $"no snapshot was made: {e.Message}"));
            }
        });
    }

    private void Complete()
    {
        if (draft is not { } ready || isMaking) return;
        draft = null;
        Make(() => new Made(folder.Complete(ready, chain) ? null : ready));
    }

    private void OnMade(Made made)
    {
        isMaking = false;
        if (made.Problem is not null) log.Warning("{0}", made.Problem);
        var isNew = draft is null && made.Draft is not null;
        problem = made.Problem;
        draft = made.Draft;
        if (made.IsOvertaken) RequestSnapshot();
        // The block that certifies it may have come meanwhile.
        if (isNew && chain.Heights().Newest > made.Draft!.Height) Complete();
    }

    private void Serve(SyncReceived request)
    {
        var (already, isStranger) = (served.GetValueOrDefault(request.From), peers.IsStranger(request.From));
        var isBusy = request.Message is not SyncMessage.GetSnapshots && reads.GetValueOrDefault(isStranger) >= MaxReads;
        if (isBusy || already >= MaxServed || (already == 0 && isStranger && served.Count >= MaxPeers))
        {
            log.LogDrop(request.From, request.Message, DropReason.NoRoom);
            return;
        }

        served[request.From] = already + 1;
        if (request.Message is SyncMessage.GetSnapshots)
        {
            Offer(request.From);
            return;
        }

        reads[isStranger] = reads.GetValueOrDefault(isStranger) + 1;
        Task.Run(() => ReadFor(request) with { IsForStranger = isStranger })
            .PipeTo(Self, failure: _ => new Read(request.From, null, 0) { IsForStranger = isStranger });
    }

    private void Offer(PeerId to)
    {
        // A snapshot is useless if this node cannot serve the blocks after it.
        var oldest = chain.Heights().Oldest;
        List<SnapshotOffer> offers = [.. folder.Offers.Where(offer => offer.Height + 1 >= oldest).Take(SyncMessage.MaxOffers)];
        peers.Send(to, new SyncMessage.Snapshots(offers));
        if (offers.Count > 0 || oldest <= 1 || isWanted || isMaking || draft is not null) return;
        RequestSnapshot();
    }

    private void RequestSnapshot()
    {
        isWanted = true;
        ledger.Tell(new FlushState());
    }

    private Read ReadFor(SyncReceived request)
    {
        switch (request.Message)
        {
            case SyncMessage.GetManifest get:
                return new Read(request.From, new SyncMessage.Manifest(get.Id, folder.ReadManifest(get.Id, out var damaged)), 0, damaged);
            case SyncMessage.GetChunk get:
                var body = folder.ReadChunk(get.Id, (int)Math.Min(get.Index, int.MaxValue), out var damage);
                return new Read(request.From, new SyncMessage.Chunk(get.Id, get.Index, body), body?.Length ?? 0, damage);
            default:
                return new Read(request.From, null, 0);
        }
    }

    private void OnRead(Read read)
    {
        reads[read.IsForStranger]--;
        if (read.Damage is { } damage)
        {
            log.Warning("{0}", damage);
            problem = damage;
        }

        if (read.Answer is null) return;
        if (read.ChunkBytes > 0) chunksServed++;
        bytesServed += read.ChunkBytes;
        peers.Send(read.To, read.Answer);
    }
}
