using System.Globalization;
using Vivim.Agents.Assistants.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Assistants.Entities;

/// <summary>The course of one thread: questions, answers, and the tool calls between the rounds of an answer.</summary>
/// <param name="toolTimeoutMs">How long a call waits for its approval, and then for its result.</param>
internal sealed class ThreadCore(ThreadRecord record, long toolTimeoutMs)
{
    /// <summary>The most calls of the model for one question.</summary>
    public const int MaxRounds = 8;

    private const int MaxTitleLength = 60;
    private const int MaxTitleChars = 400;

    /// <summary>A crash loses at most this much of a running answer's text.</summary>
    private const long SaveIntervalMs = 1_000;

    private long savedMs;

    public ThreadRecord Record => record;

    /// <summary>The messages that have closed since the last commit.</summary>
    public List<MessageRecord> Closed { get; } = [];

    public bool IsChanged { get; set; }

    /// <summary>The answer that the model is writing, or null.</summary>
    public AnswerId? Running => Open is { State: ChatAnswerState.Running } open
        ? new AnswerId { Thread = record.Thread.Id, Number = open.Number, CreatedMs = open.CreatedMs }
        : null;

    /// <summary>Whether all tool calls of the open answer have ended, so that the model may go on.</summary>
    public bool IsReady => Open is { State: ChatAnswerState.Waiting } open && !open.ToolCalls.Any(IsOpen);

    private ChatThreadMessage? Open => record.Open?.Message;

    public void Ask(SendChatMessageRequest request, long nowMs)
    {
        if (Open is not null) Abandon();
        var question = AddMessage(ChatAuthor.Person, nowMs);
        question.Text = request.Text;
        if (request.IsEdit) question.Replaces = record.Question;
        else record.Question = question.Number;
        if (record.Question == 1) record.Thread.Title = CreateTitle(request.Text);
        Store(new MessageRecord { Message = question });
        record.Request = request.Id;
        record.Rounds = 0;
    }

    /// <summary>Opens the next round, after a question or once <see cref="IsReady"/>.</summary>
    public void BeginAnswer(long nowMs)
    {
        if (Open is not null) Close(ChatAnswerState.Done);
        record.Open = new MessageRecord { Message = AddMessage(ChatAuthor.Assistant, nowMs) };
        record.Open.Message.State = ChatAnswerState.Running;
        record.Open.Message.Charge = new ChatCharge();
        record.Rounds++;
    }

    /// <summary>Until the answer has finished, its reservations are all that is known of its cost.</summary>
    public void NoteReservation(Reserve reserve)
    {
        var charge = record.Open.Message.Charge;
        charge.Model = reserve.Model;
        charge.Micros += reserve.Micros;
        charge.IsUpperBound = charge.Micros > 0;
        IsChanged = true;
    }

    public void Append(string text, long nowMs)
    {
        record.Open.Message.Text += text;
        if (nowMs - savedMs < SaveIntervalMs) return;
        savedMs = nowMs;
        IsChanged = true;
    }

    public void Finish(MessageRecord outcome, long nowMs)
    {
        record.Open.MergeFrom(new MessageRecord(outcome) { Message = null });
        var open = record.Open.Message;
        open.Failure = outcome.Message.Failure;
        open.Charge = outcome.Message.Charge ?? open.Charge;
        open.Context = outcome.Message.Context;
        open.ToolCalls.AddRange(outcome.Message.ToolCalls);
        foreach (var call in open.ToolCalls.Where(IsOpen)) call.ExpiresMs = nowMs + toolTimeoutMs;
        record.Thread.UpdatedMs = nowMs;
        IsChanged = true;

        // A component that is shown needs no further word of the model.
        if (open.ToolCalls.All(call => call is { Kind: ChatToolKind.Component, State: ChatToolState.Done }))
        {
            Close(outcome.Message.State);
        }
        else
        {
            open.State = ChatAnswerState.Waiting;
        }
    }

    /// <exception cref="CallRefusedException">TOOL_CALL_CLOSED.</exception>
    public void Approve(ApproveChatToolRequest request, long nowMs)
    {
        var call = RequireCall(request.Message, request.Call, ChatToolState.Pending);
        call.State = ChatToolState.Approved;
        call.Approval = request.Approval;
        call.ExpiresMs = nowMs + toolTimeoutMs;
        IsChanged = true;
    }

    /// <exception cref="CallRefusedException">TOOL_CALL_CLOSED.</exception>
    public void CloseCall(CloseChatToolRequest request)
    {
        var expected = request.State == ChatToolState.Declined ? ChatToolState.Pending : ChatToolState.Approved;
        var call = RequireCall(request.Message, request.Call, expected);
        call.State = request.State;
        call.Result = request.Result;
        call.ExpiresMs = 0;
        IsChanged = true;
    }

    /// <summary>Gives up an answer whose call has timed out. The model does not go on without the person.</summary>
    public void Expire(long nowMs)
    {
        if (Open?.ToolCalls.Any(call => IsOpen(call) && call.ExpiresMs <= nowMs) == true) Abandon();
    }

    public void Close(ChatAnswerState state)
    {
        record.Open.Message.State = state;
        Store(record.Open);
        record.Open = null;
        IsChanged = true;
    }

    private static bool IsOpen(ChatToolCall call) => call.State is ChatToolState.Pending or ChatToolState.Approved;

    private static string CreateTitle(string question)
    {
        var line = new StringInfo(string.Join(' ', question.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)));
        var length = Math.Min(line.LengthInTextElements, MaxTitleLength);
        // One letter can carry any number of marks.
        while (length > 0 && line.SubstringByTextElements(0, length).Length > MaxTitleChars) length--;
        return line.SubstringByTextElements(0, length) + (length < line.LengthInTextElements ? "…" : "");
    }

    private ChatThreadMessage AddMessage(ChatAuthor role, long nowMs)
    {
        record.Thread.Last++;
        record.Thread.UpdatedMs = nowMs;
        IsChanged = true;
        return new ChatThreadMessage { Number = record.Thread.Last, Role = role, CreatedMs = nowMs };
    }

    private void Store(MessageRecord message)
    {
        Closed.Add(message);
        record.Bytes += message.CalculateSize();
    }

    private ChatToolCall RequireCall(ulong message, uint index, ChatToolState expected) =>
        Open is { } open && open.Number == message && index < open.ToolCalls.Count
            && open.ToolCalls[(int)index].State == expected
            ? open.ToolCalls[(int)index]
            : throw ErrorReason.ToolCallClosed.Because();

    private void Abandon()
    {
        foreach (var call in record.Open.Message.ToolCalls.Where(IsOpen))
        {
            call.State = call.State == ChatToolState.Pending ? ChatToolState.Expired : ChatToolState.InDoubt;
            call.ExpiresMs = 0;
        }

        Close(ChatAnswerState.Done);
    }
}
