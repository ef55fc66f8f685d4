using System.Text.Json;
using Google.Protobuf;
using Microsoft.Extensions.AI;
using Vivim.Actors.Tasks;
using Vivim.Agents.Forms.V1;
using Vivim.Ai.Calls;
using Vivim.Ai.Context;
using Vivim.Ai.Keys;
using Vivim.Ai.Prices;
using Vivim.Ai.Settings;
using Vivim.Ai.Stores;
using Vivim.Ai.Tools;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Ai.Workers;

/// <summary>
/// Answers a question. It has the context prepared, calls a model, and has the model's tools run.
/// An answer costs money, so after a crash an operator decides whether to repeat it.
/// </summary>
internal sealed class AssistantWorker(
    AiStores stores, JobSignals signals, AiJobs jobs, AiCalls calls, Allocations allocations, Toolbox tools)
    : AiWorker<AskJob>(stores, signals, AskJob.Parser)
{
    private const string Ask = "ask";

    /// <summary>The most tools that run for one question.</summary>
    private const int MaxToolRuns = 16;

    public override IReadOnlyList<Job> Jobs => [new(Ask, IsIdempotent: false)];

    public static AiJob JobOf(AskJob job) => new(AiSettings.Assistant, Ask, job) { Id = job.Request.Id, Owner = job.Owner };

    protected override async Task<IMessage> Answer(AskJob job, string key, CancellationToken cancellation)
    {
        var request = job.Request;
        var order = await allocations.OrderOf(AiSettings.Assistant, request.Model, job.Caller, cancellation) with { Agent = request.Agent };
        var options = new ChatOptions
        {
            MaxOutputTokens = request.MaxOutputTokens == 0 ? null : calls.OutputLimit(request.MaxOutputTokens),
            Tools = request.Tools.Count == 0 ? null : [.. request.Tools.Distinct().Select(tools.Declare)],
        };
        var tokenizer = await TokenizerOf(order with { Tools = request.Tools }, cancellation);
        var prepare = new ContextJob { Ask = job, Tokenizer = tokenizer, ToolTokens = TokenBound.OfOptions(options) };
        var context = await jobs.Run(ContextWorker.JobOf(prepare), PreparedContext.Parser, cancellation);
        var (messages, answer) = (MessagesOf(context), new V1.AskResponse { Context = context.Report });
        while (true)
        {
            var (response, receipt) = await calls.Chat(order, messages, options, cancellation);
            await allocations.MoveIfExhausted(receipt, cancellation);
            answer.Calls.Add(receipt.Call);
            var wanted = response.Messages.SelectMany(message => message.Contents).OfType<FunctionCallContent>().ToList();
            if (wanted.Count == 0) return new V1.AskResponse(answer) { Answer = response.Text, Allowances = { receipt.Key.Allowances } };
            if (answer.ToolRuns.Count + wanted.Count > MaxToolRuns)
                throw ErrorReason.ToolFailed.Because($"the model wants more than {MaxToolRuns} tool runs for one question");
            messages.AddRange(response.Messages);
            foreach (var call in wanted) messages.Add(await RunTool(call, job, answer, cancellation));
            if (TokenBound.OfCall(tokenizer, 0, messages, options) is var tokens && tokens > request.MaxInputTokens)
                throw ContextFit.TooLong(tokens, request.MaxInputTokens);
        }
    }

    private static List<ChatMessage> MessagesOf(PreparedContext context) =>
    [
        .. context.System.Select(text => new ChatMessage(ChatRole.System, text)),
        .. context.Turns.Select((text, i) => new ChatMessage(i % 2 == 0 ? ChatRole.User : ChatRole.Assistant, text)),
    ];

    /// <summary>The prompt must fit whichever route answers, so routes with different tokenizers are counted in bytes.</summary>
    private async Task<string> TokenizerOf(CallOrder order, CancellationToken cancellation) =>
        (await calls.Routes(order, _ => true, "", cancellation)).Select(route => route.Price.Tokenizer).Distinct().ToList() is [var one]
            ? one
            : "";

    /// <summary>The model is told of a refusal, so that it can answer without the tool.</summary>
    private async Task<ChatMessage> RunTool(FunctionCallContent call, AskJob ask, V1.AskResponse answer, CancellationToken cancellation)
    {
        var run = new V1.ToolRun { Tool = PrintableText.Of(call.Name, Tool.MaxNameLength) };
        var arguments = call.Exception is null
            ? JsonSerializer.Serialize(call.Arguments ?? new Dictionary<string, object?>())
            : "malformed";
        var job = new ToolJob
        {
            Request = new() { Tool = run.Tool, Arguments = arguments },
            Granted = { ask.Request.Tools },
            Caller = ask.Caller
        };
        try
        {
            run = await jobs.Run(ToolWorker.JobOf(job, tools), V1.ToolRun.Parser, cancellation);
        }
        catch (CallRefusedException refusal)
        {
            run.Failure = $"{refusal.Reason.Name}: {refusal.Message}";
        }

        answer.ToolRuns.Add(run);
        return new(ChatRole.Tool, [new FunctionResultContent(call.CallId, run.Failure.Length > 0 ? run.Failure : run.Result)]);
    }
}
