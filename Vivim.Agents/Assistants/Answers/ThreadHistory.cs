using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.AI;
using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Assistants.V1;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Assistants.Answers;

/// <summary>The end of a thread, as a model's messages. The assistant fits them into its budget of tokens.</summary>
/// <param name="Unread">How many messages come before them.</param>
internal sealed record ThreadHistory(IReadOnlyList<ChatMessage> Messages, uint Unread)
{
    /// <summary>How many messages to read for a prompt.</summary>
    public const int Window = 400;

    /// <summary>Bounds the memory of one turn. The last question and its rounds always stay.</summary>
    private const int MaxBytes = 2 << 20;

    /// <param name="records">The thread's last closed messages, oldest first.</param>
    public static ThreadHistory From(List<MessageRecord> records, bool hasTools)
    {
        var current = SelectCurrent(records);
        var first = current[0].Message;
        var unread = (first.Replaces > 0 ? first.Replaces : first.Number) - 1;
        return new([.. current.SelectMany(record => Convert(record, hasTools))], (uint)unread);
    }

    /// <summary>Leaves out what an edit has replaced, and begins with a question.</summary>
    private static List<MessageRecord> SelectCurrent(List<MessageRecord> records)
    {
        List<MessageRecord> current = [];
        var below = ulong.MaxValue;
        var bytes = 0;
        var kept = 0;
        foreach (var record in Enumerable.Reverse(records).Where(record => record.Message.Number < below))
        {
            var message = record.Message;
            bytes += message.CalculateSize();
            if (bytes > MaxBytes && kept > 0) break;
            current.Add(record);
            if (message.Role == ChatAuthor.Person) kept = current.Count;
            if (message.Replaces > 0) below = message.Replaces;
        }

        return [.. current.Take(kept).Reverse()];
    }

    private static IEnumerable<ChatMessage> Convert(MessageRecord record, bool hasTools)
    {
        var message = record.Message;
        if (message.ToolCalls.Count == 0 || !hasTools)
        {
            // Providers refuse an empty turn.
            var role = message.Role == ChatAuthor.Person ? ChatRole.User : ChatRole.Assistant;
            return string.IsNullOrWhiteSpace(message.Text) ? [] : [new(role, message.Text)];
        }

        var calls = message.ToolCalls
            .Zip(record.CallEchoes, (call, echo) => new ModelToolCall(call.Name, call.Arguments) { Echo = echo })
            .ToList();
        var results = calls.Zip(message.ToolCalls, (call, stored) => new FunctionResultContent(call.Id, DescribeResult(stored)));
        return [new ModelAnswer(message.Text, calls, record.Echo, IsCut: false).ToMessage(), new(ChatRole.Tool, [.. results])];
    }

    /// <summary>What the model is told of a call.</summary>
    public static string DescribeResult(ChatToolCall call)
    {
        var text = new StringBuilder(call.State switch
        {
            ChatToolState.Done => call.Result,
            ChatToolState.Failed => $"It has failed: {call.Result}",
            ChatToolState.Declined => "The user has declined it.",
            ChatToolState.InDoubt => "The user has approved it, but its outcome is unknown.",
            _ => "The user has not answered, so it has not run.",
        });
        if (call.Approval is { Arguments: var approved }
            && !JsonNode.DeepEquals(JsonNode.Parse(approved), JsonNode.Parse(call.Arguments)))
        {
            text.Append("\nThe user had changed the arguments to: ").Append(approved);
        }

        return text.ToString();
    }
}
