using System.Text.Json;
using System.Text.Json.Nodes;

namespace Vivim.Tests.Agents;

/// <summary>What an agent has sent to its model, and the answers of some simple models.</summary>
internal sealed class ModelRequest(JsonNode request)
{
    /// <summary>The JSON that describes the task.</summary>
    public JsonNode Facts { get; } = JsonNode.Parse($"{request["messages"]![1]!["content"]}")!;

    /// <summary>The results of the conversation's calls, oldest first.</summary>
    public List<string> Results { get; } =
        [.. request["messages"]!.AsArray().Where(one => $"{one!["role"]}" == "tool").Select(one => $"{one!["content"]}")];

    /// <summary>The input of a task that an event has caused.</summary>
    public JsonNode Event => JsonNode.Parse($"{Facts["input"]}")!;

    public static string Propose(string tool, object arguments, double confidence = 0.99)
    {
        var json = JsonSerializer.SerializeToNode(arguments)!;
        json["decision_confidence"] = confidence;
        return $"{tool} {json.ToJsonString()}";
    }

    /// <summary>Replies to the event's post, with new words each time, and never stops by itself.</summary>
    public string ReplyToEvent() => Reply($"{Event["post"]}");

    /// <summary>Reads the notifications, and then treats the last one's post in the same way.</summary>
    public string? ReplyToInbox()
    {
        if (Results.Count == 0) return "read_notifications {}";
        var post = JsonNode.Parse(Results[0])!["notifications"]!.AsArray().LastOrDefault()?["post"];
        return post is null ? null : Reply($"{post["id"]}");
    }

    private static string Reply(string post) =>
        Propose("create_post", new { text = $"{Guid.NewGuid():n}", reply_to = post });
}
