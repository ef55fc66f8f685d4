using Microsoft.Extensions.AI;
using Vivim.Agents.Forms.V1;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Context;

/// <summary>All that a model could be told, split into the items that <see cref="ContextFit"/> may drop.</summary>
internal sealed class PromptDraft
{
    private const string NotesHeading = "The user has asked you to remember these notes.";

    private readonly string instructions;
    private readonly IReadOnlyList<V1.Note> notes;
    private readonly List<List<ChatMessage>> earlier = [];

    /// <summary>The question, and the rounds of its answer so far.</summary>
    private readonly List<ChatMessage> current = [];

    /// <param name="notes">Best first.</param>
    /// <param name="messages">Each of the user's begins an exchange.</param>
    public PromptDraft(string instructions, IReadOnlyList<V1.Note> notes, IEnumerable<ChatMessage> messages)
    {
        this.instructions = instructions;
        this.notes = notes;
        foreach (var message in messages)
        {
            if (message.Role == ChatRole.User && current.Count > 0)
            {
                earlier.Add(current);
                current = [];
            }

            current.Add(message);
        }
    }

    private IEnumerable<FunctionResultContent> Results =>
        current.SelectMany(message => message.Contents).OfType<FunctionResultContent>();

    public ContextJob CreateJob(ChatOptions options, string tokenizer, long maxTokens)
    {
        var job = new ContextJob { Tokenizer = tokenizer, MaxTokens = maxTokens, ToolTokens = PromptSize.CountOverhead(options) };
        job.Required.Add(notes.Count > 0 ? $"{instructions}\n{NotesHeading}" : instructions);
        job.Required.AddRange(PromptSize.ListTexts(options));
        job.Required.AddRange(current.Where(IsTurn).SelectMany(PromptSize.ListTexts));
        job.Notes.AddRange(notes.Reverse().Select(note => CreateItem($"note {note.Id}", Format(note))));
        job.Results.AddRange(Results.Select((result, index) => CreateItem($"result {index + 1}", $"{result.Result}")));

        var first = 1;
        foreach (var exchange in earlier)
        {
            var names = Enumerable.Range(first, exchange.Count(IsTurn)).Select(number => $"turn {number}").ToList();
            job.Exchanges.Add(new ContextItem { Names = { names }, Texts = { exchange.SelectMany(PromptSize.ListTexts) } });
            first += names.Count;
        }

        return job;
    }

    /// <summary>Returns what fits. It has one system message, since some chat templates refuse a second.</summary>
    public List<ChatMessage> Apply(PreparedContext fit)
    {
        List<string> lines = [instructions];
        if (fit.Report.Dropped.Count > 0) lines.Add(ContextFit.Notice);
        if (fit.DroppedNotes < notes.Count) lines.AddRange([NotesHeading, .. notes.SkipLast(fit.DroppedNotes).Select(Format)]);
        var dropped = Results.Take(fit.DroppedResults).ToHashSet();
        return
        [
            new(ChatRole.System, string.Join('\n', lines)),
            .. earlier.Skip(fit.DroppedExchanges).SelectMany(exchange => exchange),
            .. current.Select(message => IsTurn(message) ? message : new(message.Role, [.. message.Contents.Select(Blank)])),
        ];

        AIContent Blank(AIContent content) => content is FunctionResultContent result && dropped.Contains(result)
            ? new FunctionResultContent(result.CallId, ContextFit.DroppedResult)
            : content;
    }

    /// <summary>Counts what was dropped, as a person sees it.</summary>
    public V1.ChatContext Summarize(PreparedContext fit) => new()
    {
        DroppedMessages = (uint)earlier.Take(fit.DroppedExchanges).Sum(exchange => exchange.Count(IsTurn)),
        DroppedNotes = (uint)fit.DroppedNotes,
        DroppedResults = (uint)fit.DroppedResults,
    };

    private static bool IsTurn(ChatMessage message) => message.Role != ChatRole.Tool;

    private static string Format(V1.Note note) => $"Note: {note.Text}";

    private static ContextItem CreateItem(string name, string text) => new() { Names = { name }, Texts = { text } };
}
