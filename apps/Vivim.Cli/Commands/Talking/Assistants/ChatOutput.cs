using System.Text.Json;
using Vivim.Cli.Output;
using Vivim.Protocol;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Talking.Assistants;

/// <summary>Shows an assistant's messages, costs and options.</summary>
internal static class ChatOutput
{
    public static void Write(Page page, V1.ChatThreadMessage message)
    {
        if (message.Role == V1.ChatAuthor.Person)
        {
            page.Line($"{message.Number} you{(message.Replaces > 0 ? $", in place of {message.Replaces}" : "")}");
        }
        else
        {
            page.Line($"{message.Number} AI, {KebabCase.Of($"{message.State}")}, {Describe(message.Charge)}");
        }

        if (message.Context is { } context)
        {
            var counts = $"messages {context.DroppedMessages}, notes {context.DroppedNotes}, results {context.DroppedResults}";
            page.Line($"left out of its prompt for lack of room: {counts}");
        }

        if (message.Text.Length > 0) page.Quote(message.Text);
        if (message.Failure.Length > 0) page.Line($"{message.Failure}");
        if (message.State == V1.ChatAnswerState.Interrupted)
        {
            page.Line($"A restart on the node has left this answer unfinished. Ask again to go on.");
        }

        foreach (var call in message.ToolCalls)
        {
            page.Line($"tool {call.Name}: {KebabCase.Of($"{call.State}")}");
            var arguments = call.Approval?.Arguments ?? call.Arguments;
            if (call is not { Kind: V1.ChatToolKind.Read or V1.ChatToolKind.Component, State: V1.ChatToolState.Done })
            {
                page.QuoteExactly(arguments);
            }
            else if (DescribeArguments(arguments) is { Length: > 0 } text)
            {
                page.Quote(text);
            }

            if (call.State == V1.ChatToolState.Failed) page.Quote(call.Result);
        }

        if (message.ToolCalls.Any(call => call.State == V1.ChatToolState.Pending))
        {
            page.Line($"To answer: vivim chat approve, or vivim chat decline");
        }

        page.Line($"");
    }

    public static void Write(Page page, V1.GetChatConfigResponse answer)
    {
        var threads = answer.Config?.ThreadOptions ?? new();
        var messages = answer.Config?.MessageOptions ?? new();
        var tools = answer.Config?.ToolOptions ?? new();
        var allowance = answer.Allowance ?? new();
        page.Fields(
        [
            ("model", answer.Model.Length > 0 ? answer.Model : "none: no key serves the configured one"),
            ("budget", Describe(allowance)),
            ("calls", $"{allowance.Calls} of {allowance.DailyCalls} today"),
            ("threads", $"at most {threads.MaxThreads}{(threads.CreateNew ? "" : ", and no new ones")}"),
            ("tools", !tools.Enabled ? "off" : tools.AutoExecute ? "acts wait for you" : "all wait for you"),
            ("editing", messages.AllowEditing),
            ("reactions", messages.AllowReactions),
            ("replies", messages.AllowThreads),
            ("attachments", messages.MaxAttachments),
        ]);
    }

    public static string Describe(V1.ChatAllowance allowance) =>
        $"{AiAmounts.Dollars(allowance.DailyBudgetMicros)} a day, {AiAmounts.Dollars(allowance.SpentMicros)} spent today";

    public static string Describe(V1.ChatCharge? charge) => charge is { Model.Length: > 0 }
        ? $"{charge.Model}, {(charge.IsUpperBound ? "at most " : "")}{AiAmounts.Dollars(charge.Micros)}"
        : "no cost";

    /// <summary>Lists the arguments of a call that needs no exact review, one on each line.</summary>
    private static string DescribeArguments(string json)
    {
        try
        {
            var members = JsonElement.Parse(json).EnumerateObject();
            return string.Join('\n', members.Select(one => $"{one.Name}: {Flatten(one.Value)}"));
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return json;
        }
    }

    private static string Flatten(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => string.Join(' ', value.EnumerateObject().Select(member => Flatten(member.Value))),
        JsonValueKind.Array when value.EnumerateArray().Any(row => row.ValueKind == JsonValueKind.Array) =>
            string.Concat(value.EnumerateArray().Select(row => $"\n  {Flatten(row)}")),
        JsonValueKind.Array => string.Join(", ", value.EnumerateArray().Select(Flatten)),
        _ => $"{value}",
    };
}
