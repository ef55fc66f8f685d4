using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.AI;
using Vivim.Agents.Calls;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Ai;

/// <summary>Answers one call of <c>/v1/responses</c>, with text and tool calls. The node stores no response.</summary>
internal sealed class Responses(OpenAiCall call)
{
    private readonly List<object> output = [];
    private readonly StringBuilder text = new();
    private int events;

    public async Task Serve()
    {
        var request = await call.Read(json => ChatRequest.Read(json, "input"));
        var order = call.Order with { Model = request.Model };
        if (request.IsStream)
        {
            var (finish, streamed) = await call.Calls.Stream(order, request.Messages, request.Options, Send, call.Aborted);
            await EndText(streamed.Call);
            var name = finish == ChatFinishReason.Length ? "incomplete" : "completed";
            await Send(streamed.Call, name, new { response = Body(streamed.Call, name, streamed) });
            return;
        }

        var (response, receipt) = await call.Calls.Chat(order, request.Messages, request.Options, call.Aborted);
        if (response.Text.Length > 0) output.Add(Message(receipt.Call, "completed", Part(response.Text)));
        output.AddRange(response.Messages.SelectMany(one => one.Contents).OfType<FunctionCallContent>().Select(ToolCall));
        await call.Answer(
            Body(receipt.Call, response.FinishReason == ChatFinishReason.Length ? "incomplete" : "completed", receipt), receipt);
    }

    private static object Part(string words) => new { type = "output_text", text = words, annotations = Array.Empty<object>() };

    private static object ToolCall(FunctionCallContent tool) => new
    {
        type = "function_call",
        id = $"fc_{tool.CallId}",
        call_id = tool.CallId,
        name = tool.Name,
        arguments = ChatCompletions.ArgumentsOf(tool),
        status = "completed",
    };

    private string MessageId(V1.AiCall entry) => $"msg_{entry.Id}_{output.Count}";

    private object Message(V1.AiCall entry, string status, params object[] content) =>
        new { type = "message", id = MessageId(entry), role = "assistant", status, content };

    private object Body(V1.AiCall entry, string status, CallReceipt? receipt) => new
    {
        id = $"resp_{entry.Id}",
        @object = "response",
        created_at = entry.AtMs / 1000,
        status,
        incomplete_details = status == "incomplete" ? new { reason = "max_output_tokens" } : null,
        model = entry.Model,
        output,
        usage = receipt?.Call.Usage is not { } usage ? null : new
        {
            input_tokens = usage.InputTokens,
            input_tokens_details = new { cached_tokens = usage.CachedTokens },
            output_tokens = usage.OutputTokens,
            output_tokens_details = new { reasoning_tokens = usage.ReasoningTokens },
            total_tokens = usage.InputTokens + usage.OutputTokens,
        },
        vivim = receipt is null ? null : OpenAiCall.Summary(receipt),
    };

    private async Task Send(AIContent content, V1.AiCall entry)
    {
        if (content is FunctionCallContent tool)
        {
            await EndText(entry);
            await Send(entry, "output_item.added", new { item = ToolCall(tool) });
            await Send(entry, "function_call_arguments.done",
                new { item_id = $"fc_{tool.CallId}", arguments = ChatCompletions.ArgumentsOf(tool) });
            await EndItem(entry, ToolCall(tool));
            return;
        }

        var (item_id, delta) = (MessageId(entry), ((TextContent)content).Text);
        if (text.Length == 0)
        {
            await Send(entry, "output_item.added", new { item = Message(entry, "in_progress") });
            await Send(entry, "content_part.added", new { item_id, content_index = 0, part = Part("") });
        }

        text.Append(delta);
        await Send(entry, "output_text.delta", new { item_id, content_index = 0, delta });
    }

    private async Task EndText(V1.AiCall entry)
    {
        if (text.Length == 0) return;
        var (item_id, words) = (MessageId(entry), text.ToString());
        text.Clear();
        await Send(entry, "output_text.done", new { item_id, content_index = 0, text = words });
        await Send(entry, "content_part.done", new { item_id, content_index = 0, part = Part(words) });
        await EndItem(entry, Message(entry, "completed", Part(words)));
    }

    private async Task EndItem(V1.AiCall entry, object item)
    {
        await Send(entry, "output_item.done", new { item });
        output.Add(item);
    }

    /// <summary>Sends an event, and before the first one the event that creates the response.</summary>
    private async Task Send(V1.AiCall entry, string name, object fields)
    {
        if (events == 0 && name != "created") await Send(entry, "created", new { response = Body(entry, "in_progress", null) });
        var data = (JsonObject)JsonSerializer.SerializeToNode(fields)!;
        (data["type"], data["sequence_number"], data["output_index"]) = ($"response.{name}", events++, output.Count);
        await call.Send(entry, $"response.{name}", data);
    }
}
