using Vivim.Agents.Ai.Context;
using Vivim.Agents.Ai.Keys;
using Vivim.Agents.Ai.Settings;
using Vivim.Agents.Ai.ToolServers;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Workers;

/// <summary>Who asks the AI workers.</summary>
/// <param name="Name">A DID.</param>
public sealed record AiCaller(string Name, bool IsOperator);

/// <summary>
/// Checks requests for the AI workers, and waits for their answers. ai.proto describes each operation.
/// Each method throws <see cref="CallRefusedException"/> with a reason of docs/reference/errors.md. Thread-safe.
/// </summary>
public sealed class AiRequests
{
    private const int MaxNoteLength = 2_000, MaxIdLength = 64, MaxTurns = 200;

    private readonly AiSettings settings;
    private readonly AiJobs jobs;
    private readonly NoteRecall notes;
    private readonly ToolShelf tools;
    private readonly TimeProvider clock;

    internal AiRequests(AiSettings settings, AiJobs jobs, NoteRecall notes, ToolShelf tools, TimeProvider clock) =>
        (this.settings, this.jobs, this.notes, this.tools, this.clock) = (settings, jobs, notes, tools, clock);

    /// <summary>Lets the assistant answer a question.</summary>
    public Task<V1.AskResponse> Ask(V1.AskRequest request, AiCaller caller, CancellationToken cancellation)
    {
        KeyForm.Require(request.Question.Length > 0, "the question is empty");
        KeyForm.Require(request.History.Count % 2 == 0 && request.History.Count <= MaxTurns,
            $"the history has whole exchanges, and at most {MaxTurns} turns");
        KeyForm.Require(
            request.MaxInputTokens <= AiSettings.MostInputTokens, $"the budget is at most {AiSettings.MostInputTokens} input tokens");
        RequireName(request.Id, "an id");
        if (request.MaxInputTokens == 0) request.MaxInputTokens = (uint)settings.MaxInputTokens;
        var job = new AskJob { Request = request, Caller = caller.Name, Owner = OwnerOf(caller, request.Agent) };
        return jobs.Run(AssistantWorker.JobOf(job), V1.AskResponse.Parser, cancellation);
    }

    /// <summary>Runs a tool for an operator, who may run every tool.</summary>
    public async Task<V1.ToolRun> RunTool(V1.RunToolRequest request, AiCaller caller, CancellationToken cancellation)
    {
        RequireName(request.Id, "an id");
        var toolbox = await tools.Require([request.Tool], cancellation);
        var job = new ToolJob { Request = request, Granted = { request.Tool }, Caller = caller.Name };
        return await jobs.Run(ToolWorker.JobOf(job, toolbox), V1.ToolRun.Parser, cancellation);
    }

    /// <summary>Keeps a note, and returns once it is durable.</summary>
    public async Task<V1.Note> Remember(V1.RememberRequest request, AiCaller caller, CancellationToken cancellation)
    {
        KeyForm.Require(request.Text.Length is > 0 and <= MaxNoteLength && !request.Text.Contains('\0', StringComparison.Ordinal),
            $"a note has 1 to {MaxNoteLength} characters, and no NUL");
        var note = new V1.Note { Id = $"{Guid.NewGuid():n}"[..12], Text = request.Text, AtMs = clock.GetUtcNow().ToUnixTimeMilliseconds() };
        await jobs.Run(MemoryWorker.JobOf(new() { Owner = OwnerOf(caller, request.Agent), Remember = note }), V1.Note.Parser, cancellation);
        return note;
    }

    /// <summary>Searches or lists notes.</summary>
    public async Task<IReadOnlyList<V1.Note>> Recall(V1.RecallRequest request, AiCaller caller, CancellationToken cancellation)
    {
        var owner = OwnerOf(caller, request.Agent);
        KeyForm.Require(request.Query.Length <= MaxNoteLength, $"a query has at most {MaxNoteLength} characters");
        var all = await notes.List(owner, cancellation);
        return request.Query.Length == 0 ? all : await notes.Rank(all, request.Query, cancellation);
    }

    /// <summary>Deletes notes for good.</summary>
    public async Task<V1.ForgetResponse> Forget(V1.ForgetRequest request, AiCaller caller, CancellationToken cancellation)
    {
        KeyForm.Require(request.All || request.Id.Length > 0, "name a note, or all");
        RequireName(request.Id, "a note's id");
        var job = MemoryWorker.JobOf(new() { Owner = OwnerOf(caller, request.Agent), Forget = request });
        var answer = await jobs.Run(job, V1.ForgetResponse.Parser, cancellation);
        return answer.Forgotten > 0 || request.All ? answer : throw ErrorReason.AiRecordUnknown.Because($"you have no note {request.Id}");
    }

    private static void RequireName(string name, string what) =>
        KeyForm.Require(name.Length == 0 || ChosenName.IsValid(name, MaxIdLength), $"{what} has {ChosenName.FormOf(MaxIdLength)}");

    /// <summary>An agent's name has no colon, so no request can name a person's notes.</summary>
    private static string OwnerOf(AiCaller caller, string agent)
    {
        RequireName(agent, "an agent's name");
        return agent.Length == 0 ? caller.Name
            : caller.IsOperator ? $"agent:{agent}"
            : throw ErrorReason.NotAnOperator.Because("only an operator may use an agent's notes");
    }
}
