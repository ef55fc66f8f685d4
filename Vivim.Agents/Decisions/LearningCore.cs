using Vivim.Agents.Forms.V1;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Decisions;

/// <summary>How feedback and outcomes change an agent's later choices (docs/guides/agents.md#approve-a-decision).</summary>
internal static class LearningCore
{
    /// <summary>Stands in place of a model's name where a classifier suspects a post.</summary>
    public const string Classifier = "classifier";

    /// <summary>The same where a pattern does, such as many copies.</summary>
    public const string Patterns = "patterns";

    private const int MaxScore = 10;
    private const int PriorityPerPoint = 5;
    private const decimal ConfidencePerPoint = 0.02m;

    /// <summary>Failures this old are forgotten, so that one long outage does not take a remedy away for good.</summary>
    private const long FailureMemoryMs = TimeSpan.MillisecondsPerDay;

    /// <summary>Sets a decision's feedback. It replaces any earlier one, so that a decision counts once.</summary>
    public static void Rate(AgentRecord agent, Decision decision, DecisionFeedback feedback)
    {
        var lesson = GetOrAddLesson(agent, decision);

        // False suspicions are expected, and must not take the confidence from the operator's own rules.
        if (decision.DecidedBy is not (Classifier or Patterns))
        {
            lesson.Score = Math.Clamp(lesson.Score + Score(feedback) - Score(decision.Feedback), -MaxScore, MaxScore);
        }

        decision.Feedback = feedback;
    }

    /// <summary>Learns from a decision that is done or has failed.</summary>
    public static void RecordOutcome(AgentRecord agent, Decision decision, long nowMs)
    {
        var lesson = GetOrAddLesson(agent, decision);
        var isDone = decision.State == DecisionState.Done;
        lesson.Failures = isDone ? 0 : CountFailures(lesson, nowMs) + 1;
        lesson.FailedMs = isDone ? 0 : nowMs;
    }

    public static int AdjustPriority(AgentRecord agent, AgentTask task) => task.Priority
        + (PriorityPerPoint * agent.Lessons.Where(lesson => lesson.Capability == task.Capability).Sum(lesson => lesson.Score));

    /// <summary>
    /// Lessons only ever lower a confidence, so that no amount of praise widens what an agent does alone.
    /// </summary>
    public static double AdjustConfidence(AgentRecord agent, Decision decision, long nowMs)
    {
        if (FindLesson(agent, decision) is not { } lesson) return decision.Confidence;
        var points = Math.Max(0, -lesson.Score) + CountFailures(lesson, nowMs);

        // In binary floating point, a result of exactly the threshold could land just above it.
        return (double)Math.Max(0, (decimal)decision.Confidence - (points * ConfidencePerPoint));
    }

    /// <summary>Returns 1 for good, -1 for bad and 0 for no feedback.</summary>
    public static int Score(DecisionFeedback? feedback) => feedback switch
    {
        null => 0,
        { Good: true } => 1,
        _ => -1,
    };

    private static uint CountFailures(AgentLesson lesson, long nowMs) =>
        nowMs - lesson.FailedMs < FailureMemoryMs ? lesson.Failures : 0;

    private static AgentLesson? FindLesson(AgentRecord agent, Decision decision) => agent.Lessons.FirstOrDefault(
        lesson => lesson.Capability == decision.Task.Capability && lesson.Tool == (decision.Call?.Tool ?? ""));

    private static AgentLesson GetOrAddLesson(AgentRecord agent, Decision decision)
    {
        if (FindLesson(agent, decision) is { } known) return known;
        var lesson = new AgentLesson { Capability = decision.Task.Capability, Tool = decision.Call?.Tool ?? "" };
        agent.Lessons.Add(lesson);
        return lesson;
    }
}
