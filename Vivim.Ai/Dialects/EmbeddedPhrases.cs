using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Vivim.Ai.Prompts;
using Vivim.Ai.Wire;

namespace Vivim.Ai.Dialects;

/// <summary>A tool that a phrase asks for.</summary>
internal sealed record PhraseCall(string Tool, JsonObject Arguments);

/// <summary>The English phrases with which the embedded model drives the tools of a person's assistant.</summary>
internal static partial class EmbeddedPhrases
{
    public const string Help =
        "I only know a few phrases: \"post TEXT to my friends\", \"post TEXT to circle NAME\", \"post TEXT to everybody\", "
        + "\"send a friend request to NAME saying TEXT\", \"create a circle called NAME\", \"who is NAME\" and "
        + "\"make a poll: QUESTION? OPTION, OPTION\". Anything else needs a provider: ask your operator for an AI budget.";

    /// <summary>Only an assistant has this tool. Other callers' tools of the same names take other arguments.</summary>
    private const string Marker = "show_person";

    private const RegexOptions Options =
        RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking;

    [GeneratedRegex(
        @"^post:?\s+(?<text>.+?)(\s+(to|for)\s+((my\s+)?friends|(?<public>everybody|everyone|the public)"
            + @"|(the\s+|my\s+)?circle\s+(?<circle>.+?))[.!]?)?$",
        Options)]
    private static partial Regex Post { get; }

    [GeneratedRegex(@"^(send a friend request to|befriend)\s+(?<who>.+?)(\s+saying\s+(?<text>.+)|\.)?$", Options)]
    private static partial Regex Befriend { get; }

    [GeneratedRegex(
        @"^create an?\s+((?<kind>public|private|invite)\s+)?circle\s+((called|named)\s+)?(?<name>.+?)\.?$", Options)]
    private static partial Regex Circle { get; }

    [GeneratedRegex(@"^who is\s+(?<who>.+?)\??$", Options)]
    private static partial Regex WhoIs { get; }

    [GeneratedRegex(@"^(make|create) a poll:?\s+(?<question>.+?\?)\s+(?<options>.+)$", Options)]
    private static partial Regex Poll { get; }

    [GeneratedRegex("did:vivim:b[a-z2-7]{52}", Options)]
    private static partial Regex Person { get; }

    public static bool AreOffered(Prompt prompt) => prompt.Tools.Exists(tool => tool.Name == Marker);

    /// <summary>Returns the next call for the user's last words, or null.</summary>
    public static PhraseCall? Match(Prompt prompt)
    {
        if (!AreOffered(prompt) || prompt.Turns.FindLast(turn => turn.Role == Role.User) is not { } asked) return null;
        var words = asked.JoinText().Decode().Trim();
        if (prompt.Turns[^1] == asked) return MatchAct(words) ?? MatchPerson(words, found: null);
        return prompt.Turns is [.., { ToolCalls: [{ Name: "search" }] }, var result]
            ? MatchPerson(words, result.JoinText().Decode())
            : null;
    }

    private static PhraseCall? MatchAct(string words)
    {
        if (Post.Match(words) is { Success: true, Groups: var post })
        {
            // An audience that is not understood must not become the public.
            var visibility = post["circle"].Success ? "circle" : post["public"].Success ? "public" : "friends";
            var arguments = new JsonObject { ["content"] = Unquote(post["text"]), ["visibility"] = visibility };
            return new("create_post", arguments.With("circle", Unquote(post["circle"])));
        }

        if (Circle.Match(words) is { Success: true, Groups: var circle })
        {
            var visibility = Unquote(circle["kind"])?.ToLowerInvariant() ?? "private";
            return new("create_circle", new JsonObject { ["name"] = Unquote(circle["name"]), ["visibility"] = visibility });
        }

        if (Poll.Match(words) is not { Success: true, Groups: var poll }) return null;
        var options = poll["options"].Value.Replace(" or ", ",", StringComparison.Ordinal)
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(option => JsonValue.Create(option));
        return new(
            "show_poll", new JsonObject { ["question"] = poll["question"].Value, ["options"] = options.ToJsonArray() });
    }

    /// <param name="found">The result of the search for the name, or null before that.</param>
    private static PhraseCall? MatchPerson(string words, string? found)
    {
        var request = Befriend.Match(words);
        var who = (request.Success ? request : WhoIs.Match(words)).Groups["who"];
        if (!who.Success) return null;
        if (Person.Match(found ?? who.Value) is not { Success: true, Value: var did })
        {
            return found is null ? new("search", new JsonObject { ["query"] = Unquote(who), ["kind"] = "people" }) : null;
        }

        var arguments = new JsonObject { ["did"] = did };
        return request.Success
            ? new("send_friend_request", arguments.With("message", Unquote(request.Groups["text"])))
            : new(Marker, arguments);
    }

    private static string? Unquote(Group group) => !group.Success ? null
        : group.Value is ['"' or '“', .. var inner, '"' or '”'] ? inner
        : group.Value;
}
