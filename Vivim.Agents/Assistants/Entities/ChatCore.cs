using Vivim.Agents.Assistants.Settings;
using Vivim.Agents.Assistants.Tables;
using Vivim.Agents.Assistants.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Command = Vivim.Agents.Assistants.V1.ChatCommand.CommandOneofCase;

namespace Vivim.Agents.Assistants.Entities;

/// <summary>One person's threads and budget. It enforces the operator's options (docs/spec/chat.md).</summary>
internal sealed class ChatCore
{
    /// <summary>Bounds the providers' connections and the memory that one person holds.</summary>
    public const int MaxRunning = 4;

    private readonly string owner;
    private readonly VivimChatConfig config;
    private readonly long maxBytes;
    private readonly AccountCore account;
    private readonly Dictionary<string, ThreadCore> threads = new(StringComparer.Ordinal);
    private readonly List<string> deleted = [];
    private long version;
    private bool isAccountChanged;

    /// <summary>An answer that the rows show as running has lost its runner. It keeps what it has reserved.</summary>
    public ChatCore(string owner, AccountRow stored, IEnumerable<ThreadRecord> records, ChatLimits limits)
    {
        this.owner = owner;
        config = limits.Config;
        maxBytes = limits.MaxBytes;
        account = new AccountCore(stored.Record, limits);
        version = stored.Version;
        foreach (var record in records)
        {
            var thread = Add(record);
            if (thread.Running is not null) thread.Close(ChatAnswerState.Interrupted);
        }
    }

    /// <summary>The answers that need a runner.</summary>
    public IEnumerable<AnswerId> Running => threads.Values.Select(thread => thread.Running).OfType<AnswerId>();

    /// <exception cref="CallRefusedException">The command has changed nothing.</exception>
    public ChatReply Handle(ChatCommand command, long nowMs)
    {
        account.Renew(nowMs);
        var thread = Apply(command, nowMs);
        if (thread is { IsReady: true }) Continue(thread, nowMs);
        return new ChatReply { Thread = thread?.Record.Clone(), Allowance = account.Allowance, Day = account.Record.Day };
    }

    /// <summary>Returns the changes since the last call, or null.</summary>
    public ChatCommit? TakeCommit()
    {
        var changed = threads.Values.Where(thread => thread.IsChanged).ToList();
        if (!isAccountChanged && changed.Count == 0 && deleted.Count == 0) return null;
        version++;
        var commit = new ChatCommit(
            owner,
            new AccountRow(version, account.Record.Clone()),
            [.. deleted],
            changed.ConvertAll(thread => thread.Record.Clone()),
            [.. changed.SelectMany(thread => thread.Closed, (thread, one) => new MessageRow(thread.Record.Thread.Id, one))]);
        foreach (var thread in changed)
        {
            thread.Closed.Clear();
            thread.IsChanged = false;
        }

        deleted.Clear();
        isAccountChanged = false;
        return commit;
    }

    /// <returns>The thread for the reply, if the command has one.</returns>
    private ThreadCore? Apply(ChatCommand command, long nowMs)
    {
        ThreadCore thread;
        switch (command.CommandCase)
        {
            case Command.Read:
                return command.Read.Thread.Length == 0 ? null : Require(command.Read.Thread, nowMs);
            case Command.Send:
                return Send(command.Send, nowMs);
            case Command.Stop:
                // The runner closes the answer, since only it knows the cost.
                return Require(command.Stop.Thread, nowMs);
            case Command.Delete:
                Delete(Require(command.Delete.Thread, nowMs));
                return null;
            case Command.Approve:
                thread = Require(command.Approve.Thread, nowMs);
                RequireOption(config.ToolOptions.Enabled, "tools", "chat.tools.enabled");
                thread.Approve(command.Approve, nowMs);
                return thread;
            case Command.Close:
                thread = Require(command.Close.Thread, nowMs);
                thread.CloseCall(command.Close);
                return thread;
            case Command.Append:
                RequireRunning(command.Append.Answer).Append(command.Append.Text, nowMs);
                return null;
            case Command.Finish:
                thread = RequireRunning(command.Finish.Answer);
                thread.Finish(command.Finish.Outcome, nowMs);
                return thread;
            default:
                ApplyToAccount(command);
                return null;
        }
    }

