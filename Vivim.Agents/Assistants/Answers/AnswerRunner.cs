using Microsoft.Extensions.Logging;
using Vivim.Agents.Ai.Workers;
using Vivim.Agents.Assistants.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Assistants.Answers;

/// <summary>
/// Gives a turn to an assistant's worker, and closes its last answer however that worker ends. It runs beside the
/// person's entity. Thread-safe.
/// </summary>
internal sealed class AnswerRunner(IChatEntities entities, ILiveJob<AnswerJob, MessageRecord> turns, ILogger log)
{
    private const int MaxFinishAttempts = 5;

    /// <summary>The entity fails if this ends with the answer still open.</summary>
    public async Task Run(string owner, AnswerRun run)
    {
        if (run.Answer is not { } first) return;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(run.Stopped, run.TimedOut);
        var outcome = await Write(new AnswerJob { Owner = owner, Answer = first }, either.Token);
        if (outcome.Message.State == ChatAnswerState.Failed && either.IsCancellationRequested)
        {
            outcome.Message.State = run.Stopped.IsCancellationRequested ? ChatAnswerState.Stopped : ChatAnswerState.Cut;
            outcome.Message.Failure = "";
        }

        await Finish(owner, run, outcome);
    }

    private async Task<MessageRecord> Write(AnswerJob job, CancellationToken cancellation)
    {
        try
        {
            return await turns.Run(job, onText: null, cancellation);
        }
        catch (CallRefusedException refusal)
        {
            return refusal.Reason == ErrorReason.NotAnswered
                ? new MessageRecord { Message = new() { State = ChatAnswerState.Interrupted } }
                : AnswerTurn.CreateFailure(refusal, charge: null);
        }
        catch (Exception e)
        {
            if (!cancellation.IsCancellationRequested) log.LogError(e, "an assistant's answer has failed");
            return AnswerTurn.CreateFailure(ErrorReason.Internal.Because("the node's log has the cause"), charge: null);
        }
    }

    /// <summary>The entity refuses an answer that it has already closed, so a repetition does no harm.</summary>
    private async Task Finish(string owner, AnswerRun run, MessageRecord outcome)
    {
        for (var attempt = 1; attempt <= MaxFinishAttempts && run.Answer is { } answer; attempt++)
        {
            try
            {
                var finish = new FinishAnswer { Answer = answer, Outcome = outcome };
                await entities.Send(new ChatCommand { Owner = owner, Finish = finish }, CancellationToken.None);
                return;
            }
            catch (CallRefusedException e)
            {
                if (e.Reason != ErrorReason.NotAnswered) continue;
                log.LogWarning("the end of an assistant's answer is not acknowledged, attempt {Attempt}", attempt);
            }
        }
    }
}
