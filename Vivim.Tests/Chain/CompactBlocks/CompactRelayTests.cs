using Vivim.Actors.Peers;
using Vivim.Chain.CompactBlocks;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.CompactBlocks;

public sealed class CompactRelayTests
{
    private readonly FakeTimeProvider clock = new(DateTimeOffset.UnixEpoch);
    private readonly TestChain chain = new();
    private readonly List<TransactionEnvelope> transactions =
        [.. Enumerable.Range(0, 64).Select(i => new Person($"person {i}").Register())];
    private readonly Node proposer;
    private readonly Node receiver;
    private readonly Block block;

    public CompactRelayTests()
    {
        proposer = new Node("proposer", clock);
        receiver = new Node("receiver", clock);
        proposer.Other = receiver;
        receiver.Other = proposer;
        block = chain.Make(transactions);
    }

    [Fact]
    public void Only_the_first_copy_of_a_block_is_compact()
    {
        Assert.True(Propose(block));
        Assert.False(Propose(block));
    }

    [Fact]
    public void Known_transactions_travel_as_hashes_and_new_ones_whole()
    {
        receiver.Recent.Add(transactions[1..].Select(TestChain.Decode));
        proposer.Recent.Add([TestChain.Decode(transactions[0])]);

        Propose(block);

        Assert.Equal(block.ToBytes(), Assert.Single(receiver.Delivered).ToBytes());
        Assert.InRange(Assert.Single(proposer.Sent).Bytes.Length, 1, block.ToBytes().Length / 5);
    }

    [Fact]
    public void Missing_transactions_are_fetched_once_and_an_id_stands_for_no_signature()
    {
        var forged = transactions[7] with { Signature = default };
        receiver.Recent.Add(transactions[10..].Append(forged).Select(TestChain.Decode));

        Propose(block);
        receiver.Send(receiver.Sent[^1]);

        Assert.Equal(block.ToBytes(), Assert.Single(receiver.Delivered).ToBytes());
        Assert.Equal(2, proposer.Sent.Count);
    }

    [Fact]
    public void A_request_beyond_the_block_and_a_block_that_repeats_a_hash_are_malformed()
    {
        receiver.Recent.Add(transactions.Select(TestChain.Decode));
        Propose(block);
        var sent = (CompactMessage.Proposal)CompactMessage.FromBytes(proposer.Sent[0].Bytes.Span);

        receiver.Send(new PeerEnvelope(proposer.Self, "compact", new CompactMessage.Missing(block.Id, [64]).ToBytes()));
        var repeated = sent with { Entries = [.. Enumerable.Repeat(sent.Entries[0], 2)] };
        proposer.Send(new PeerEnvelope(receiver.Self, "compact", repeated.ToBytes()));

        Assert.Contains("has no transaction 64", Assert.Single(proposer.Penalties), StringComparison.Ordinal);
        Assert.Contains("names a transaction twice", Assert.Single(receiver.Penalties), StringComparison.Ordinal);
        Assert.Single(receiver.Delivered);
    }

    [Fact]
    public void Envelopes_go_when_they_are_committed_or_the_oldest_of_too_many()
    {
        var recent = new RecentEnvelopes(clock, maxBytes: 3 * transactions[0].Size);
        recent.Add(transactions[..4].Select(TestChain.Decode));
        recent.Remove(chain.Commit(transactions[2]).Receipts);

        Assert.Equal([false, true, false, true], transactions[..4].Select(one => recent.Find(one.GetLeafHash()) is not null));
    }

    private bool Propose(Block proposed)
    {
        var proposal = Proposal.Sign(1, 0, -1, proposed.Id, TestChain.ChainId, TestChain.Validator);
        var addressed = new AddressedMessage(proposal.Proposer, [], new ConsensusMessage.Proposed(proposal, proposed));
        return proposer.Relay.TrySend(receiver.Self, addressed);
    }

    /// <summary>Delivers at once.</summary>
    private sealed class Node : IPeerLink
    {
        private readonly PeerRouter router = new();

        public Node(string name, TimeProvider clock)
        {
            Self = new PeerId(name);
            router.ConnectOutsiders(this);
            Recent = new RecentEnvelopes(clock);
            Relay = new CompactRelay(router, Recent, ConsensusMessage.MaxSize);
            Relay.Listen(_ => true, (_, addressed) =>
            {
                Delivered.Add(((ConsensusMessage.Proposed)addressed.Message).Block!);
                return Task.CompletedTask;
            });
        }

        public Node Other { get; set; } = null!;

        public RecentEnvelopes Recent { get; }

        public CompactRelay Relay { get; }

        public List<PeerEnvelope> Sent { get; } = [];

        public List<Block> Delivered { get; } = [];

        public List<string> Penalties { get; } = [];

        public PeerId Self { get; }

        public IReadOnlyList<PeerId> Peers => [Other.Self];

        public void Send(PeerEnvelope envelope)
        {
            Sent.Add(envelope);
            _ = Other.router.Receive(envelope with { Peer = Self });
        }

        public void Penalize(PeerId peer, Penalty penalty, string reason) => Penalties.Add(reason);

        public void Protect(PeerId peer)
        {
        }

        public bool IsProtected(PeerId peer) => true;
    }
}
