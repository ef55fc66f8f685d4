using Vivim.Agents.Forms.V1;
using Vivim.Agents.Memory;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;

namespace Vivim.Agents.Reasoning;

/// <summary>Gathers a task's <see cref="Briefing"/>. Thread-safe.</summary>
internal sealed class BriefingLoader(AgentStore store, AgentNotes notes)
{
    private const int RecalledFeedback = 5;

    /// <summary>
    /// The acts take at most this part of a step's tokens. They count by bytes, since no token is shorter.
    /// </summary>
    private const int ActsDivisor = 5;

    /// <summary>The same for the notes.</summary>
    private const int NotesDivisor = 6;

    public async Task<Briefing> Load(AgentProfile agent, Transcript transcript, CancellationToken cancellation)
    {
        var task = transcript.Task;
        var texts = await agent.Behavior.LoadTexts(task, cancellation);
        var rated = await store.Read(tables => tables.Decisions.ListCriticized(agent.Name, RecalledFeedback), cancellation);

        // One person's messages must not reach a prompt that another can sway.
        rated.RemoveAll(past => past.Task.IsPrivate);
        foreach (var past in rated) past.Texts.AddRange(await agent.Behavior.LoadTexts(past.Task, cancellation));

        var maxTokens = agent.Definition.MaxTokens;
        var told = transcript.ListCalls().Select(call => call.Decision);
        var acts = agent.Definition.IsCustom
            ? await store.Read(tables => RecentActs.Read(tables, agent.Name, told, maxTokens / ActsDivisor), cancellation)
            : [];
        var topic = texts is [var subject, ..] ? subject.Text : task.Input;
        var recalled = await notes.Recall(agent.Name, topic, maxTokens / NotesDivisor, cancellation);
        return new Briefing(texts, rated, acts, recalled);
    }
}
