using Vivim.Ledger.Execution.Tokens;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>A change that has passed. <paramref name="Height"/> is the first height with the new value.</summary>
public sealed record ScheduledChange(ulong ProposalId, string Name, ulong Value, ulong Height)
{
    internal Parameter Parameter => Invariant.Present(ParameterRegistry.Find(Name), "inclusion refuses unknown names");
}

/// <summary>
/// The parameter changes that await their heights. A change enters only if the parameters fit each other after it and
/// after every later change, so applying one cannot fail.
/// </summary>
public static class ParameterSchedule
{
    private const int MaxChanges = 64;

    /// <summary>Lists the changes in the order in which they apply.</summary>
    public static List<ScheduledChange> Read(IStateReader state) => state.ReadList(
        GovernanceKey.ScheduledChanges,
        static (ref CanonicalReader reader) =>
            new ScheduledChange(reader.U64(), reader.Text(64), reader.U64(), reader.U64()));

    /// <summary>Returns the value that a change would replace, after the changes that are scheduled before it.</summary>
    internal static ulong GetOldValue(ScheduledChange change, BlockEffects block) =>
        Read(block.State).LastOrDefault(other => other.Name == change.Name && other.Height <= change.Height)?.Value
        ?? change.Parameter.Get(block.AllParameters);

    internal static ReceiptCode Add(ScheduledChange change, BlockEffects block)
    {
        List<ScheduledChange> changes = [.. Read(block.State).Append(change).OrderBy(one => one.Height)];
        if (changes.Count > MaxChanges) return ReceiptCode.ScheduleImpossible;

        var parameters = block.AllParameters;
        foreach (var next in changes)
        {
            parameters = next.Parameter.Set(parameters, next.Value);
            if (ParameterRegistry.FindConflict(parameters) is not null) return ReceiptCode.ParametersConflict;
        }

        if (IsUnpayableDeposit(change, block)) return ReceiptCode.ParametersConflict;
        Write(block.State, changes);
        return ReceiptCode.Ok;
    }

    /// <summary>Writes the parameters of the next height.</summary>
    internal static void Finish(BlockEffects block, in Hash256 parentId)
    {
        var changes = Read(block.State);
        var due = changes.FindAll(change => change.Height <= block.Height + 1);
        if (due.Count == 0) return;

        var parameters = block.AllParameters;
        foreach (var change in due)
        {
            parameters = change.Parameter.Set(parameters, change.Value);
            var proposal = ProposalRecord.Require(block.State, change.ProposalId);
            block.Emit(LedgerEventType.ParameterChanged, proposal, change.ProposalId, change.Value);
        }

        if (parameters.Chain.MaxEvidenceAge > block.Parameters.MaxEvidenceAge)
        {
            block.State.Set(StakeKey.EvidenceFloor, new CanonicalWriter(8).U64(block.OldestEvidenceSlot).ToArray());
        }

        Write(block.State, changes[due.Count..]);
        block.State.Set(StateKey.Parameters, block.Rules.Encode(parameters.Chain));
        block.State.SetParameters(parameters.Governance);
        WorkBook.Reprice(block, parameters.Chain, parentId);
    }

    /// <summary>If only the treasury could pay the deposit, no proposal could ever lower it again.</summary>
    private static bool IsUnpayableDeposit(ScheduledChange change, BlockEffects block)
    {
        var treasury = block.State.GetTreasury();
        var current = block.AllParameters;
        var deposit = change.Parameter.Set(current, change.Value).Governance.MinDeposit;
        return deposit > current.Governance.MinDeposit && deposit > treasury.Supply - treasury.Balance;
    }

    private static void Write(WriteSet state, IReadOnlyList<ScheduledChange> changes) => state.WriteList(
        GovernanceKey.ScheduledChanges,
        changes,
        static (change, writer) => writer.U64(change.ProposalId).Text(change.Name).U64(change.Value).U64(change.Height));
}
