using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Vivim.Agents.SocialTools;

/// <summary>Makes a read's result fit the context of the model that gets it, by whole items.</summary>
internal static class ResultPages
{
    /// <summary>An MCP host may take only 25,000 tokens from a tool, and ids cost a token for every two bytes.</summary>
    public const int HostBytes = 40_000;

    /// <summary>An assistant's prompt holds several results beside its thread.</summary>
    public const int AssistantBytes = 16_000;

    /// <summary>An agent has 32,000 tokens for all turns of a task, and a byte may count as a token.</summary>
    public const int AgentBytes = 12_000;

    /// <summary>Room for the notes, and for cursors that a shorter page gains.</summary>
    private const int ReservedBytes = 500;

    /// <summary>A text of this length is never shortened, which keeps every id and cursor whole.</summary>
    private const int MinTextLength = 100;

    /// <summary>
    /// Reads a page. One that is too large is read again with fewer items, so that its source sets the cursor.
    /// </summary>
    /// <param name="read">Takes the most items of each list.</param>
    public static async Task<JsonObject> Fit(Func<int, Task<object>> read, int size, int maxBytes)
    {
        var room = maxBytes - ReservedBytes;
        var page = await ReadPage();
        var found = CountItems(page);
        while (size > 1 && Measure(page) > room)
        {
            size = FindSize(page, size - 1, room);
            page = await ReadPage();
        }

        if (Measure(page) > room)
        {
            ShortenTexts(page, room);
            page["shortened"] = "One item alone was too long. Texts that end in … lack their end.";
        }

        if (found - CountItems(page) is > 0 and var dropped)
        {
            var hasNext = FindLists(page).Any(list => list.Parent!["next"] is not null);
            page["dropped"] = $"{dropped} of {found} items did not fit."
                + (hasNext ? " Pass 'next' as page to go on with the first of them." : "");
        }

        return page;

        async Task<JsonObject> ReadPage() => JsonObject.Create(SocialJson.Serialize(await read(size)))!;
    }

    private static int Measure(JsonNode node) => Encoding.UTF8.GetByteCount(SocialJson.Write(node));

    private static int CountItems(JsonObject page) => FindLists(page).Sum(list => list.Count);

    /// <summary>Finds the lists of a page, but not those within a single post, which has an id.</summary>
    private static IEnumerable<JsonArray> FindLists(JsonNode? node) => node switch
    {
        JsonArray list => [list],
        JsonObject members when !members.ContainsKey("id") => members.SelectMany(member => FindLists(member.Value)),
        _ => [],
    };

    /// <summary>Returns the largest size, from 1 on, at which the page would fit.</summary>
    private static int FindSize(JsonObject page, int max, int room)
    {
        var lists = FindLists(page).ToList();
        var size = lists.Select(list => list.Count).DefaultIfEmpty().Max();
        for (var bytes = Measure(page); size > 1 && bytes > room; size--)
        {
            bytes -= lists.Where(list => list.Count >= size).Sum(list => Measure(list[size - 1]!) + ",".Length);
        }

        return Math.Clamp(size, 1, max);
    }

    private static void ShortenTexts(JsonObject page, int room)
    {
        while (Measure(page) > room && FindTexts(page).MaxBy(text => $"{text}".Length) is { } longest)
        {
            var runes = $"{longest}".EnumerateRunes().ToList();
            longest.ReplaceWith(string.Concat(runes.Take(runes.Count * 3 / 4)) + "…");
        }
    }

    private static IEnumerable<JsonNode> FindTexts(JsonNode? node) => node switch
    {
        JsonArray list => list.SelectMany(FindTexts),
        JsonObject members => members.SelectMany(member => FindTexts(member.Value)),
        JsonValue when node.GetValueKind() == JsonValueKind.String && $"{node}".Length > MinTextLength => [node],
        _ => [],
    };
}
