using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Ai.Prompts;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.Wire;
using Vivim.Protocol.Keys;

namespace Vivim.Agents.Ai.Dialects;

/// <summary>The embedded model's next move: a text, the call of a tool, or both.</summary>
internal sealed record EmbeddedStep(string Text, string? Tool = null, string Arguments = "{}");

/// <summary>
/// Carries out one phrase with the tools of a person's assistant. The model keeps no state, so each turn replays the
/// phrase's steps against the results so far, up to the first step that has none.
/// </summary>
internal sealed class EmbeddedAssistant(Prompt prompt, IEnumerable<string> toolResults)
{
    public const string Help = """
        I only know a few phrases, such as:
        - "catch me up", "show my feed", "who follows me?", "who is NAME?" and "search for WORDS"
        - "post TEXT to my friends", or "to circle NAME", or "to everybody"
        - "reply to NAME saying TEXT", "follow NAME" and "send a friend request to NAME saying TEXT"
        - "create a circle called NAME" and "make a poll: QUESTION? OPTION, OPTION"

        Anything else needs a provider: ask your operator for an AI budget.
        """;

    /// <summary>Only an assistant has this tool. Other callers' tools of the same names take other arguments.</summary>
    private const string ShowPerson = "show_person";

    private readonly Queue<string> results = new(toolResults);
    private JsonElement person;

    public static bool IsOffered(Prompt prompt) => prompt.Tools.Exists(tool => tool.Name == ShowPerson);

    public EmbeddedStep Continue(PhraseCall phrase)
    {
        if (phrase.Who is { } who && FillInPerson(phrase, who) is { } lookup) return lookup;
        if (results.Count == 0) return Call(phrase.Tool, phrase.Arguments);
        if (results.Count == 1 && phrase.Then is { } second) return Call(second, []);
        return new(string.Join("\n\n", results.Select(EmbeddedProse.Describe)));
    }

    /// <summary>Says in plain words why a value is beyond its schema's limits, or returns null.</summary>
    private static string? FindProblem(string what, JsonNode? value, JsonElement schema) => value switch
    {
        JsonObject members => members
            .Select(member => FindProblem($"the {member.Key}", member.Value, schema.Get("properties").Get(member.Key)))
            .FirstOrDefault(problem => problem is not null),
        JsonArray list when list.Count < schema.Number("minItems") || list.Count > schema.Number("maxItems") =>
            $"Please list {what}, {schema.Number("minItems")} to {schema.Number("maxItems")} of them, with commas.",
        JsonArray list => list
            .Select(item => FindProblem($"each of {what}", item, schema.Get("items")))
            .FirstOrDefault(problem => problem is not null),
        _ when string.IsNullOrWhiteSpace($"{value}") => $"Please tell me {what}.",
        _ when $"{value}".EnumerateRunes().Count() > schema.Number("maxLength") =>
            $"Please shorten {what} to {schema.Number("maxLength")} characters.",
        _ => null,
    };

    private EmbeddedStep Call(string tool, JsonObject arguments)
    {
        if (prompt.Tools.Find(offered => offered.Name == tool) is not { } declared) return new(Help);
        if (FindProblem("", arguments, declared.Parameters ?? default) is { } problem) return new(problem);

        // A component ends the answer, and a terminal would show only the DID.
        var text = tool == ShowPerson ? $"This is {EmbeddedProse.DescribePerson(person)}." : "";
        return new(text, tool, Encoding.UTF8.GetString(arguments.ToUtf8()));
    }

    /// <summary>Completes the phrase's arguments, or returns the step that must come first.</summary>
    private EmbeddedStep? FillInPerson(PhraseCall phrase, string who)
    {
        if (FindPerson(who) is { } search) return search;
        var did = person.Text("did");
        if (phrase.Tool != "reply_to_post")
        {
            phrase.Arguments.Insert(0, phrase.Tool == "read_feed" ? "author" : "did", did);
            return null;
        }

        if (Read("read_feed", new() { ["author"] = did, ["limit"] = 1 }, out var feed) is { } read) return read;
        if (feed.Items("posts").FirstOrDefault().Text("id") is not { } post) return new($"{who} has no public post.");
        phrase.Arguments.Insert(0, "post", post);
        return null;
    }

    private EmbeddedStep? FindPerson(string who)
    {
        if (who.ToLowerInvariant() is "i" or "me" or "my" or "myself") return Read("read_profile", [], out person);
        if (Did.TryParse(who, out _))
        {
            person = JsonSerializer.SerializeToElement(new { did = who });
            return null;
        }

        if (Read("search", new() { ["query"] = who, ["kind"] = "people" }, out var found) is { } search) return search;
        person = found.Items("people")
            .OrderByDescending(one => who.Equals(one.Text("name"), StringComparison.OrdinalIgnoreCase))
            .FirstOrDefault();
        return person.Text("did") is null ? new($"I have found nobody called {who}.") : null;
    }

    /// <summary>Takes a read's result. Without one, it returns the call, or says why that has failed.</summary>
    private EmbeddedStep? Read(string tool, JsonObject arguments, out JsonElement json)
    {
        json = default;
        if (!results.TryDequeue(out var result)) return Call(tool, arguments);
        json = ToolJson.TryRead(result);
        return json.ValueKind == JsonValueKind.Object ? null : new(EmbeddedProse.Describe(result));
    }
}
