using System.Text.Json;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Prompts;

/// <summary>Reads a request for a response.</summary>
/// <param name="stored">The items that the request refers to, by id.</param>
internal sealed class ResponsePromptReader(
    RequestJson request, string provider, IReadOnlyDictionary<string, JsonElement> stored) : PromptReader(request, provider)
{
    /// <summary>Whether an item has no content of its own, and stands for the stored item of its id.</summary>
    public static bool IsReference(JsonElement item) => item.Text("type") switch
    {
        "item_reference" => true,
        "reasoning" => item.Find("id") is not null && string.IsNullOrEmpty(item.Text("encrypted_content")),
        null => item.Find("role") is null && item.Find("id") is not null,
        _ => false,
    };

    protected override void ReadProtocolFields(FieldReader options)
    {
        if (options.Text("previous_response_id") is not null)
            throw Prompt.Refuse("previous_response_id, instead of the whole conversation in input,");
        if (options.Value.Find("instructions") is not null) AddText(Role.System, "instructions");
        if (options.Value.Get("input").ValueKind == JsonValueKind.String)
        {
            AddText(Role.User, "input");
        }
        else
        {
            foreach (var item in options.Objects("input")) ReadItem(Resolve(item));
        }

        Prompt.TakeHint(options, "client_metadata");
        ReadTools(options, nesting: null);
        if (options.Object("text") is { } text)
        {
            ReadFormat(text.Object("format"), nesting: null);
            Prompt.Verbosity = ReadSetting(text, "verbosity");
            Prompt.RefuseUnread(text);
        }

        // The node stores the answer itself, and always includes the reasoning that it has.
        options.Skip("store");
        if (options.Value.Items("include").All(one => one.ToString() == "reasoning.encrypted_content"))
            options.Skip("include");
        if (options.Value.Text("truncation") == "disabled") options.Skip("truncation");
    }

    private void AddText(Role role, string name) => Add(new Turn(role, name)).Parts.Add(ReadText(Prompt.Options, name));

    private FieldReader Resolve(FieldReader item) =>
        IsReference(item.Value) && stored.TryGetValue(item.RequiredText("id"), out var found)
            ? new(found, item.Path)
            : item;

    private void ReadItem(FieldReader item)
    {
        switch (item.Text("type") ?? "message")
        {
            case "message":
                var role = ReadRole(item);
                ReadContent(
                    item, "content", role == Role.Assistant ? ContinueAnswer(item) : Add(new Turn(role, item.Path)));
                Prompt.TakeHint(item, "phase");
                break;
            case "function_call":
                var name = ToolNamespaces.Flatten(item.Text("namespace"), item.RequiredText("name"));
                var call = new ToolCall(item.RequiredText("call_id"), name, item.Text("arguments") ?? "");
                ContinueAnswer(item).ToolCalls.Add(call);
                item.Skip("parsed_arguments", "caller");
                break;
            case "function_call_output":
                ReadContent(
                    item, "output", Add(new Turn(Role.Tool, item.Path) { ToolCallId = item.RequiredText("call_id") }));
                item.Skip("name", "namespace");
                break;
            case "reasoning":
                ReadThoughts(item, ContinueAnswer(item));
                break;
            case var type:
                throw Prompt.Refuse($"{item.PathOf("type")} {type}");
        }

        item.Skip("id", "status");
        Prompt.RefuseUnread(item);
    }

    private void ReadThoughts(FieldReader item, Turn turn)
    {
        var text = string.Concat(
            item.Objects("summary").Concat(item.Objects("content")).Select(part => part.Text("text")));
        turn.Reasoning += text;
        if (text.Length > 0) Prompt.Ignored.Add("reasoning_content");
        if (item.Text("encrypted_content") is not { Length: > 0 } packed) return;

        if (ThoughtCodec.TryUnpack(packed) is not { } block)
        {
            Prompt.Ignored.Add("encrypted_content");
        }
        else if (block.Text("type") == ThoughtCodec.SignatureType)
        {
            turn.ThoughtSignature ??= block.Text("signature");
            Prompt.Ignored.Add("extra_content");
        }
        else
        {
            turn.ThinkingBlocks.Add(block);
            Prompt.Ignored.Add("thinking_blocks");
        }
    }

    /// <summary>A response lists the parts of one answer as items, but providers want them in one message.</summary>
    private Turn ContinueAnswer(FieldReader item) =>
        Prompt.Turns is [.., { Role: Role.Assistant } last] ? last : Add(new Turn(Role.Assistant, item.Path));

    private Turn Add(Turn turn)
    {
        Prompt.Turns.Add(turn);
        return turn;
    }
}
