using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary><c>vivim ai</c>: the assistant, tools, notes and batches. A person uses the notes by giving --key.</summary>
internal static class AiCommands
{
    private const int MaxBatchBytes = 200 << 10;

    private static readonly Option<string?> Model =
        new("--model") { Description = "A model or PROVIDER/MODEL; several, separated by commas, are tried in order" };

    private static readonly Option<uint> MaxOutput = new("--max-output-tokens") { Description = "The output limit; by default the node's" };
    private static readonly Option<string?> Agent = new("--agent") { Description = "Use this agent's notes instead of your own" };

    public static Command Build(CommandRunner vivim) => new("ai", "Ask the assistant, run tools, and keep notes for it")
    {
        Ask(vivim), Models(vivim), Providers(vivim), Tool(vivim), ToolServerCommands.Build(vivim),
        Remember(vivim), Recall(vivim), Forget(vivim),
        new Command("batch", "Have many prompts answered within a day, at a lower price")
        {
            Submit(vivim), Batch(vivim, "show"), Batch(vivim, "cancel"),
        },
    };

    private static Command Use(CommandRunner vivim, Command command, Func<AiClient, CommandContext, CancellationToken, Task> body) =>
        vivim.Operate(command, (client, key) => client.Ai(key), body);

    /// <summary>An answer may take longer than one call may. The request has an id, so asking again costs nothing.</summary>
    private static async Task<T> Patiently<T>(Func<Task<T>> call)
    {
        while (true)
        {
            try
            {
                return await call();
            }
            catch (VivimException e) when (e.Reason == ErrorReason.DeadlineExceeded.Name)
            {
                // The worker goes on meanwhile.
            }
        }
    }

    private static Command Ask(CommandRunner vivim)
    {
        var question = new Argument<string>("QUESTION") { Description = $"The question; {TextArgument.Hint}" };
        var tools = new Option<string[]>("--tool") { Description = "A tool that the assistant may use, such as chain_status" };
        var maxInput = new Option<uint>("--max-input-tokens") { Description = "The prompt's budget; by default the node's" };
        var command = new Command("ask", "Ask the assistant") { question, Model, tools, Agent, maxInput, MaxOutput };
        return Use(vivim, command, async (ai, context, token) =>
        {
            var given = context.Arguments;
            var request = new V1.AskRequest
            {
                Id = $"{Guid.NewGuid():n}",
                Question = await context.ReadTextAsync(given.GetRequiredValue(question), token),
                Model = given.GetValue(Model) ?? "",
                Tools = { given.GetValue(tools) ?? [] },
                Agent = given.GetValue(Agent) ?? "",
                MaxInputTokens = given.GetValue(maxInput),
                MaxOutputTokens = given.GetValue(MaxOutput),
            };
            var answer = await Patiently(() => ai.AskAsync(request, token));
            context.ShowAnswer(answer, page => Show(page, answer));
        });
    }

    private static void Show(Page page, V1.AskResponse answer)
    {
        page.Quote(answer.Answer);
        page.Fields(
        [
            .. answer.ToolRuns.Select(run => ("tool", (object?)$"{run.Tool}: {(run.Failure.Length > 0 ? run.Failure : "has run")}")),
            .. answer.Calls.Select(call => ("call", (object?)$"{call.Model} by the key {call.ProviderKey}, {AiOutput.CostOf(call)}")),
            .. answer.Calls.Where(call => call.Fallback.Length > 0).Select(call => ("passed over", (object?)call.Fallback)),
            ("dropped", answer.Context is { Dropped.Count: > 0 } context ? string.Join(", ", context.Dropped) : null),
            .. answer.Allowances.Select(allowance => ("limit", (object?)AiAmounts.Describe(allowance))),
        ]);
    }

    private static Command Models(CommandRunner vivim) => Use(vivim, new("models", "List the served models"), async (ai, context, token) =>
    {
        var answer = await ai.ListModelsAsync(new(), token);
        context.ShowAnswer(answer, page => page.Table(
            ["provider", "model", "keys"], answer.Models.Select(one => (object?[])[one.Provider, one.Model, one.ProviderKeys])));
    });

    private static Command Providers(CommandRunner vivim) => Use(vivim, new("providers", "List providers"), async (ai, context, token) =>
    {
        var answer = await ai.ListProvidersAsync(new(), token);
        context.ShowAnswer(answer, page => page.Table(
            ["provider", "keys", "resting"], answer.Providers.Select(one => (object?[])[one.Name, one.ProviderKeys, one.Resting])));
    });

