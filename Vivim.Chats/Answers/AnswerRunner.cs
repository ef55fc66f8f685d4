using Microsoft.Extensions.Logging;
using Vivim.Actors.Stores;
using Vivim.Chats.Tables;
using Vivim.Chats.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Chats.Answers;

/// <summary>
/// Writes one answer: it calls the model once, and passes the text and the outcome to the person's entity. Thread-safe.
/// </summary>
internal sealed class AnswerRunner(
    IChatEntities entities, TableStore store, MeteredModels models, ChatTools tools, TimeProvider clock, ILogger log)
{
    /// <summary>An answer that takes longer is cut.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    private const int MaxFinishAttempts = 5;

    /// <summary>It never throws.</summary>
    /// <param name="stop">The person has stopped the answer, or its entity has ended.</param>
    public async Task Run(string owner, AnswerId answer, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(Timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        var message = new ChatThreadMessage { Charge = new ChatCharge() };
        var outcome = new MessageRecord { Message = message };
        try
        {
            await Write(owner, answer, outcome, either.Token);
        }
        catch (Exception e)
        {
            message.ToolCalls.Clear();
            message.State = stop.IsCancellationRequested ? ChatAnswerState.Stopped
                : timeout.IsCancellationRequested ? ChatAnswerState.Cut
                : ChatAnswerState.Failed;
            if (message.State == ChatAnswerState.Failed) message.Failure = Explain(e);
        }

        await Finish(new ChatCommand { Owner = owner, Finish = new FinishAnswer { Answer = answer, Outcome = outcome } });
    }

    private async Task Write(string owner, AnswerId answer, MessageRecord outcome, CancellationToken cancellation)
    {
        var reply = await entities.Send(new ChatCommand { Owner = owner, Read = new ReadThread() }, cancellation);
        var first = answer.Number - Math.Min(answer.Number, PromptBuilder.Window);
        var records = await store.Read(
            sql => ChatTables.ListMessages(sql, owner, answer.Thread, first, answer.Number - 1), cancellation);
        var call = new PersonCall(owner, reply.Allowance, answer, PromptBuilder.Build(owner, records, tools.Offered));
        outcome.Message.Charge = call.Charge;

        var written = await models.Complete(call, Append, cancellation);
        outcome.Message.State = written.IsCut ? ChatAnswerState.Cut : ChatAnswerState.Done;
        if (written.ToolCalls.Count > 0) outcome.Echo = written.Echo;
        foreach (var wanted in written.ToolCalls)
        {
            outcome.Message.ToolCalls.Add(await tools.Begin(owner, wanted, cancellation));
            outcome.CallEchoes.Add(wanted.Echo);
        }

        Task Append(string text) => entities.Send(
            new ChatCommand { Owner = owner, Append = new AppendText { Answer = answer, Text = text } }, cancellation);
    }

    /// <summary>The entity refuses an answer that it has already closed, so a repetition does no harm.</summary>
    private async Task Finish(ChatCommand finish)
    {
        for (var attempt = 1; attempt <= MaxFinishAttempts; attempt++)
        {
            try
            {
                await entities.Send(finish, CancellationToken.None);
                return;
            }
            catch (CallRefusedException e) when (e.Reason != ErrorReason.NotAnswered)
            {
                return;
            }
            catch (CallRefusedException)
            {
                log.LogWarning("the end of an assistant's answer is not acknowledged, attempt {Attempt}", attempt);
            }
        }
    }

    private string Explain(Exception failure)
    {
        if (failure is CallRefusedException refusal) return $"{refusal.Reason.Name}: {refusal.Message}";
        log.LogError(failure, "an assistant's answer has failed");
        return $"{ErrorReason.Internal.Name}: the node's log has the cause";
    }
}
