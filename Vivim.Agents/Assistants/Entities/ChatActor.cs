using Akka.Actor;
using Akka.Event;
using Vivim.Actors.Stores;
using Vivim.Agents.Assistants.Answers;
using Vivim.Agents.Assistants.Settings;
using Vivim.Agents.Assistants.Tables;
using Vivim.Agents.Assistants.V1;
using Vivim.Protocol.Errors;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Assistants.Entities;

/// <summary>
/// The single writer of one person's threads and budget. Each running answer has a runner, which lives and dies with
/// this incarnation. So the next incarnation knows that such an answer was interrupted.
/// </summary>
internal sealed class ChatActor(string owner, TableStore store, ChatLimits limits, AnswerRunner runner, TimeProvider clock)
    : StoredEntity<ChatCore, ChatCommand>(store)
{
    public const string Region = "chats";

    /// <summary>By thread.</summary>
    private readonly Dictionary<string, AnswerRun> runs = [];

    protected override ChatCore Load(Sql sql) =>
        new(owner, ChatTables.ReadAccount(sql, owner), ChatTables.ListThreads(sql, owner), limits);

    protected override object Handle(ChatCore core, ChatCommand command)
    {
        var reply = core.Handle(command, clock.GetUtcNow().ToUnixTimeMilliseconds());
        if (command.Stop is { } stop) runs.GetValueOrDefault(stop.Thread)?.Stop();
        if (command.Append is null) Reconcile([.. core.Running]);
        return reply;
    }

    protected override object Refuse(CallRefusedException refusal) =>
        new ChatReply { Reason = refusal.Reason.Name, Message = refusal.Message };

    protected override EntityWrite? TakeWrite(ChatCore core) =>
        core.TakeCommit() is { } commit ? new EntityWrite(sql => ChatTables.Write(sql, commit)) : null;

    protected override void OnReceive(object message)
    {
        if (message is not RunEnded ended)
        {
            base.OnReceive(message);
        }
        else if (ended.Run.Answer is not null)
        {
            // The thread would stay busy. After the restart, its answer shows as interrupted.
            throw new InvalidOperationException("a runner has ended without closing its answer", ended.Failure);
        }
    }

    protected override void PostStop()
    {
        Reconcile([]);
        base.PostStop();
    }

    /// <summary>A thread's run goes on for as long as one round follows another without the person.</summary>
    private void Reconcile(List<AnswerId> running)
    {
        foreach (var thread in runs.Keys.Except(running.Select(answer => answer.Thread)).ToList())
        {
            runs[thread].End();
            runs.Remove(thread);
        }

        foreach (var answer in running)
        {
            if (!runs.TryGetValue(answer.Thread, out var run))
            {
                run = AnswerRun.Begin(answer, clock);
                runs[answer.Thread] = run;
                Task.Run(() => runner.Run(owner, run), CancellationToken.None)
                    .PipeTo(Self, success: () => new RunEnded(run, null), failure: cause => new RunEnded(run, cause));
            }
            else if (!answer.Equals(run.Answer))
            {
                run.Continue(answer);
            }
        }
    }

    private sealed record RunEnded(AnswerRun Run, Exception? Failure)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
