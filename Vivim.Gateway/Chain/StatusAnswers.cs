using System.Runtime.CompilerServices;
using Google.Protobuf;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Gateway.Clustering;
using Vivim.Gateway.Health;
using Vivim.Gateway.Rpc;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Chain;

/// <summary>What everybody asks again and again, as messages. The large ones are made once and shared: nobody may change them.</summary>
internal sealed class StatusAnswers(
    Offered<IChain> chain, Offered<ClusterIdentity> cluster, IReadiness readiness, TimeProvider clock)
{
    private readonly ConditionalWeakTable<ValidatorList, ListValidatorsResponse> lists = [];
    private GetGenesisResponse? genesis;

    /// <summary>The genesis, which never changes.</summary>
    public GetGenesisResponse Genesis =>
        genesis ??= new()
        {
            Genesis = ByteString.CopyFrom(chain.Value.Genesis.ToJson()),
            FullGenesis = chain.Value.Genesis.Tokens is null ? ByteString.Empty : ByteString.CopyFrom(chain.Value.Genesis.ToJson()),
            GenesisHash = chain.Value.Genesis.Hash.ToString(),
        };

    /// <summary>Where the node is.</summary>
    public async Task<GetStatusResponse> Status(CancellationToken cancellation)
    {
        var status = await chain.Value.Status.Read(cancellation);
        var answer = status.Ledger is { } ledger ? Describe(ledger) : new GetStatusResponse();
        answer.ChainId = chain.Value.Genesis.ChainId;
        answer.GenesisHash = Genesis.GenesisHash;
        answer.Height = Math.Max(answer.Height, status.Newest);
        answer.OldestHeight = status.Oldest;
        answer.PoolPending = (ulong)status.PoolPending;
        answer.PoolSilent = (uint)status.PoolSilent;
        answer.NetworkHeight = Math.Max(answer.Height, status.Sync?.NetworkHeight ?? 0);
        answer.CatchUpMs = status.Sync?.Remaining is { } remaining ? (long)remaining.TotalMilliseconds : -1;
        answer.Mining = chain.Value.Heads?.View.ToMessage();
        answer.ClusterId = cluster.Value.Id;
        answer.NodeVersion = ProgramVersion.Full;
        var health = readiness.Health;
        answer.Problems.AddRange(health.Problems);
        answer.Warnings.AddRange(health.Warnings);
        return answer;
    }

    /// <summary>The validators of the next heights.</summary>
    public async Task<ListValidatorsResponse> Validators(CancellationToken cancellation) => lists.GetValue(
        await chain.Value.Validators.List(cancellation),
        static list => new ListValidatorsResponse
        {
            Height = list.Height,
            Validators = { list.Validators.Select(ToMessage) },
            Proposals = { list.Proposals.Select(ToMessage) },
        });

    private GetStatusResponse Describe(LedgerStatus ledger) => new()
    {
        Height = ledger.Tip.Height,
        Slot = ledger.Tip.HasBlocksOnDemand ? ledger.Tip.NextSlot : 0,
        BlockId = ledger.Tip.BlockId.ToString(),
        BlockTimeMs = ledger.Tip.TimeMs,
        StateRoot = ledger.Tip.StateRoot.ToString(),
        CertifiedHeight = ledger.CertifiedHeight ?? 0,
        CertifiedStateRoot = ledger.CertifiedRoot?.ToString() ?? "",
        RulesVersion = ledger.Tip.System.RulesVersion,
        NextRulesHeight = ledger.NextRulesHeight ?? 0,
        WorkBits = ledger.Tip.System.Work.Bits(ledger.Tip.System.Parameters),
        WorkAnchor = ledger.Tip.System.Work.Anchor is { IsZero: false } anchor ? anchor.ToString() : "",
        Validators = (uint)ledger.Tip.Validators.Count,
        StateKeys = (ulong)ledger.StateKeys,
        TimeAheadMs = (long)ledger.Tip.AheadOf(clock.GetUtcNow().ToUnixTimeMilliseconds()).TotalMilliseconds,
    };

    private static ValidatorEntry ToMessage(ListedValidator validator) => new()
    {
        Validator = Messages.DidOf(validator.Key),
        Power = validator.Power,
        NextPower = validator.NextPower,
        IsNextProposer = validator.IsNextProposer,
        JailHeight = validator.JailHeight,
        IsCapped = validator.IsCapped,
    };

    private static Protocol.V1.ProposalEntry ToMessage(ListedProposal listed) => new()
    {
        Proposer = Messages.DidOf(listed.Proposer),
        ProposalId = listed.Proposal.Id.ToString(),
        Validator = Messages.DidOf(listed.Proposal.Validator),
        Power = listed.Proposal.Power,
        ExpiryHeight = listed.ExpiryHeight,
        Approvals = { listed.Proposal.Approvals.Select(Messages.DidOf) },
        ApprovedPower = listed.ApprovedPower,
        NeededPower = listed.NeededPower,
    };
}
