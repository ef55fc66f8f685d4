using Akka.Streams;
using Vivim.Actors.Peers;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Ledger;
using Vivim.Tests.Transport;
using Vivim.Transport.Bridge;

namespace Vivim.Tests.Gateway;

/// <summary>A whole node over the real transport. It holds a quorum alone, and the genesis names one more validator.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Floods)]
public sealed class HostileOperatorTests : IAsyncLifetime
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-hostile-");
    private readonly SigningKey honest = Person.KeyOf("honest"), other = Person.KeyOf("other");
    private readonly GenesisFile genesis;
    private readonly OperatorNode node, guest;

    public HostileOperatorTests()
    {
        genesis = TestChain.GenesisWith(new ChainParameters { BlockIntervalMs = 250, EmptyBlockIntervalMs = 1_000 }) with
        {
            Validators = [new($"{Did.OfKey(honest.PublicKey)}", 1_000), new($"{Did.OfKey(other.PublicKey)}", 1)],
        };
        (node, guest) = (OperatorNode.Prepare(0, folder, null, genesis, honest), OperatorNode.Prepare(1, folder, null, genesis));
        OperatorNode.ConnectAll([node, guest]);
    }

    public async ValueTask InitializeAsync() => await Task.WhenAll(node.Start(), guest.Start());

    public async ValueTask DisposeAsync()
    {
        await guest.DisposeAsync();
        await node.DisposeAsync();
        folder.Delete(recursive: true);
    }

    /// <summary>The guest has no validator, so what it acknowledges can only commit at the other operator.</summary>
    [Fact]
    public async Task Each_liar_is_banned_with_its_reason_while_a_guest_s_transactions_commit()
    {
        var forged = new Person("forged").Register() with { Signature = default };
        await Task.WhenAll(
            Banned("spoke for the validator", (liar, _) => liar("votes", Addressed(Status()))),
            Banned("sent a false delegation", (liar, _) => liar("speakers", Delegated(PeerNetwork.IdOf(9), other))),
            Banned("sent a false delegation", (liar, self) => liar("speakers", Delegated(self, Person.KeyOf("impostor")))),
            Banned("sent a transaction with a wrong signature", (liar, _) => liar("pool", new PoolMessage.Bodies([forged]).ToBytes())),
            Banned("sent a malformed message on sync", (liar, _) => liar("sync", [0xff])),
            Banned("claimed the height 1000000", (liar, _) =>
            {
                liar("sync", new SyncMessage.Tip(1_000_000).ToBytes());
                liar("sync", new SyncMessage.Proof(new CommitCertificate(1, 0, Hash256.Of([1]), []), genesis.ValidatorSet).ToBytes());
            }));
        await Banned("refused as BadSignature", (liar, self) =>
        {
            var vote = new Vote(VoteType.Prevote, node.Chain.Heights().Newest + 1, 0, null, other.PublicKey, default);
            liar("speakers", Delegated(self, other));
            liar("votes", Addressed(new ConsensusMessage.Voted(vote)));
        });

        var registration = new Person("guest's user").Register();
        await guest.Submit(registration);
        await guest.Commits(registration);
        Assert.Empty(node.Peers.Show(guest.Peers.Self).Standing.Offences);
        Assert.Empty(guest.Peers.Show(node.Peers.Self).Standing.Offences);
        Assert.Null(node.Fault ?? guest.Fault);
    }

    private static ConsensusMessage.Status Status() => new(1, 0, 0, null, default, default, HasWork: true);

    private byte[] Addressed(ConsensusMessage message) => new AddressedMessage(other.PublicKey, [honest.PublicKey], message).ToBytes();

    private byte[] Delegated(PeerId peer, SigningKey signer) =>
        Delegation.ToBytes([Delegation.Sign(peer, 0, long.MaxValue, genesis.ChainId, signer) with { Validator = other.PublicKey }]);

    /// <summary>Connects a new peer of this network, and lets it act again and again until the node has banned it.</summary>
    private async Task Banned(string reason, Action<Action<string, byte[]>, PeerId> act)
    {
        await using var peer = new TestPeer();
        var bridge = new PeerBridge(peer.Transport, peer.Book, (_, _) => { });
        var materializer = node.Node.ActorSystem().Materializer();
        bridge.Start(
            new PeerGreeting(new Hello(Hello.CurrentVersion, genesis.ChainId, genesis.Hash).ToBytes(), _ => null),
            new BridgeContext(new PeerRouter(), peer.Book, materializer, TimeSpan.FromSeconds(60), TimeProvider.System));
        var connection = await peer.Transport.Connect(node.Peers.Self, node.Peers.Addresses, default);
        await Eventually.Async(() =>
        {
            act((channel, bytes) => bridge.Send(new PeerEnvelope(PeerId.Outsiders, channel, bytes)), peer.Id);
            return Task.FromResult(connection.Closed.IsCompleted);
        });
        Assert.Contains(reason, node.Peers.Show(peer.Id).Standing.Ban?.Reason, StringComparison.Ordinal);
    }
}
