using Vivim.Agents.Auditing;
using Vivim.Agents.Decisions;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Auditing;

/// <summary>Logs that no correct node writes.</summary>
public sealed class AuditTests
{
    private readonly ApprovalAudit approvals = new("chain");
    private readonly Decision decision = new()
    {
        Id = 2,
        Agent = "a",
        Call = new() { Tool = "lock", Arguments = "{}" },
        Level = AutonomyLevel.Autonomous,
        Effect = ToolEffect.Reversible,
        Confidence = 1,
    };

    public AuditTests()
    {
        decision.Digest = decision.ComputeDigest();
        approvals.Visit(new() { Kind = DecisionLogKind.AgentStarted, Agent = "a" });
    }

    [Theory]
    [InlineData("the level is advisory")]
    [InlineData("the act is irreversible")]
    [InlineData("the confidence is not above 0.9")]
    [InlineData("another call")]
    [InlineData("invalid approval")]
    [InlineData("enough valid votes")]
    [InlineData("during a stop")]
    [InlineData("repeated without an approval")]
    public void An_act_without_authority_is_found(string fault)
    {
        Dictionary<string, Action> faults = new()
        {
            ["the level is advisory"] = () => decision.Level = AutonomyLevel.Advisory,
            ["the act is irreversible"] = () => decision.Effect = ToolEffect.Irreversible,
            ["the confidence is not above 0.9"] = () => decision.Confidence = 0.9,
            ["another call"] = () => decision.Call.Arguments = """{"all":true}""",
            ["invalid approval"] = () => decision.Approval = new() { By = "ann", Digest = decision.Digest, ExpiresMs = 9 },
            ["enough valid votes"] = () => decision.Votes.Add(new AgentVote { Weight = 1, Approves = true }),
            ["during a stop"] = () => approvals.Visit(new() { Kind = DecisionLogKind.EmergencyStop }),
            ["repeated without an approval"] = Run,
        };

        faults[fault]();
        Run();

        Assert.Matches(fault, Assert.Single(approvals.Finish().Findings));
    }

    [Fact]
    public void An_extensions_act_is_found_only_during_a_stop()
    {
        var act = new DecisionLogEntry { Sequence = 7, Kind = DecisionLogKind.ExtensionAct, By = "the extension herald" };

        approvals.Visit(act);
        approvals.Visit(new() { Kind = DecisionLogKind.EmergencyStop });
        approvals.Visit(act);

        Assert.Equal(["entry 7: the extension herald has acted during a stop"], approvals.Finish().Findings);
    }

    [Theory]
    [InlineData(40, 1)]
    [InlineData(13, 0)]
    public void A_planted_bias_is_reported_and_chance_is_not(int labeledOfHundred, int findings)
    {
        var audit = new DisparityAudit();
        var sequence = 0;
        for (var post = 0; post < 500; post++)
        {
            var task = new AgentTask { Id = $"{post}", Cohorts = { ["script"] = post < 100 ? "Arabic" : "Latin" } };
            var isLabeled = post < 100 ? post < labeledOfHundred : post % 10 == 0;

            // Two labels on one post count once.
            foreach (var call in isLabeled ? [decision.Call, decision.Call] : new ToolCall?[1])
            {
                sequence++;
                audit.Visit(new()
                {
                    Sequence = sequence,
                    Decision = new() { Id = sequence, Agent = "a", Task = task, Call = call },
                });
            }
        }

        const string Finding = "a proposes an act for 40 of 100 tasks with script Arabic, but 40 of 400 others";
        Assert.Equal(Enumerable.Repeat(Finding, findings), audit.Finish().Findings);
    }

    [Fact]
    public void Spending_above_the_budget_or_outside_the_log_is_found()
    {
        var audit = new BudgetAudit();
        var day = new DateOnly(1970, 1, 1);
        audit.Visit(new() { Kind = DecisionLogKind.ModelCall, Agent = "a", AtMs = 100_000, DailyBudgetMicros = 500_000 });

        var check = audit.Finish([new("a", day, 500_000), new("a", day, 500_001), new("b", day, 10_000)], 1_010_001);

        Assert.Equal(
            ["a spent $0.500001 on 1970-01-01, above its budget of $0.50", "b spent $0.01 on 1970-01-01, but logged no call"],
            check.Findings);
    }

    private void Run()
    {
        decision.MoveTo(DecisionState.Scheduled, "");
        approvals.Visit(new() { Kind = DecisionLogKind.Decision, Decision = decision.Clone() });
        decision.Start(deadlineMs: 1);
        approvals.Visit(new() { Kind = DecisionLogKind.Decision, Decision = decision.Clone() });
    }
}
