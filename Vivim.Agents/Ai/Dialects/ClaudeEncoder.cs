using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Vivim.Agents.Ai.Prompts;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>Writes a request for Anthropic's Messages API.</summary>
internal sealed partial class ClaudeEncoder(Prompt prompt) : RequestEncoder(prompt)
{
    private const int MinThinkingBudget = 1_024;

    /// <summary>Claude has no JSON mode without a schema.</summary>
    private const string JsonInstruction = "Answer with one JSON object, and with nothing else.";

    /// <summary>The models up to 4.5, which take a budget of thinking tokens. Later ones take an effort.</summary>
    [GeneratedRegex(@"^claude-(3|[a-z]+-4(-[0-5])?(-\d{8}|-latest)?$)", RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex BudgetModels { get; }

    protected override string GetPath(string model) => "v1/messages";

    protected override JsonObject CreateJson(string model, int outputLimit)
    {
        var json = new JsonObject { ["model"] = model, ["max_tokens"] = outputLimit, ["service_tier"] = "standard_only" };
        if (Prompt.IsStream) json["stream"] = true;
        var output = new JsonObject();
        var takesBudget = BudgetModels.IsMatch(model);
        var thinking = CreateThinking(takesBudget, outputLimit, output);
        var replaysThinking = thinking is not null || !takesBudget;
        if (replaysThinking && Prompt.Ignored.Contains("thinking_blocks"))
            Deliver("thinking_blocks", "reasoning_content");
        if (Prompt.Format?.Schema is { } schema)
            output["format"] = new JsonObject { ["type"] = "json_schema", ["schema"] = schema.ToNode() };

        json.With("system", CreateSystem())
            .With("messages", CreateMessages(replaysThinking))
            .With("thinking", thinking)
            .With("output_config", output.Count > 0 ? output : null)
            .With("stop_sequences", TakeStops())
            .With("cache_control", CreateCacheControl(Prompt.Options.Take("cache_control")));
        AddTools(json);
        Move("temperature", json);
        Move("top_k", json);

        // Claude refuses top_p beside a temperature, and many clients send the 1 that changes nothing.
        if (Prompt.Options.Take("top_p") is { } topP && !topP.IsNumber(1)) json["top_p"] = topP.ToNode();
        if ((Prompt.Options.Text("safety_identifier") ?? Prompt.Options.Text("user")) is { } user)
            json["metadata"] = new JsonObject { ["user_id"] = user };
        Deliver("cache_control");
        if (!takesBudget || thinking is not null) Deliver("summary");
        NoteMovedSystemTurns();
        return json;
    }

    private static string ConvertId(string id) =>
        id.Length > 0 && id.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-') ? id : HashId(id, 24);

    private JsonNode? CreateThinking(bool takesBudget, int outputLimit, JsonObject output)
    {
        var native = Prompt.Options.Object("thinking")?.Value;
        if (native is not null && Prompt.Effort is { } both) throw Prompt.Refuse($"{both.Path} together with thinking");
        if (Prompt.Effort?.Value == "none") return takesBudget ? null : new JsonObject { ["type"] = "disabled" };
        if (native is null && Prompt.Effort is null) return null;
        if (takesBudget && HasLostThinking())
        {
            Prompt.Ignored.Add(Prompt.Effort?.Path ?? "thinking");
            return null;
        }

        if (Prompt.Effort is not { } effort) return native?.ToNode();
        if (takesBudget)
            return new JsonObject { ["type"] = "enabled", ["budget_tokens"] = ChooseBudget(effort, outputLimit) };
        output["effort"] = effort.Value == "minimal" ? "low" : effort.Value;
        return new JsonObject { ["type"] = "adaptive" }.With("display", Prompt.WantsThoughts ? "summarized" : null);
    }

    /// <summary>
    /// The budget is part of the output limit. The answer keeps half of that limit if the minimum allows it.
    /// </summary>
    private int ChooseBudget(Setting effort, int outputLimit)
    {
        if (outputLimit <= MinThinkingBudget)
            throw Prompt.Refuse($"{effort.Path} with an output limit of at most {MinThinkingBudget} tokens");
        var budget = effort.Value switch
        {
            "minimal" => MinThinkingBudget,
            "low" => 2_048,
            "medium" => 8_192,
            "high" => 16_384,
            "xhigh" or "max" => 32_768,
            _ => throw Prompt.Refuse($"{effort.Path} {effort.Value}"),
        };
        return Math.Max(MinThinkingBudget, Math.Min(budget, outputLimit / 2));
    }

    /// <summary>
    /// Claude goes on thinking after a tool's result only if it gets its signed block back. Many clients drop it.
    /// </summary>
    private bool HasLostThinking() => Prompt.Turns
        .Skip(Prompt.Turns.FindLastIndex(turn => turn.Role == Role.User) + 1)
        .FirstOrDefault(turn => turn.Role == Role.Assistant) is { ToolCalls.Count: > 0, ThinkingBlocks.Count: 0 };

    private JsonArray? CreateSystem()
    {
        var system = Prompt.Turns.Where(turn => turn.Role == Role.System)
            .SelectMany(turn => MarkCached([.. CreateBlocks(turn)], turn))
            .ToJsonArray();
        if (Prompt.Format is { Schema: null })
            system.Add(new JsonObject { ["type"] = "text", ["text"] = JsonInstruction });
        return system.Count > 0 ? system : null;
    }

    /// <summary>
    /// Neighbours of one role share a message, because all results of a turn's calls must be in the next one.
    /// </summary>
    private JsonArray CreateMessages(bool replaysThinking)
    {
        JsonArray messages = [];
        foreach (var turn in Prompt.Turns.Where(turn => turn.Role != Role.System))
        {
            var role = turn.Role == Role.Assistant ? "assistant" : "user";
            var blocks = CreateContent(turn, replaysThinking).ToList();
            MarkCached(blocks, turn);
            foreach (var block in blocks)
            {
                if (messages.Count == 0 || (string?)messages[^1]!["role"] != role)
                    messages.Add(new JsonObject { ["role"] = role, ["content"] = new JsonArray() });
                messages[^1]!["content"]!.AsArray().Add(block);
            }
        }

        return messages;
    }

    /// <summary>A message's marker belongs on its last block.</summary>
    private List<JsonNode> MarkCached(List<JsonNode> blocks, Turn turn)
    {
        if (blocks is [.., JsonObject last]) last.With("cache_control", CreateCacheControl(turn.CacheControl));
        return blocks;
    }

    private IEnumerable<JsonNode> CreateContent(Turn turn, bool replaysThinking)
    {
        if (turn.Role == Role.Tool)
        {
            var result = new JsonObject { ["type"] = "tool_result", ["tool_use_id"] = ConvertId(turn.ToolCallId) };
            return [result.With("content", CreateBlocks(turn).ToJsonArray())];
        }

        var thoughts = turn.ThinkingBlocks.Where(_ => replaysThinking).Select(CreateThought);
        var calls = turn.ToolCalls.Select(call => new JsonObject
        {
            ["type"] = "tool_use",
            ["id"] = ConvertId(call.Id),
            ["name"] = call.Name,
            ["input"] = call.ParseArguments(),
        });
        return [.. thoughts, .. CreateBlocks(turn), .. calls];
    }

    /// <summary>Any other block could bring in a document, whose cost nothing bounds.</summary>
    private JsonNode CreateThought(JsonElement block) =>
        block.Text("type") is "thinking" or "redacted_thinking" && block.Find("cache_control") is null
            ? block.ToNode()!
            : throw Prompt.Refuse("a thinking block that Claude has not written");

    /// <summary>Claude refuses a text without any word, which OpenAI's clients send beside tool calls.</summary>
    private IEnumerable<JsonObject> CreateBlocks(Turn turn) => turn.Parts
        .Where(part => part is not TextPart { IsBlank: true })
        .Select(part => CreateBlock(part).With("cache_control", CreateCacheControl(part.CacheControl)));

    private JsonObject CreateBlock(Part part)
    {
        if (part is not ImagePart image) return new() { ["type"] = "text", ["text"] = Splice((TextPart)part) };
        RefuseDetail(image);
        JsonObject source = image.MediaType is null
            ? new() { ["type"] = "url", ["url"] = Body.SpliceString(image.Url) }
            : new() { ["type"] = "base64", ["media_type"] = image.MediaType, ["data"] = Body.SpliceString(image.Base64) };
        return new() { ["type"] = "image", ["source"] = source };
    }

    /// <summary>The price table has one price for cache writes, which is that of five minutes.</summary>
    private JsonNode? CreateCacheControl(JsonElement? marker) => marker?.Text("ttl") is { } ttl and not "5m"
        ? throw Prompt.Refuse($"cache_control.ttl {ttl}, which has no price,")
        : marker?.ToNode();

    private void AddTools(JsonObject json)
    {
        var isSingle = TakeSingleToolCall();
        if (Prompt.Tools.Count == 0) return;
        var strict = ClaudeSchemas.ChooseStrict(Prompt.Tools);
        if (strict.Count == Prompt.Tools.Count(tool => tool.IsStrict)) Deliver("strict");
        json["tools"] = Prompt.Tools.Select(tool => new JsonObject { ["name"] = tool.Name }
            .With("description", tool.Description)
            .With("input_schema", CreateSchema(tool))
            .With("strict", strict.Contains(tool.Name) ? true : null)
            .With("cache_control", CreateCacheControl(tool.CacheControl))).ToJsonArray();
        var type = Prompt.ToolChoice switch
        {
            { Name: not null } => "tool",
            { Mode: "required" } => "any",
            { Mode: "none" } => "none",
            _ => "auto",
        };
        json["tool_choice"] = new JsonObject { ["type"] = type }
            .With("name", Prompt.ToolChoice?.Name)
            .With("disable_parallel_tool_use", isSingle && type != "none" ? true : null);
    }
}
