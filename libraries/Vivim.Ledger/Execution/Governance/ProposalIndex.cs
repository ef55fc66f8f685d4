using Vivim.Ledger.State;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>A proposal that is being voted on, or is queued.</summary>
public readonly record struct OpenProposal(ulong Id, Did Proposer);

/// <summary>How many proposals there have been, and which are open.</summary>
/// <param name="Open">Ascending by id.</param>
public sealed record ProposalIndex(ulong Count, IReadOnlyList<OpenProposal> Open)
{
    private const int MaxOpen = 64;
    private const int MaxOpenOfProposer = 4;

    /// <summary>Only for validators' expedited proposals, so that a flood cannot keep a cancellation out.</summary>
    private const int ReservedSlots = 8;

    private const int OpenPerDoubling = 8;

    /// <summary>Reads it, which is empty before the first proposal.</summary>
    public static ProposalIndex Read(IStateReader state)
    {
        if (state.Get(GovernanceKey.ProposalIndex) is not { } bytes) return new ProposalIndex(0, []);
        var reader = new CanonicalReader(bytes);
        var count = reader.U64();
        var open = new OpenProposal[reader.Count(MaxOpen + ReservedSlots, 8 + Did.Size)];
        for (var i = 0; i < open.Length; i++) open[i] = new OpenProposal(reader.U64(), Did.Decode(ref reader));
        return new ProposalIndex(count, open);
    }

    /// <summary>Returns the smallest deposit of the next proposal.</summary>
    public ulong GetDeposit(GovernanceParameters parameters) => parameters.MinDeposit << (Open.Count / OpenPerDoubling);

    internal bool HasSlot(Did proposer, bool mayUseReserve) =>
        Open.Count < MaxOpen + (mayUseReserve ? ReservedSlots : 0)
        && Open.Count(open => open.Proposer == proposer) < MaxOpenOfProposer + (mayUseReserve ? 1 : 0);

    internal ProposalIndex Add(in Did proposer) => new(Count + 1, [.. Open, new OpenProposal(Count + 1, proposer)]);

    internal ProposalIndex Remove(ulong id) => this with { Open = [.. Open.Where(open => open.Id != id)] };

    internal void Write(WriteSet state)
    {
        var writer = new CanonicalWriter().U64(Count).U32((uint)Open.Count);
        foreach (var open in Open) open.Proposer.Encode(writer.U64(open.Id));
        state.Set(GovernanceKey.ProposalIndex, writer.ToArray());
    }
}
