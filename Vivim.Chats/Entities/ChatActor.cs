using Vivim.Actors.Stores;
using Vivim.Chats.Answers;
using Vivim.Chats.Settings;
using Vivim.Chats.Tables;
using Vivim.Chats.V1;
using Vivim.Protocol.Errors;
using Vivim.Storage.Tables;

namespace Vivim.Chats.Entities;

/// <summary>
/// The single writer of one person's threads and budget. Each running answer has a runner, which lives and dies with
/// this incarnation. So the next incarnation knows that such an answer was interrupted.
/// </summary>
internal sealed class ChatActor(string owner, TableStore store, ChatLimits limits, AnswerRunner runner, TimeProvider clock)
    : StoredEntity<ChatCore, ChatCommand>(store)
{
    public const string Region = "chats";

    private readonly Dictionary<AnswerId, CancellationTokenSource> runs = [];

    protected override ChatCore Load(Sql sql) =>
        new(owner, ChatTables.ReadAccount(sql, owner), ChatTables.ListThreads(sql, owner), limits);

    protected override object Handle(ChatCore core, ChatCommand command)
    {
        var reply = core.Handle(command, clock.GetUtcNow().ToUnixTimeMilliseconds());
        if (command.Append is null) Reconcile([.. core.Running], command.Stop?.Thread);
        return reply;
    }

    protected override object Refuse(CallRefusedException refusal) =>
        new ChatReply { Reason = refusal.Reason.Name, Message = refusal.Message };

    protected override EntityWrite? TakeWrite(ChatCore core) =>
        core.TakeCommit() is { } commit ? new EntityWrite(sql => ChatTables.Write(sql, commit)) : null;

    protected override void PostStop()
    {
        Reconcile([], stopped: null);
        base.PostStop();
    }

    /// <summary>A new runner's first command is answered only once its answer is durable.</summary>
    private void Reconcile(List<AnswerId> running, string? stopped)
    {
        foreach (var (answer, run) in runs.ToList())
        {
            if (running.Contains(answer) && answer.Thread != stopped) continue;
            _ = run.CancelAsync();
            if (!running.Contains(answer)) runs.Remove(answer);
        }

        foreach (var answer in running.Where(answer => !runs.ContainsKey(answer)))
        {
            runs[answer] = new CancellationTokenSource();
            var cancellation = runs[answer].Token;
            _ = Task.Run(() => runner.Run(owner, answer, cancellation), CancellationToken.None);
        }
    }
}
