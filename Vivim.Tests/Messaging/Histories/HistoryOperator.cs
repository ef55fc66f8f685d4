using System.Diagnostics.Metrics;
using Akka.Actor;
using Vivim.Actors.Peers;
using Vivim.Actors.Sharding;
using Vivim.Actors.Stores;
using Vivim.Messaging;
using Vivim.Messaging.Entities;
using Vivim.Messaging.Operators;
using Vivim.Messaging.Tables;
using Vivim.Messaging.V1;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Tests.Messaging.Histories;

/// <summary>
/// One operator's real messaging code and tables. Plain actors stand in for sharding, and memory for libp2p.
/// </summary>
internal sealed class HistoryOperator : IPeerLink, IAsyncDisposable
{
    private readonly MessageFile writes;
    private readonly MessageFile reads;
    private readonly Meter meter = new("histories");
    private readonly PeerRouter router = new();
    private readonly IActorRef entities;

    public HistoryOperator(string path, PublicKey peerKey, HistoryChain chain, HistoryStage stage, TimeProvider clock)
    {
        Self = PeerId.Of(peerKey);
        writes = new MessageFile(path);
        reads = new MessageFile(path);
        Store = new TableStore("message", writes, reads);
        var context = new EntityContext(Store, new ChangeSignals(), stage.Settings.MaxArchiveBytes, clock);
        entities = stage.System.ActorOf(EntityProps.Create(() => new EntityParent(context)));
        router.ConnectOutsiders(this);
        var host = new MessageHost(chain, chain, router, HasMembers: false, Disk: null, meter, CancellationToken.None);
        Server = new MessageServer(
            host, stage.Settings, context, new EntityRegions(_ => entities), new PeerCalls(router, clock));
    }

    public MessageServer Server { get; }

    public TableStore Store { get; }

    public HistoryOperator Other { get; set; } = null!;

    public string Name { get; set; } = "";

    public bool IsLinked { get; set; }

    /// <summary>Whether its people's devices cannot reach it.</summary>
    public bool IsDown { get; set; }

    public List<string> Penalties { get; } = [];

    public PeerId Self { get; }

    public IReadOnlyList<PeerId> Peers => IsLinked ? [Other.Self] : [];

    /// <summary>Runs the relay until the other operator has all that is due.</summary>
    public async Task Relay()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await Server.Relay!.Run(timeout.Token);
        while (IsLinked
            && await Store.Read(sql => RouteTable.ListDueOfOperator(sql, Name, Other.Name, ""), default) is [_, ..])
        {
            await Task.Delay(1, timeout.Token);
            await Server.Relay.Run(timeout.Token);
        }
    }

    public void Send(PeerEnvelope envelope) => _ = Other.router.Receive(envelope with { Peer = Self });

    public void Penalize(PeerId peer, Penalty penalty, string reason) => Penalties.Add(reason);

    public void Protect(PeerId peer)
    {
    }

    public bool IsProtected(PeerId peer) => true;

    public async ValueTask DisposeAsync()
    {
        await entities.GracefulStop(TimeSpan.FromMinutes(1));
        Store.Dispose();
        writes.Dispose();
        reads.Dispose();
        meter.Dispose();
    }

    private sealed class EntityParent(EntityContext context) : UntypedActor
    {
        private readonly Dictionary<string, IActorRef> children = [];

        protected override void OnReceive(object message)
        {
            var id = (message as CircleCommand)?.Circle ?? ((MailboxCommand)message).Owner;
            if (!children.TryGetValue(id, out var child))
            {
                child = Context.ActorOf(message is CircleCommand
                    ? EntityProps.Create(() => new CircleActor(id, context))
                    : EntityProps.Create(() => new MailboxActor(id, context)));
                children[id] = child;
            }

            child.Forward(message);
        }
    }
}
