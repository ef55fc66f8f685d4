using Vivim.Agents.Ai.Keys;
using Vivim.Agents.Ai.Settings;
using Vivim.Agents.Runtime;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Auditing;

/// <summary>Reconciles the log with the keys' ledger, call by call. It must see the whole ledger before the log.</summary>
/// <param name="lastSequence">The log's end before the ledger was read. Later calls may be missing there.</param>
/// <param name="deletedThroughMs">The time of the last deleted entry. Earlier calls may be missing in the log.</param>
internal sealed class CostAudit(long lastSequence, long nowMs, long? deletedThroughMs = null)
{
    /// <summary>A backup copies the ledger and the log one after the other, so its last calls may be in only one.</summary>
    private const long BackupSkewMs = TimeSpan.MillisecondsPerHour;

    private readonly Findings findings = new("costs");

    /// <summary>The ledger's entries of the node's own calls, until the log shows their cost.</summary>
    private readonly Dictionary<string, Charge> charges = new(StringComparer.Ordinal);

    private readonly List<DecisionLogEntry> uncharged = [];
    private readonly List<(DecisionLogEntry Entry, Charge Charge)> differing = [];
    private readonly List<(long FromMs, long ToMs)> restores = [];
    private long prunedBeforeMs = nowMs - (AiSettings.LeastKeepCallsDays * TimeSpan.MillisecondsPerDay);
    private long lastEntryMs;
    private long programMicros;
    private long loggedMicros;
    private long ledgerOnlyMicros;

    /// <summary>What the ledger has charged for the node's own calls.</summary>
    public long OwnMicros { get; private set; }

    public void Visit(AiCall call)
    {
        prunedBeforeMs = Math.Min(prunedBeforeMs, call.AtMs);
        if (call.VirtualKey.Length > 0 && !call.VirtualKey.StartsWith(Allocations.Prefix, StringComparison.Ordinal))
        {
            programMicros += call.CostMicros;
            return;
        }

        OwnMicros += call.CostMicros;

        // An entry without a purpose was written by 0.1, or stands for what a restore has lost.
        if (call.Purpose.Length == 0) ledgerOnlyMicros += call.CostMicros;
        else charges[call.Id] = new Charge(call.AtMs, call.CostMicros, Classify(call));
    }

    public void Visit(DecisionLogEntry entry)
    {
        if (entry.Kind == DecisionLogKind.Restored) restores.Add((lastEntryMs - BackupSkewMs, entry.AtMs));
        lastEntryMs = entry.AtMs;
        if (entry.CallId.Length == 0) return;
        if (!charges.TryGetValue(entry.CallId, out var charge))
        {
            var isKept = entry.AtMs > prunedBeforeMs + TimeSpan.MillisecondsPerDay;
            if (entry.Kind == DecisionLogKind.ModelCall && isKept && entry.Sequence <= lastSequence) uncharged.Add(entry);
        }
        else if (entry.Kind == DecisionLogKind.ModelCall)
        {
            charges[entry.CallId] = charge with { IsLogged = true };
        }
        else if (charge.Basis != ChargeBasis.Other)
        {
            charges.Remove(entry.CallId);
            loggedMicros += entry.CostMicros;
            if (entry.CostMicros != charge.Micros) differing.Add((entry, charge));
        }
    }

    public AuditCheck Finish()
    {
        foreach (var (entry, charge) in differing)
        {
            if (charge.Basis == ChargeBasis.WriteOff && IsTornByRestore(entry.AtMs))
            {
                ledgerOnlyMicros += charge.Micros - entry.CostMicros;
                continue;
            }

            findings.Add($"call {entry.CallId} cost {Dollars.Format(entry.CostMicros)} by the log, "
                + $"but {Dollars.Format(charge.Micros)} by the keys' report");
        }

        foreach (var entry in uncharged.Where(entry => !IsTornByRestore(entry.AtMs)))
        {
            findings.Add($"entry {entry.Sequence}: the keys' report lacks the call {entry.CallId}");
        }

        foreach (var (id, charge) in charges.Where(one => one.Value.Micros > 0))
        {
            // After a crash or a doubt, only the ledger learns the cost.
            var isExplained = charge.IsLogged || charge.Basis != ChargeBasis.Usage || IsTornByRestore(charge.AtMs);
            if (isExplained || charge.AtMs <= deletedThroughMs) ledgerOnlyMicros += charge.Micros;
            else findings.Add($"call {id} cost {Dollars.Format(charge.Micros)} by the keys' report, but is not in the log");
        }

        return findings.ToCheck(
            $"keys report: {Dollars.Format(OwnMicros + programMicros)}; logged: {Dollars.Format(loggedMicros)}, "
            + $"programs: {Dollars.Format(programMicros)}, settled outside the log: {Dollars.Format(ledgerOnlyMicros)}");
    }

    private static ChargeBasis Classify(AiCall call) => call switch
    {
        { Phase: AiCallPhase.Done, Reason: "" } => ChargeBasis.Usage,
        { Phase: AiCallPhase.WrittenOff } => ChargeBasis.WriteOff,
        _ => ChargeBasis.Other,
    };

    private bool IsTornByRestore(long atMs) => restores.Exists(restore => atMs >= restore.FromMs && atMs <= restore.ToMs);

    private enum ChargeBasis
    {
        /// <summary>The provider's own count.</summary>
        Usage,
        WriteOff,

        /// <summary>The call is open or has failed, or an operator has settled it.</summary>
        Other,
    }

    private readonly record struct Charge(long AtMs, long Micros, ChargeBasis Basis, bool IsLogged = false);
}
