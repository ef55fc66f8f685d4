using Vivim.Agents.Assistants.Answers;
using Vivim.Agents.Assistants.Entities;
using Vivim.Agents.Assistants.Settings;
using Vivim.Agents.Assistants.Tables;
using Vivim.Agents.Assistants.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Assistants;

/// <summary>One person's threads and budget, without a node.</summary>
public sealed class ChatCoreTests
{
    private const long TimeoutMs = 1_000;

    private readonly ChatLimits limits = new(
        new VivimChatConfig
        {
            ThreadOptions = new() { CreateNew = true, MaxThreads = 2 },
            MessageOptions = new() { AllowEditing = true },
            ToolOptions = new() { Enabled = true, TimeoutMs = TimeoutMs },
        },
        DailyMicros: 100,
        TotalDailyMicros: 1_000,
        DailyCalls: 20,
        MaxBytes: 500_000);

    private ChatCore core;
    private long nowMs = TimeSpan.MillisecondsPerDay;

    public ChatCoreTests() => core = new ChatCore("owner", new AccountRow(0, new()), [], limits);

    [Fact]
    public void A_thread_beyond_the_limit_is_refused_or_replaces_the_least_recently_used()
    {
        foreach (var thread in (string[])["a", "b", "a"]) Converse(thread);
        Assert.Equal(ErrorReason.ChatLimited, ReasonOf(() => Ask("c")));

        limits.Config.ThreadOptions.DeleteOld = true;
        Ask("c");

        Assert.Equal(["b"], core.TakeCommit()!.Deleted);
    }

    [Fact]
    public void Full_threads_take_no_question_until_one_is_deleted()
    {
        Converse("a", new string('x', 500_000));
        Assert.Equal(ErrorReason.ChatLimited, ReasonOf(() => Ask("b")));

        Handle(new() { Delete = new() { Thread = "a" } });

        Assert.Equal(2UL, Ask("b").Thread.Thread.Last);
    }

    [Fact]
    public void A_repeated_question_starts_no_second_answer()
    {
        Ask("a", id: "one");
        Finish();

        Assert.Equal(2UL, Ask("a", id: "one").Thread.Thread.Last);
        Assert.Empty(core.Running);
    }

    [Fact]
    public void An_answer_that_was_running_is_interrupted_once_and_keeps_its_reservation()
    {
        Ask("a");
        var answer = core.Running.Single();
        Handle(new() { Reserve = new() { Answer = answer, Model = "m", Micros = 60 } });
        Handle(new() { Append = new() { Answer = answer, Text = "half" } });
        var stored = core.TakeCommit()!;

        core = new ChatCore("owner", stored.Account, stored.Threads, limits);

        var closed = core.TakeCommit()!.Messages.Single().Record.Message;
        Assert.Equal((ChatAnswerState.Interrupted, "half"), (closed.State, closed.Text));
        Assert.Equal(new ChatCharge { Model = "m", Micros = 60, IsUpperBound = true }, closed.Charge);
        Assert.Equal(ErrorReason.CallCancelled, ReasonOf(() => Handle(new() { Reserve = new() { Answer = answer } })));
        Assert.Equal(60, Handle(new() { Read = new() }).Allowance.SpentMicros);
    }

    [Fact]
    public void A_reservation_must_fit_the_day_and_a_refund_counts_only_for_its_own_day()
    {
        var day = Handle(new() { Reserve = new() { Micros = 70 } }).Day;
        Assert.Equal(ErrorReason.BudgetExceeded, ReasonOf(() => Handle(new() { Reserve = new() { Micros = 31 } })));

        nowMs += TimeSpan.MillisecondsPerDay;
        Handle(new() { Reserve = new() { Micros = 100 } });

        Assert.Equal(100, Handle(new() { Refund = new() { Day = day, Micros = 70 } }).Allowance.SpentMicros);
    }

    [Fact]
    public void A_call_is_approved_once_and_the_model_goes_on_after_the_last()
    {
        Ask("a");
        Finish(ChatToolState.Pending, ChatToolState.Pending);
        var approve = new ChatCommand { Approve = new() { Thread = "a", Message = 2, Approval = new() } };
        var report = new ChatCommand { Close = new() { Thread = "a", Message = 2, State = ChatToolState.Done } };

        Assert.Equal(ErrorReason.ToolCallClosed, ReasonOf(() => Handle(report)));
        Handle(approve);
        Assert.Equal(ErrorReason.ToolCallClosed, ReasonOf(() => Handle(approve)));
        Handle(report);
        Assert.Empty(core.Running);
        Handle(new() { Close = new() { Thread = "a", Message = 2, Call = 1, State = ChatToolState.Declined } });

        Assert.Equal(3UL, core.Running.Single().Number);
    }

    [Fact]
    public void Calls_time_out_and_an_approved_one_is_then_in_doubt()
    {
        Ask("a");
        Finish(ChatToolState.Pending, ChatToolState.Pending);
        Handle(new() { Approve = new() { Thread = "a", Message = 2, Approval = new() } });
        nowMs += TimeoutMs;

        var late = new ChatCommand { Approve = new() { Thread = "a", Message = 2, Call = 1, Approval = new() } };
        Assert.Equal(ErrorReason.ToolCallClosed, ReasonOf(() => Handle(late)));
        var calls = core.TakeCommit()!.Messages[^1].Record.Message.ToolCalls;
        Assert.Equal([ChatToolState.InDoubt, ChatToolState.Expired], calls.Select(call => call.State));
        Assert.Empty(core.Running);
    }

    [Fact]
    public void A_model_that_calls_tools_for_ever_is_cut()
    {
        Ask("a");
        for (var round = 0; round < ThreadCore.MaxRounds; round++) Finish(ChatToolState.Done);

        Assert.Empty(core.Running);
        Assert.Equal(ChatAnswerState.Cut, core.TakeCommit()!.Messages[^1].Record.Message.State);
    }

    [Fact]
    public void A_prompt_leaves_out_what_edits_have_replaced()
    {
        Converse("a", "first");
        Converse("a", "typo");
        Converse("a", "second typo", isEdit: true);
        Ask("a", "right", isEdit: true);

        var records = core.TakeCommit()!.Messages.Select(row => row.Record).ToList();
        var history = ThreadHistory.From(records, hasTools: false);

        Assert.Equal(["first", "answer", "right"], history.Messages.Select(message => message.Text));
        Assert.Equal(0u, history.Unread);
        Assert.Equal(2u, ThreadHistory.From(records[1..], hasTools: false).Unread);
    }

    private static ErrorReason ReasonOf(Action act) => Assert.Throws<CallRefusedException>(act).Reason;

    private ChatReply Handle(ChatCommand command) => core.Handle(command, ++nowMs);

    private ChatReply Ask(string thread, string text = "question", bool isEdit = false, string id = "") =>
        Handle(new() { Send = new() { Thread = thread, Text = text, IsEdit = isEdit, Id = id } });

    private void Converse(string thread, string text = "question", bool isEdit = false)
    {
        Ask(thread, text, isEdit);
        Handle(new() { Append = new() { Answer = core.Running.Single(), Text = "answer" } });
        Finish();
    }

    private void Finish(params ChatToolState[] calls)
    {
        var message = new ChatThreadMessage { State = ChatAnswerState.Done };
        message.ToolCalls.AddRange(calls.Select(state => new ChatToolCall { Kind = ChatToolKind.Read, State = state }));
        Handle(new() { Finish = new() { Answer = core.Running.Single(), Outcome = new() { Message = message } } });
    }
}
