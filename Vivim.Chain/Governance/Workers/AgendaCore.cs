using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.State;
using Vivim.Protocol.Keys;

namespace Vivim.Chain.Governance.Workers;

/// <summary>The next step of an open proposal, and when this cluster sends it.</summary>
internal sealed record ProposalStep(ulong ProposalId, long SendAtMs);

/// <summary>What one state of the chain asks of this cluster.</summary>
/// <param name="Executor">The own validator that sends the steps, or null if none is in the set.</param>
/// <param name="Steps">The earliest first.</param>
/// <param name="Unsignalled">The own validators that have not signalled the planned upgrade.</param>
/// <param name="Orders">The ids of the recently executed proposals that address operators, oldest first.</param>
internal sealed record Agenda(
    ChainTip Tip,
    PublicKey? Executor,
    IReadOnlyList<ProposalStep> Steps,
    IReadOnlyList<PublicKey> Unsignalled,
    IReadOnlyList<ulong> Orders);

/// <summary>Derives the worker's duties from the state alone, so a new incarnation needs no memory of the last.</summary>
internal static class AgendaCore
{
    /// <summary>
    /// The worker remembers a finished task for seven days. An order must expire before that, or it would run again.
    /// </summary>
    private const long OrderLifetimeMs = 3 * 24 * 3_600_000;

    /// <summary>
    /// Each operator could send every step. They wait by their place in the set, so that mostly one does.
    /// </summary>
    private const int BlocksPerPlace = 2;

    private const int MaxPlaces = 5;

    public static Agenda Read(IStateReader state, ChainTip tip, IReadOnlyList<PublicKey> ownKeys)
    {
        var validators = tip.Validators;
        var active = ownKeys.Where(key => validators.IndexOf(key) >= 0).OrderBy(validators.IndexOf).ToList();
        var place = active.Count == 0 ? 0 : Math.Min(validators.IndexOf(active[0]), MaxPlaces);
        var blocksPerPlace = BlocksPerPlace + (tip.Mined?.Rules.Depth ?? 0);
        var delayMs = place * blocksPerPlace * (long)tip.System.Parameters.BlockIntervalMs;

        var steps = ProposalIndex.Read(state).Open
            .Select(open => new ProposalStep(open.Id, ProposalRecord.Require(state, open.Id).DueMs + delayMs))
            .OrderBy(step => step.SendAtMs);
        var orders = OperatorOrders.Read(state)
            .Where(id => tip.TimeMs - ProposalRecord.Require(state, id).EndedMs < OrderLifetimeMs);
        var unsignalled = tip.System.Upgrade is { } plan ? active.FindAll(key => !plan.IsSignalledBy(state, key)) : [];
        return new Agenda(tip, active.Count == 0 ? null : active[0], [.. steps], unsignalled, [.. orders]);
    }
}
