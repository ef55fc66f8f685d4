using System.Text.Json;
using Microsoft.Extensions.AI;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Ai;

/// <summary>Answers <c>/v1/chat/completions</c>.</summary>
internal static class ChatCompletions
{
    public static async Task Serve(OpenAiCall call)
    {
        var request = await call.Read(json => ChatRequest.Read(json, "messages"));
        await (request.IsStream ? Stream(call, request) : Answer(call, request));
    }

    /// <summary>Malformed arguments stay malformed, so that no client runs a tool without them.</summary>
    public static string ArgumentsOf(FunctionCallContent call) =>
        call.Exception is not null ? "" : call.Arguments is null ? "{}" : JsonSerializer.Serialize(call.Arguments);

    private static async Task Answer(OpenAiCall call, ChatRequest request)
    {
        var (response, receipt) =
            await call.Calls.Chat(call.Order with { Model = request.Model }, request.Messages, request.Options, call.Aborted);
        var tools = response.Messages.SelectMany(one => one.Contents).OfType<FunctionCallContent>().Select(ToolCall).ToList();
        object message = tools.Count == 0
            ? new { Role = "assistant", Content = response.Text }
            : new { Role = "assistant", Content = response.Text.Length > 0 ? response.Text : null, ToolCalls = tools };
        object choice = new { Index = 0, Message = message, FinishReason = Finish(response.FinishReason, tools.Count) };
        await call.Answer(Body(receipt.Call, "chat.completion", [choice], receipt.Call.Usage), receipt);
    }

    private static async Task Stream(OpenAiCall call, ChatRequest request)
    {
        const string chunk = "chat.completion.chunk";
        var tools = 0;
        var (finish, receipt) = await call.Calls.Stream(
            call.Order with { Model = request.Model }, request.Messages, request.Options, Send, call.Aborted);
        object last = new { Index = 0, Delta = new { Role = "assistant" }, FinishReason = Finish(finish, tools) };
        await call.Send(receipt.Call, null, Body(receipt.Call, chunk, [last], null, OpenAiCall.Summary(receipt)));
        if (request.WantsUsage) await call.Send(receipt.Call, null, Body(receipt.Call, chunk, [], receipt.Call.Usage));
        await call.SendDone();

        Task Send(AIContent content, V1.AiCall entry)
        {
            object delta = content is FunctionCallContent tool
                ? new { Role = "assistant", ToolCalls = (object[])[ToolCall(tool, tools++)] }
                : new { Role = "assistant", Content = ((TextContent)content).Text };
            return call.Send(entry, null, Body(entry, chunk, [new { Index = 0, Delta = delta, FinishReason = (string?)null }], null));
        }
    }

    private static object ToolCall(FunctionCallContent call, int index) =>
        new { Index = index, Id = call.CallId, Type = "function", Function = new { call.Name, Arguments = ArgumentsOf(call) } };

    /// <summary>Some providers say "stop" after a tool call.</summary>
    private static string Finish(ChatFinishReason? reason, int tools) =>
        reason == ChatFinishReason.Length || reason == ChatFinishReason.ContentFilter ? reason.Value.Value : tools > 0 ? "tool_calls"
            : "stop";

    private static object Body(V1.AiCall call, string kind, object[] choices, V1.AiUsage? usage, object? summary = null) => new
    {
        Id = $"chatcmpl-{call.Id}",
        Object = kind,
        Created = call.AtMs / 1000,
        call.Model,
        Choices = choices,
        Usage = usage is null ? null : new
        {
            PromptTokens = usage.InputTokens,
            CompletionTokens = usage.OutputTokens,
            TotalTokens = usage.InputTokens + usage.OutputTokens,
            PromptTokensDetails = new { usage.CachedTokens },
            CompletionTokensDetails = new { usage.ReasoningTokens },
        },
        Vivim = summary,
    };
}