    private void ApplyToAccount(ChatCommand command)
    {
        if (command.SetBudget is { } budget) account.SetBudget(budget);
        else if (command.Reserve is { } reserve) Reserve(reserve);
        else if (command.Refund is { } refund) account.Refund(refund);
        else throw ErrorReason.MethodUnknown.Because("this node does not know the command");
        isAccountChanged = true;
    }

    private static void RequireOption(bool isOn, string what, string setting)
    {
        if (!isOn) throw ErrorReason.ChatForbidden.Because($"the operator has turned off {what} ({setting})");
    }

    private ThreadCore Send(SendChatMessageRequest request, long nowMs)
    {
        var thread = request.IsEdit ? Require(request.Thread, nowMs) : threads.GetValueOrDefault(request.Thread);
        if (request.Id.Length > 0 && request.Id == thread?.Record.Request) return thread;
        if (request.IsEdit) RequireOption(config.MessageOptions.AllowEditing, "editing", "chat.messages.allow-editing");
        if (thread?.Running is not null) throw ErrorReason.ChatBusy.Because("the thread's answer is still running");
        if (Running.Count() >= MaxRunning) throw ErrorReason.ChatBusy.Because($"you have {MaxRunning} running answers");
        if (threads.Values.Sum(one => one.Record.Bytes) >= maxBytes)
        {
            throw ErrorReason.ChatLimited.Because($"your threads have reached {maxBytes} bytes: delete one");
        }

        account.RequireCall();
        thread ??= Create(request.Thread);
        thread.Ask(request, nowMs);
        BeginAnswer(thread, nowMs);
        return thread;
    }

    private ThreadCore Create(string id)
    {
        var options = config.ThreadOptions;
        RequireOption(options.CreateNew, "new threads", "chat.threads.create-new");
        if (threads.Count >= options.MaxThreads && !options.DeleteOld)
        {
            throw ErrorReason.ChatLimited.Because($"a person has at most {options.MaxThreads} threads: delete one");
        }

        while (threads.Count >= options.MaxThreads) Delete(threads.Values.MinBy(one => one.Record.Thread.UpdatedMs)!);
        return Add(new ThreadRecord { Thread = new ChatThread { Id = id } });
    }

    private ThreadCore Add(ThreadRecord record) =>
        threads[record.Thread.Id] = new ThreadCore(record, config.ToolOptions.TimeoutMs);

    private void Delete(ThreadCore thread)
    {
        threads.Remove(thread.Record.Thread.Id);
        deleted.Add(thread.Record.Thread.Id);
    }

    private void Continue(ThreadCore thread, long nowMs)
    {
        if (thread.Record.Rounds < ThreadCore.MaxRounds && account.HasCallsLeft && Running.Count() < MaxRunning)
        {
            BeginAnswer(thread, nowMs);
        }
        else
        {
            thread.Close(ChatAnswerState.Cut);
        }
    }

    private void BeginAnswer(ThreadCore thread, long nowMs)
    {
        account.CountCall();
        thread.BeginAnswer(nowMs);
    }

    private void Reserve(Reserve reserve)
    {
        if (reserve.Answer is null)
        {
            account.RequireCall();
            account.Reserve(reserve.Micros);
            account.CountCall();
            return;
        }

        var thread = RequireRunning(reserve.Answer);
        account.Reserve(reserve.Micros);
        thread.NoteReservation(reserve);
    }

    private ThreadCore Require(string id, long nowMs)
    {
        var thread = threads.GetValueOrDefault(id) ?? throw ErrorReason.ChatThreadUnknown.Because();
        thread.Expire(nowMs);
        return thread;
    }

    private ThreadCore RequireRunning(AnswerId answer) =>
        threads.GetValueOrDefault(answer.Thread) is { } thread && answer.Equals(thread.Running)
            ? thread
            : throw ErrorReason.CallCancelled.Because("the answer has ended");
}
