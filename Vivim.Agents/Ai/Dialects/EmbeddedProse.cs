using System.Text.Json;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.Wire;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>Puts a tool's result into words for the embedded model, which shows no JSON and no schema error.</summary>
internal static class EmbeddedProse
{
    private const int MaxExcerptRunes = 280;

    public static string Describe(string result)
    {
        var json = ToolJson.TryRead(result);
        if (json.ValueKind != JsonValueKind.Undefined) return DescribePage(json) ?? Flatten(json);
        return result.Contains("the arguments must", StringComparison.Ordinal)
            ? "I could not work out from your words what that tool needs."
            : result.Replace("The user has ", "You have ", StringComparison.Ordinal);
    }

    /// <summary>Gives a person's name with their DID, since names are not unique.</summary>
    public static string DescribePerson(JsonElement person) =>
        person.Text("name") is { } name ? $"{Excerpt(name)} ({person.Text("did")})" : $"{person.Text("did")}";

    private static string? DescribePage(JsonElement page) =>
        List(page, "posts", "Public posts:", "I have found no public posts.", DescribePost)
        ?? List(page, "notifications", "Your notifications:", "You have no notifications.", DescribeNotification)
        ?? List(page, "people", "People:", "I have found nobody.", DescribePerson)
        ?? DescribeGraph(page);

    private static string? DescribeGraph(JsonElement graph)
    {
        string?[] lists =
        [
            List(graph.Get("following"), "people", "Following:", "Following nobody yet.", DescribePerson),
            List(graph.Get("followers"), "people", "Followers:", "No followers yet.", DescribePerson),
            List(graph.Get("friends"), "people", "Friends:", "No friends yet.", DescribePerson),
        ];
        return string.Join("\n\n", lists.OfType<string>()) is { Length: > 0 } text ? text : null;
    }

    private static string? List(JsonElement page, string name, string title, string none, Func<JsonElement, string> describe)
    {
        if (page.Get(name).ValueKind != JsonValueKind.Array) return null;
        var lines = string.Concat(page.Items(name).Select(item => $"\n- {describe(item)}"));
        var isWhole = page.Find("next") is null && page.Find("dropped") is null;
        return lines.Length == 0 ? none : title + lines + (isWhole ? "" : "\n\nThere are more.");
    }

    private static string DescribePost(JsonElement post) =>
        $"{Excerpt(post.Text("authorName") ?? post.Text("author"))}: {DescribeText(post)}";

    private static string DescribeText(JsonElement post) =>
        (post.Find("warnings") ?? post.Find("warning")) is { } warnings ? $"(behind a warning: {Flatten(warnings)})"
        : Excerpt(post.Text("text") ?? (post.Find("deleted") is null ? "(no text)" : "(deleted)"));

    private static string DescribeNotification(JsonElement notification)
    {
        var deed = notification.Text("kind") switch
        {
            "reply" => "has replied",
            "quote" => "has quoted you",
            "mention" => "has mentioned you",
            "reaction" => "has reacted to",
            "follow" => "follows you",
            "friend-request" => "asks to be your friend",
            "friend-accepted" => "has accepted your friend request",
            var other => other,
        };
        var line = $"{Excerpt(notification.Text("actorName") ?? notification.Text("actor"))} {deed}";
        return notification.Find("post") is { } post ? $"{line}: {DescribeText(post)}" : line;
    }

    /// <summary>Returns the start of a stranger's text on one line, so that it cannot pose as a further item.</summary>
    private static string Excerpt(string? text)
    {
        var line = $"{text}".ReplaceLineEndings(" ");
        var start = string.Concat(line.EnumerateRunes().Take(MaxExcerptRunes));
        return start.Length < line.Length ? start + "…" : line;
    }

    private static string Flatten(JsonElement value)
    {
        var text = value.ValueKind switch
        {
            JsonValueKind.Object =>
                string.Join(", ", value.EnumerateObject().Select(member => $"{member.Name}: {Flatten(member.Value)}")),
            JsonValueKind.Array => string.Join("; ", value.EnumerateArray().Select(Flatten)),
            JsonValueKind.True => "yes",
            JsonValueKind.False => "no",
            _ => $"{value}",
        };
        return text.Length > 0 ? text : "none";
    }
}
