using Vivim.Agents.Auditing;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Auditing;

public sealed class CostAuditTests
{
    private const long NowMs = 100 * TimeSpan.MillisecondsPerDay;

    private readonly CostAudit audit = new(lastSequence: 10, NowMs);

    [Fact]
    public void Each_kind_of_difference_is_found()
    {
        audit.Visit(Charge("changed", 30_000));
        audit.Visit(Charge("hidden", 10_000));
        audit.Visit(new AiCall(Charge("written-off", 90_000)) { Phase = AiCallPhase.WrittenOff });
        Log("changed", 20_000);
        Log("written-off", 10_000);
        Log("deleted", 5);

        Assert.Equal(
            [
                "call changed cost $0.02 by the log, but $0.03 by the keys' report",
                "call written-off cost $0.01 by the log, but $0.09 by the keys' report",
                "entry 1: the keys' report lacks the call deleted",
                "call hidden cost $0.01 by the keys' report, but is not in the log",
            ],
            audit.Finish().Findings);
    }

    [Fact]
    public void Programs_crashes_doubts_pruning_and_earlier_releases_make_no_difference()
    {
        audit.Visit(Charge("plain", 10_000));
        audit.Visit(new AiCall(Charge("program", 20_000)) { Purpose = "", VirtualKey = "app" });
        audit.Visit(new AiCall(Charge("earlier", 10_000)) { Purpose = "", VirtualKey = "for-chat" });
        audit.Visit(new AiCall(Charge("never-sent", 10_000)) { Phase = AiCallPhase.WrittenOff, Reason = "NOT_SETTLED" });
        audit.Visit(new AiCall(Charge("settled-by-hand", 10_000)) { Reason = "NOT_SETTLED" });
        audit.Visit(Charge("crashed", 10_000));
        audit.Visit(new DecisionLogEntry(Begin("pruned")) { AtMs = 1 });
        Log("plain", 10_000);
        Log("settled-by-hand", 7);
        audit.Visit(Begin("crashed"));
        audit.Visit(new DecisionLogEntry(Begin("during-the-audit")) { Sequence = 11 });

        var check = audit.Finish();

        Assert.Empty(check.Findings);
        Assert.Equal("keys report: $0.07; logged: $0.01, programs: $0.02, settled outside the log: $0.04", check.Summary);
    }

    [Fact]
    public void A_restore_excuses_only_the_calls_around_its_backup()
    {
        audit.Visit(new DecisionLogEntry(Begin("long-before")) { AtMs = NowMs - TimeSpan.MillisecondsPerDay });
        audit.Visit(Begin("torn"));
        audit.Visit(new DecisionLogEntry { Kind = DecisionLogKind.Restored, AtMs = NowMs + 1 });
        audit.Visit(new DecisionLogEntry(Begin("after")) { AtMs = NowMs + 2 });

        Assert.Equal(["long-before", "after"], audit.Finish().Findings.Select(finding => finding.Split(' ')[^1]));
    }

    private static AiCall Charge(string id, long micros) =>
        new() { Id = id, AtMs = NowMs, Purpose = "chat", Phase = AiCallPhase.Done, CostMicros = micros };

    private static DecisionLogEntry Begin(string id) =>
        new() { Sequence = 1, Kind = DecisionLogKind.ModelCall, CallId = id, AtMs = NowMs };

    private void Log(string id, long micros)
    {
        audit.Visit(Begin(id));
        audit.Visit(new DecisionLogEntry(Begin(id)) { Kind = DecisionLogKind.ModelCost, CostMicros = micros });
    }
}
