using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Decisions;

/// <summary>The life of a decision (docs/spec/decision-log.md). Each transition changes the given message.</summary>
internal static class DecisionCore
{
    /// <summary>The pseudo-tool whose approval lets a manual agent work on a task.</summary>
    public const string BeginTask = "begin_task";

    /// <summary>The most characters of a reason, a note or a result in the log.</summary>
    public const int MaxTextLength = 1_000;

    /// <summary>How often an idempotent call runs without a person.</summary>
    public const int MaxAttempts = 5;

    private const long FirstRetryPauseMs = 2_000;

    public static bool IsOpen(this Decision decision) => decision.State < DecisionState.Done;

    /// <summary>Whether the decision waits for votes, for a person or for its time.</summary>
    public static bool IsPending(this Decision decision) => decision.State < DecisionState.Started;

    /// <summary>Whether a person has ordered the call, to make up for another decision.</summary>
    public static bool IsOverride(this Decision decision) => decision is { Undoes: > 0, Approval: not null };

    public static bool BeginsTask(this Decision decision) => decision.Call?.Tool == BeginTask;

    /// <summary>The target of the decisions that join another, by which they are found.</summary>
    public static string NameTarget(long joined) => $"decision {joined}";

    /// <summary>The creation time keeps an id that is reused after a restore from getting the same digest.</summary>
    public static string ComputeDigest(this Decision decision)
    {
        var writer = new CanonicalWriter().I64(decision.Id).I64(decision.CreatedMs).Text(decision.Agent)
            .Text(decision.Call?.Tool ?? "")
            .Bytes(System.Text.Encoding.UTF8.GetBytes(decision.GetLoggedArguments()));
        return Hash256.Of(writer.Written).ToString();
    }

    public static bool HasValidApproval(this Decision decision, long nowMs) =>
        decision.Approval is { } approval && nowMs < approval.ExpiresMs && approval.Digest == decision.ComputeDigest();

    /// <param name="dueMs">When the state needs attention, or 0 for never.</param>
    public static void MoveTo(this Decision decision, DecisionState state, string note, long dueMs = 0)
    {
        decision.State = state;
        decision.Note = PrintableText.Of(note, MaxTextLength);
        decision.DueMs = dueMs;
    }

    /// <summary>Permits one run. A repeated request is refused, so that a client's retry cannot permit another.</summary>
    /// <param name="attempt">For a decision in doubt, the number of the run to permit.</param>
    /// <exception cref="CallRefusedException">DECISION_CONFLICT.</exception>
    public static void Approve(this Decision decision, DecisionApproval approval, uint attempt, long nowMs)
    {
        var isWaiting =
            decision is { State: DecisionState.AwaitingApproval } or { State: DecisionState.Scheduled, Approval: null };
        if (!isWaiting && decision.State != DecisionState.InDoubt) throw decision.Conflict("it awaits no approval");
        if (approval.Digest != decision.ComputeDigest()) throw decision.Conflict("the digest is not that of its call");
        if (decision.State == DecisionState.AwaitingApproval && nowMs >= decision.DueMs)
            throw decision.Conflict("the time for an approval has passed");
        if (decision.State == DecisionState.InDoubt && attempt != decision.Attempts + 1)
        {
            throw decision.Conflict(
                $"its act may have happened; to repeat it, approve attempt {decision.Attempts + 1} (--again)");
        }

        if (decision.State == DecisionState.InDoubt && nowMs < decision.DueMs)
            throw decision.Conflict($"its call may still run for {((decision.DueMs - nowMs) / 1_000) + 1} s");

        decision.Approval = approval;
        decision.MoveTo(DecisionState.Scheduled, "approved", nowMs);
    }

    /// <exception cref="CallRefusedException">DECISION_CONFLICT.</exception>
    public static void Deny(this Decision decision, string reason)
    {
        if (!decision.IsPending() && decision.State != DecisionState.InDoubt)
        {
            throw decision.Conflict("it is too late to deny it");
        }

        decision.MoveTo(DecisionState.Denied, reason);
    }

    /// <param name="deadlineMs">When the call has ended at the latest.</param>
    public static void Start(this Decision decision, long deadlineMs)
    {
        decision.Attempts++;
        decision.MoveTo(DecisionState.Started, "", deadlineMs);
    }

    /// <summary>Takes back a start whose tool was never called.</summary>
    public static void Postpone(this Decision decision, string cause, long nowMs)
    {
        decision.Attempts--;
        decision.MoveTo(DecisionState.Scheduled, $"not begun: {cause}", nowMs);
    }

    /// <summary>Ends an attempt whose effect is unknown. Only an idempotent call runs again by itself.</summary>
    /// <param name="endsMs">When the call has ended at the latest. Nothing repeats it before.</param>
    public static void Interrupt(this Decision decision, string cause, long endsMs)
    {
        if (decision.Idempotent && decision.Attempts < MaxAttempts)
        {
            var pauseMs = FirstRetryPauseMs * (long)Math.Pow(4, decision.Attempts - 1);
            decision.MoveTo(DecisionState.Scheduled, $"will be retried: {cause}", endsMs + pauseMs);
        }
        else
        {
            decision.MoveTo(DecisionState.InDoubt, $"the act may have happened: {cause}", endsMs);
        }
    }

    /// <summary>Creates the refusal of a request that does not suit the decision's state.</summary>
    public static CallRefusedException Conflict(this Decision decision, string problem) =>
        ErrorReason.DecisionConflict.Because($"decision {decision.Id} is {KebabCase.Of($"{decision.State}")}, and {problem}");
}
