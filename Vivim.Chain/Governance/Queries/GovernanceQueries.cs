using Google.Protobuf;
using Vivim.Chain.Queries;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Ledger.State;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Governance.Queries;

/// <summary>
/// Reads tokens and proposals, as governance.proto describes. Each answer is of one height. <c>caller</c> names whose
/// turn a read takes. Thread-safe.
/// </summary>
public sealed class GovernanceQueries(IChain chain)
{
    private const int DefaultPageSize = 20;
    private const int MaxPageSize = 50;

    /// <summary>Reads the parameters, the supply and what is scheduled.</summary>
    public async Task<V1.GetGovernanceResponse> GetOverview(string caller, CancellationToken cancellation) =>
        (await chain.State.Read(caller, OverviewMessages.Describe, cancellation)).Value;

    /// <summary>Reads a balance.</summary>
    /// <exception cref="CallRefusedException">NOT_YET_CERTIFIED.</exception>
    public async Task<V1.GetBalanceResponse> GetBalance(string caller, Did did, bool prove, CancellationToken cancellation)
    {
        var (balance, height, proof) = await chain.State.Read(caller, prove, state => state.GetBalance(did), cancellation);
        return new V1.GetBalanceResponse
        {
            Balance = balance,
            Height = height,
            Proof = ByteString.CopyFrom(proof?.ToBytes() ?? []),
        };
    }

    /// <summary>Lists one page of proposals, newest first.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT: the page is too large.</exception>
    public async Task<V1.ListProposalsResponse> ListProposals(
        string caller, V1.ListProposalsRequest request, CancellationToken cancellation)
    {
        if (request.PageSize > MaxPageSize)
        {
            throw ErrorReason.InvalidArgument.Because($"a page has at most {MaxPageSize} items");
        }

        return (await chain.State.Read(caller, (state, tip) => ReadPage(state, tip, request), cancellation)).Value;
    }

    /// <summary>Reads a proposal and its electors.</summary>
    /// <exception cref="CallRefusedException">PROPOSAL_NOT_FOUND.</exception>
    public async Task<V1.GetProposalResponse> GetProposal(string caller, ulong id, CancellationToken cancellation)
    {
        var answer = await chain.State.Read(caller, (state, tip) => ReadProposal(state, tip, id), cancellation);
        return answer.Value
            ?? throw ErrorReason.ProposalNotFound.Because($"there is no proposal {id}; see: vivim gov list");
    }

    private static V1.ListProposalsResponse ReadPage(IStateReader state, ChainTip tip, V1.ListProposalsRequest request)
    {
        var size = request.PageSize == 0 ? DefaultPageSize : (int)request.PageSize;
        var index = ProposalIndex.Read(state);
        var newest = request.BeforeId == 0 ? index.Count : Math.Min(index.Count, request.BeforeId - 1);
        var candidates = request.OnlyOpen
            ? index.Open.Select(open => open.Id).Where(id => id <= newest).Reverse()
            : CountDown(newest);
        var ids = candidates.Take(size + 1).ToList();
        return new V1.ListProposalsResponse
        {
            Proposals = { ids.Take(size).Select(id => ProposalMessages.Describe(ProposalRecord.Require(state, id), state)) },
            NextBeforeId = ids.Count > size ? ids[size - 1] : 0,
            Height = tip.Height,
        };
    }

    private static V1.GetProposalResponse? ReadProposal(IStateReader state, ChainTip tip, ulong id)
    {
        if (ProposalRecord.Read(state, id) is not { } proposal) return null;
        return new V1.GetProposalResponse
        {
            Proposal = ProposalMessages.Describe(proposal, state),
            Electors = { Electorate.List(state, id).Select(elector => ProposalMessages.Describe(elector, state)) },
            Height = tip.Height,
        };
    }

    private static IEnumerable<ulong> CountDown(ulong from)
    {
        for (var id = from; id > 0; id--) yield return id;
    }
}
