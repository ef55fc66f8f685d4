using Google.Protobuf;
using Microsoft.Extensions.AI;
using Vivim.Agents.Ai.Settings;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.ToolServers;
using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Forms.V1;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Workers;

/// <summary>
/// Runs the assistant. An operator's question is a durable task: its answer costs money and its tools may act, so after
/// a crash an operator decides whether to repeat it. People's questions are live jobs, since their threads are stored.
/// </summary>
internal sealed class AssistantWorker(
    AiWorkerContext context, Assistant assistant, AiJobs jobs, ModelAccess models, ToolShelf tools)
    : AiWorker<AskJob>(context, AskJob.Parser)
{
    private const string Ask = "ask";
    private const string Instructions = "You are the assistant of a VIVIM node.";

    /// <summary>The most tools that run for one question.</summary>
    private const int MaxToolRuns = 16;

    public override IReadOnlyList<Job> Jobs => [new(Ask, IsIdempotent: false)];

    public static AiJob JobOf(AskJob job) => new(AiSettings.Assistant, Ask, job) { Id = job.Request.Id, Owner = job.Owner };

    protected override async Task<IMessage> Answer(AskJob job, string key, CancellationToken cancellation)
    {
        var request = job.Request;
        var response = new V1.AskResponse();
        var toolbox = await tools.Require(request.Tools, cancellation);
        var order = await models.Allocations.OrderOf(AiSettings.Assistant, request.Model, job.Caller, cancellation);
        var messages = request.History.Append(request.Question)
            .Select((text, index) => new ChatMessage(index % 2 == 0 ? ChatRole.User : ChatRole.Assistant, text));
        var options = new ChatOptions
        {
            MaxOutputTokens = request.MaxOutputTokens == 0 ? null : models.Calls.OutputLimit(request.MaxOutputTokens),
            Tools = [.. request.Tools.Distinct().Select(toolbox.Declare)],
        };
        var question = new Question(Instructions, [.. messages], options)
        {
            MaxInputTokens = request.MaxInputTokens,
            NotesOwner = job.Owner,
            Tools = new GrantedTools(jobs, toolbox, job, response.ToolRuns),
            OnRound = round => AddRound(response, round),
        };
        response.Answer = (await assistant.Answer(order with { Agent = request.Agent }, question, cancellation)).Text;
        return response;
    }

    private static void AddRound(V1.AskResponse response, AssistantRound round)
    {
        var receipt = Invariant.Present(round.Receipt, "only a stream is broken off");
        response.Context = round.Context;
        response.Calls.Add(receipt.Call);
        response.Allowances.Clear();
        response.Allowances.AddRange(receipt.Key.Allowances);
        if (response.ToolRuns.Count + round.Answer.ToolCalls.Count > MaxToolRuns)
        {
            throw ErrorReason.ToolFailed.Because($"the model wants more than {MaxToolRuns} tool runs for one question");
        }
    }

    /// <summary>The operator has approved the tools by naming them, and the tool's worker checks that grant.</summary>
    private sealed class GrantedTools(AiJobs jobs, Toolbox tools, AskJob ask, ICollection<V1.ToolRun> runs) : IToolHandler
    {
        public string? Review(ModelToolCall wanted) => null;

        /// <summary>The model is told of a refusal, so that it can answer without the tool.</summary>
        public async Task<string> Run(ModelToolCall wanted, CancellationToken cancellation)
        {
            var run = new V1.ToolRun { Tool = PrintableText.Of(wanted.Name, Tool.MaxNameLength) };
            var job = new ToolJob
            {
                Request = new() { Tool = run.Tool, Arguments = wanted.Arguments },
                Granted = { ask.Request.Tools },
                Caller = ask.Caller,
                IsByModel = true,
            };
            try
            {
                run = await jobs.Run(ToolWorker.JobOf(job, tools), V1.ToolRun.Parser, cancellation);
            }
            catch (CallRefusedException refusal)
            {
                run.Failure = $"{refusal.Reason.Name}: {refusal.Message}";
            }

            runs.Add(run);
            return run.Failure.Length > 0 ? run.Failure : run.Result;
        }

        public Task<bool> EndRound(CancellationToken cancellation) => Task.FromResult(true);
    }
}