    private static Command Tool(CommandRunner vivim)
    {
        var tool = new Argument<string>("TOOL") { Description = "The tool's name, such as chain_status" };
        var arguments = new Argument<string>("ARGUMENTS") { Description = "A JSON object", DefaultValueFactory = _ => "{}" };
        var id = new Option<string?>("--id") { Description = "An idempotency key: for an hour, the tool does not run again for it" };
        return Use(vivim, new("tool", "Run a tool") { tool, arguments, id }, async (ai, context, token) =>
        {
            var given = context.Arguments;
            var request = new V1.RunToolRequest { Tool = given.GetRequiredValue(tool), Arguments = given.GetRequiredValue(arguments) };
            request.Id = given.GetValue(id) ?? $"{Guid.NewGuid():n}";
            var run = await Patiently(() => ai.RunToolAsync(request, token));
            context.ShowAnswer(run, page => page.Quote(run.Result));
        });
    }

    private static Command Remember(CommandRunner vivim)
    {
        var text = new Argument<string>("TEXT") { Description = $"The note; {TextArgument.Hint}" };
        return Use(vivim, new("remember", "Keep a note for the assistant") { text, Agent }, async (ai, context, token) =>
        {
            var words = await context.ReadTextAsync(context.Arguments.GetRequiredValue(text), token);
            var note = await ai.RememberAsync(new() { Text = words, Agent = AgentOf(context) }, token);
            context.ShowAnswer(note, page => page.Line($"The note {note.Id} is kept."));
        });
    }

    private static Command Recall(CommandRunner vivim)
    {
        var words = new Argument<string[]>("WORDS") { Description = "Without words, all notes; --json exports them" };
        return Use(vivim, new("recall", "Search or list notes") { words, Agent }, async (ai, context, token) =>
        {
            var query = string.Join(' ', context.Arguments.GetValue(words) ?? []);
            var answer = await ai.RecallAsync(new() { Query = query, Agent = AgentOf(context) }, token);
            context.ShowAnswer(answer, page => page.Table(
                ["note", "time", "text"], answer.Notes.Select(note => (object?[])[note.Id, UtcTime.Of(note.AtMs), note.Text])));
        });
    }

    private static Command Forget(CommandRunner vivim)
    {
        var note = new Argument<string>("NOTE") { Description = "A note's id, or all" };
        return Use(vivim, new("forget", "Delete notes for good") { note, Agent }, async (ai, context, token) =>
        {
            var id = context.Arguments.GetRequiredValue(note);
            var request = id == "all" ? new V1.ForgetRequest { All = true } : new V1.ForgetRequest { Id = id };
            request.Agent = AgentOf(context);
            var answer = await ai.ForgetAsync(request, token);
            context.ShowAnswer(answer, page => page.Line($"Notes deleted: {answer.Forgotten}"));
        });
    }

    private static Command Submit(CommandRunner vivim)
    {
        var file = new Argument<string>("FILE") { Description = "Plain text with one prompt on each line, at most 100" };
        return Use(vivim, new("submit", "Submit a batch") { file, Model, MaxOutput }, async (ai, context, token) =>
        {
            var given = context.Arguments;
            var request = new V1.SubmitBatchRequest { Model = given.GetValue(Model) ?? "", MaxOutputTokens = given.GetValue(MaxOutput) };
            request.Prompts.Add(PromptFile.Read(given.GetRequiredValue(file), MaxBatchBytes));
            var batch = await ai.SubmitBatchAsync(request, token);
            context.ShowAnswer(batch, page => page.Line($"Submitted. For the answers, run: vivim ai batch show {batch.Id}"));
        });
    }

    private static Command Batch(CommandRunner vivim, string verb)
    {
        var id = new Argument<string>("BATCH") { Description = "The batch's id, as 'vivim ai batch submit' prints it" };
        var cancel = verb == "cancel";
        return Use(vivim, new(verb, cancel ? "Cancel a batch" : "Show a batch's answers") { id }, async (ai, context, token) =>
        {
            var batch = await ai.GetBatchAsync(new() { Id = context.Arguments.GetRequiredValue(id), Cancel = cancel }, token);
            context.ShowAnswer(batch, page =>
            {
                if (!batch.HasEnded) page.Line($"The batch {(cancel ? "is being cancelled" : "has not ended yet")}.");
                foreach (var (i, answer) in batch.Answers.Index())
                {
                    page.Line($"{i + 1}. {AiOutput.CostOf(answer.Call ?? new())} {answer.Call?.Reason}");
                    page.Quote(answer.Failure.Length > 0 ? answer.Failure : answer.Answer);
                }
            });
        });
    }

    private static string AgentOf(CommandContext context) => context.Arguments.GetValue(Agent) ?? "";
}
