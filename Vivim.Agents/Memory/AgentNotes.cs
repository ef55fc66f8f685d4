using System.Text;
using System.Text.Json;
using Vivim.Agents.Ai.Workers;
using Vivim.Agents.SocialTools;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using static Vivim.Agents.SocialTools.ToolArguments;

namespace Vivim.Agents.Memory;

/// <summary>An agent's notes, which operators and the agent itself keep with the memory workers. Thread-safe.</summary>
internal sealed class AgentNotes(AiRequests requests)
{
    public const string KeepNote = "keep_note";
    public const string ForgetNote = "forget_note";

    public static readonly string[] ToolNames = [KeepNote, ForgetNote];

    /// <summary>Begins a note that the agent has written, perhaps at a stranger's prompting.</summary>
    private const string OwnMark = "[by the agent] ";

    private const int MaxOwnLength = 500;

    /// <summary>Fewer than an owner may have, so that the agent leaves room for the operators' notes.</summary>
    private const int MaxOwnNotes = 200;

    /// <summary>A query has at most 2,000 UTF-16 characters.</summary>
    private const int MaxQueryRunes = 1_000;

    /// <summary>What a note's id and its JSON add to its text.</summary>
    private const int NoteOverheadBytes = 40;

    private static readonly AiCaller Caller = new("agents", IsOperator: true);

    public static bool IsOwn(Note note) => note.Text.StartsWith(OwnMark, StringComparison.Ordinal);

    /// <summary>Recalls all notes if they fit. Otherwise those that suit a topic go first, and then the newest.</summary>
    public async Task<List<Note>> Recall(string agent, string topic, long maxBytes, CancellationToken cancellation)
    {
        var notes = await List(agent, cancellation);
        if (notes.Sum(Measure) <= maxBytes) return [.. notes];

        var query = string.Concat(topic.EnumerateRunes().Take(MaxQueryRunes));
        var matching = await requests.Recall(new() { Agent = agent, Query = query }, Caller, cancellation);
        List<Note> recalled = [];
        foreach (var note in matching.UnionBy(notes, note => note.Id).Where(note => Measure(note) <= maxBytes))
        {
            recalled.Add(note);
            maxBytes -= Measure(note);
        }

        return recalled;
    }

    public IEnumerable<Tool> CreateTools(string agent)
    {
        yield return new(
            KeepNote,
            "Keeps a note, which your later tasks are told.",
            CreateSchema(new { text = Text(MaxOwnLength) }, "text"),
            (arguments, _, cancellation) => Run(Keep(agent, new ToolArguments(arguments), cancellation)))
        {
            Effect = ToolEffect.Reversible,
            IsIdempotent = true,
            Undo = (_, result) => Proposal.CreateCall(ForgetNote, new { id = result.GetProperty("id") }),
        };
        yield return new(
            ForgetNote,
            "Deletes a note that you have kept yourself.",
            CreateSchema(new { id = Text() }, "id"),
            (arguments, _, cancellation) => Run(Forget(agent, new ToolArguments(arguments), cancellation)))
        {
            Effect = ToolEffect.Compensable,
            IsIdempotent = true,
        };
    }

    private static long Measure(Note note) => NoteOverheadBytes + Encoding.UTF8.GetByteCount(note.Text);

    /// <summary>Returns the result of a change, which names its note.</summary>
    private static async Task<string> Run(Task<string> change)
    {
        try
        {
            return JsonSerializer.Serialize(new { id = await change });
        }
        catch (CallRefusedException e) when (!e.Reason.IsTemporary)
        {
            throw new NothingDoneException(e.Message, e);
        }
    }

    private Task<IReadOnlyList<Note>> List(string agent, CancellationToken cancellation) =>
        requests.Recall(new() { Agent = agent }, Caller, cancellation);

    /// <summary>The same text is kept only once, which also makes a retry harmless.</summary>
    private async Task<string> Keep(string agent, ToolArguments arguments, CancellationToken cancellation)
    {
        var text = OwnMark + arguments.GetText("text");
        var own = (await List(agent, cancellation)).Where(IsOwn).ToList();
        if (own.Find(note => note.Text == text) is { } kept) return kept.Id;
        if (own.Count >= MaxOwnNotes) throw ErrorReason.AiLimited.Because($"an agent keeps at most {MaxOwnNotes} notes");
        return (await requests.Remember(new() { Agent = agent, Text = text }, Caller, cancellation)).Id;
    }

    /// <summary>A note that is absent is no error, because an earlier attempt may have deleted it.</summary>
    private async Task<string> Forget(string agent, ToolArguments arguments, CancellationToken cancellation)
    {
        var id = arguments.GetText("id");
        if ((await List(agent, cancellation)).FirstOrDefault(note => note.Id == id) is not { } found) return id;
        if (!IsOwn(found)) throw Reject("id", "that of a note which the agent has kept itself");
        await requests.Forget(new() { Agent = agent, Id = id }, Caller, cancellation);
        return id;
    }
}
