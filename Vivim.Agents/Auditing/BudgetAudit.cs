using Vivim.Agents.Runtime;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Auditing;

/// <summary>What the keys' ledger has charged an agent on one UTC day.</summary>
internal sealed record DailySpend(string Agent, DateOnly Day, long Micros);

/// <summary>Compares the keys' ledger with the budgets under which the log says that models were called.</summary>
/// <param name="deletedThroughMs">The time of the last deleted entry. The days up to it cannot be checked.</param>
internal sealed class BudgetAudit(long? deletedThroughMs = null)
{
    /// <summary>A call is charged to the day of its reservation, which comes shortly before its entry.</summary>
    private const long ReservationLeadMs = 60_000;

    private readonly Dictionary<(string Agent, long Day), long> budgets = [];
    private long calls;

    public void Visit(DecisionLogEntry entry)
    {
        if (entry.Kind != DecisionLogKind.ModelCall) return;
        calls++;
        foreach (var atMs in (long[])[entry.AtMs - ReservationLeadMs, entry.AtMs])
        {
            var key = (entry.Agent, GetDayNumber(atMs));
            budgets[key] = Math.Max(budgets.GetValueOrDefault(key), entry.DailyBudgetMicros);
        }
    }

    /// <param name="spentMicros">What all of the node's own calls have cost, the assistants' too.</param>
    public AuditCheck Finish(IReadOnlyList<DailySpend> spending, long spentMicros)
    {
        var findings = new Findings("budgets");
        var firstDay = deletedThroughMs is { } deletedMs ? GetDayNumber(deletedMs) + 1 : 0;
        foreach (var spend in spending.Where(spend => spend.Micros > 0 && spend.Day.DayNumber >= firstDay))
        {
            var fact = $"{spend.Agent} spent {Dollars.Format(spend.Micros)} on {spend.Day:O}";
            if (!budgets.TryGetValue((spend.Agent, spend.Day.DayNumber), out var budget))
                findings.Add($"{fact}, but logged no call");
            else if (spend.Micros > budget)
                findings.Add($"{fact}, above its budget of {Dollars.Format(budget)}");
        }

        return findings.ToCheck($"model calls: {calls}, spent: {Dollars.Format(spentMicros)}");
    }

    private static long GetDayNumber(long atMs) =>
        DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber + (atMs / TimeSpan.MillisecondsPerDay);
}
