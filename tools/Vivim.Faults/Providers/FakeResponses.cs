using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Vivim.Faults.Providers;

/// <summary>OpenAI's responses for one account. Like OpenAI, it stores them unless told not to.</summary>
internal sealed class FakeResponses
{
    private readonly ConcurrentDictionary<string, bool> stored = new();

    /// <summary>Whether the account has stored all that a request refers to.</summary>
    public bool HasAllReferences(JsonNode request) => (request["input"] as JsonArray ?? []).OfType<JsonObject>()
        .Where(item => (string?)item["type"] == "item_reference")
        .Select(item => (string?)item["id"])
        .Append((string?)request["previous_response_id"])
        .All(id => id is null || stored.ContainsKey(id));

    /// <returns>The pieces of the answer, as they go over the wire.</returns>
    public List<string> Answer(JsonNode request, FakeAnswer answer, bool isStream)
    {
        var id = $"resp_{Guid.NewGuid():n}";
        var itemId = $"{(answer.Tool is null ? "msg" : "fc")}_{Guid.NewGuid():n}";
        if ((bool?)request["store"] != false) stored[id] = stored[itemId] = true;
        var item = CreateItem(answer, itemId, isDone: true);
        var usage = new
        {
            input_tokens = answer.Input,
            input_tokens_details = new { cached_tokens = answer.Cached },
            output_tokens = FakeAnswer.Output,
            output_tokens_details = new { reasoning_tokens = answer.Reasoning },
            total_tokens = answer.Input + FakeAnswer.Output,
        };
        var completed = CreateResponse("completed", [item], usage);
        if (!isStream) return [JsonSerializer.Serialize(completed)];

        (string Type, object Fields)[] events =
        [
            ("created", new { response = CreateResponse("in_progress", [], null) }),
            ("output_item.added", new { output_index = 0, item = CreateItem(answer, itemId, isDone: false) }),
            .. ListDeltas(answer, itemId),
            ("output_item.done", new { output_index = 0, item }),
            ("completed", new { response = completed }),
        ];
        return [.. events.Select((one, i) => FormatEvent($"response.{one.Type}", one.Fields, i))];

        object CreateResponse(string status, object[] output, object? usage) =>
            new { id, @object = "response", created_at = 1, status, model = answer.Model, output, usage };
    }

    private static string FormatEvent(string type, object fields, int sequenceNumber)
    {
        var data = JsonSerializer.SerializeToNode(fields)!;
        data["type"] = type;
        data["sequence_number"] = sequenceNumber;
        return $"event: {type}\ndata: {data.ToJsonString()}\n\n";
    }

    private static object CreatePart(string text) =>
        new { type = "output_text", text, annotations = Array.Empty<object>() };

    private static object CreateItem(FakeAnswer answer, string id, bool isDone)
    {
        var status = isDone ? "completed" : "in_progress";
        object[] content = isDone ? [CreatePart(FakeAnswer.Text)] : [];
        if (answer.Tool is null) return new { type = "message", id, role = "assistant", status, content };
        var arguments = isDone ? JsonSerializer.Serialize(FakeAnswer.Arguments) : "";
        return new { type = "function_call", id, call_id = $"call_{id[3..]}", name = answer.Tool, arguments, status };
    }

    private static IEnumerable<(string, object)> ListDeltas(FakeAnswer answer, string id)
    {
        if (answer.Tool is not null)
        {
            var arguments = JsonSerializer.Serialize(FakeAnswer.Arguments);
            yield return ("function_call_arguments.delta", new { item_id = id, output_index = 0, delta = arguments });
            yield break;
        }

        yield return ("content_part.added", new { item_id = id, output_index = 0, content_index = 0, part = CreatePart("") });
        foreach (var delta in FakeAnswer.Words)
            yield return ("output_text.delta", new { item_id = id, output_index = 0, content_index = 0, delta });
    }
}
