using Akka.Actor;
using Akka.Cluster.Sharding;
using Vivim.Chain.Consensus;
using Vivim.Chain.Ledger;
using Vivim.Ledger;
using Vivim.Ledger.Execution.Elections;
using Vivim.Ledger.Execution.Slots;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Chain.Queries;

/// <summary>A validator of the next height or of the one after it, or a jailed one.</summary>
/// <param name="JailHeight">The height of its jailing; 0 where it is free.</param>
public sealed record ListedValidator(PublicKey Key, ulong Power, ulong NextPower, bool IsNextProposer, ulong JailHeight)
{
    /// <summary>Whether its power is capped, because it had not signed lately.</summary>
    public bool IsCapped { get; init; }
}

/// <summary>An open proposal to change the validators, and the voting power that agrees to it.</summary>
/// <param name="ExpiryHeight">The height up to which it surely lasts.</param>
public sealed record ListedProposal(
    PublicKey Proposer, ValidatorProposal Proposal, ulong ApprovedPower, ulong NeededPower, ulong ExpiryHeight);

/// <summary>The validators and open proposals of one height.</summary>
public sealed record ValidatorList(ulong Height, IReadOnlyList<ListedValidator> Validators, IReadOnlyList<ListedProposal> Proposals);

/// <summary>Reads who validates, and on which member.</summary>
public sealed class ValidatorQueries(ActorSystem system, IActorRef ledger, IChainReader chain, TimeProvider clock)
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(2);

    private readonly SharedAnswer<ValidatorList> list = new(() => ledger.Read(ReadList), TimeSpan.MaxValue, clock);

    /// <summary>The list of the next height. It is made once for each height, and all callers share it.</summary>
    public Task<ValidatorList> List(CancellationToken cancellation) => list.Get(chain.Heights().Newest, cancellation);

    /// <summary>The validators that run on a member of the cluster; null where the member does not answer within 2 s.</summary>
    public async Task<IReadOnlyList<PublicKey>?> HostedBy(Address member, CancellationToken cancellation)
    {
        try
        {
            var region = system.ActorSelection(new RootActorPath(member) / "system" / "sharding" / ValidatorDelivery.Region);
            var state = await region.Ask<CurrentShardRegionState>(GetShardRegionState.Instance, AnswerLimit, cancellation);
            return [.. state.Shards.SelectMany(shard => shard.EntityIds).Select(ValidatorEntity.KeyOf)];
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    private static ValidatorList ReadList(NodeLedger ledger)
    {
        var (height, now, next) = (ledger.Tip.Height + 1, ledger.Tip.Validators, ledger.Tip.NextValidators);
        PublicKey? proposer = ledger.Tip.Mined is null ? ledger.Tip.Proposers.Proposer(0) : null;
        var jailed = All(StateKey.JailsPrefix).ToDictionary(row => row.Key, row => new CanonicalReader(row.Value).U64());
        var capped = CappedValidators.Read(ledger.State).ToHashSet();
        var validators = KeysOf(now).Union(KeysOf(next)).Union(jailed.Keys).Order()
            .Select(key => new ListedValidator(key, PowerOf(now, key), PowerOf(next, key), key == proposer, jailed.GetValueOrDefault(key))
            {
                IsCapped = capped.Contains(key),
            });
        var proposals =
            from row in All(StateKey.ProposalsPrefix)
            let proposal = ValidatorProposal.FromBytes(row.Value)
            let lastSlot = Pace.RecallSlot(ledger.State, proposal.ProposalHeight) + ValidatorProposal.LifetimeSlots
            where ledger.Tip.NextSlot <= lastSlot
            let approved = proposal.Approvals.Aggregate(0UL, (sum, key) => sum + PowerOf(now, key))
            select new ListedProposal(row.Key, proposal, approved, now.QuorumPower, ledger.Tip.GetEarliestHeight(lastSlot));
        return new ValidatorList(height, [.. validators], [.. proposals]);

        IEnumerable<(PublicKey Key, byte[] Value)> All(byte[] prefix) =>
            ledger.Range(prefix, [], int.MaxValue, certified: false).Select(row => (StateKey.ParseValidator(row.Key), row.Value));
    }

    private static IEnumerable<PublicKey> KeysOf(ValidatorSet set) => Enumerable.Range(0, set.Count).Select(i => set[i].Key);

    private static ulong PowerOf(ValidatorSet set, PublicKey key) => set.IndexOf(key) is >= 0 and var index ? set[index].Power : 0;
}
