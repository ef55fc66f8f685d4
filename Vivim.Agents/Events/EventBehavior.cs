using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.Wire;
using Vivim.Agents.Behaviors;
using Vivim.Extensions;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Events;

/// <summary>An agent that the operator defines, and that events wake. Each event is one task.</summary>
internal sealed class EventBehavior(EventScope scope) : CustomBehavior(scope.Definition)
{
    /// <summary>The most tasks that one source adds to a cycle.</summary>
    private const int MaxTasksPerSource = 20;

    private readonly MessageEvents messages = new(scope);

    public override async Task<Observation> Observe(AgentContext agent, string cursor, CancellationToken cancellation)
    {
        IEventSource[] sources =
        [
            new NotificationEvents(scope),
            messages,
            .. Definition.WakesOn.Tags.Select(tag => new TagEvents(scope, tag)),
            .. Definition.WakesOn.Schedules.Select(times => new ScheduleEvents(scope, times)),
        ];
        List<AgentTask> tasks = [];
        foreach (var source in sources) tasks.AddRange(await source.ListNew(MaxTasksPerSource, cancellation));
        return new Observation(tasks, []) { HasMore = tasks.Count >= MaxTasksPerSource };
    }

    public override Task<IReadOnlyList<Proposal>> Decide(
        AgentContext agent, AgentTask task, CancellationToken cancellation) =>
        Task.FromResult(FollowLines(EventScope.IsEvent(task) ? Definition.Instructions : task.Input));

    /// <summary>An event comes only once, so an outage must not use it up.</summary>
    public override bool NeedsVerdict(AgentTask task, IReadOnlyList<Proposal> byRules) =>
        EventScope.IsEvent(task) && byRules.All(rule => rule.Call is null);

    public override async Task<IReadOnlyList<TaskText>> LoadTexts(AgentTask task, CancellationToken cancellation)
    {
        if (!EventScope.IsEvent(task)) return [];
        var facts = ToolJson.TryRead(task.Input);
        if (facts.Text("actor") is not { } did) return [];
        var reader = await Inboxes.GetReader(scope.Agent, cancellation);
        var texts = task.IsPrivate ? await messages.LoadTexts(task, cancellation) : [];
        if (await scope.FindPost(reader, facts.Text("post") ?? "", cancellation) is { } post)
        {
            texts.Add(Describe("post", post));
            if (await scope.FindPost(reader, post.ReplyTo, cancellation) is { } parent) texts.Add(Describe("replies to", parent));
            if (await scope.FindPost(reader, post.Quote, cancellation) is { } quoted) texts.Add(Describe("quotes", quoted));
        }

        var actor = (await scope.Social.GetProfiles(reader, [Did.Parse(did)], cancellation))[0];
        if (actor.Name.Length > 0) texts.Add(new TaskText { Relation = "name", Id = actor.Did, Text = actor.Name });
        return texts;
    }

    private static TaskText Describe(string relation, FeedPost post) => new()
    {
        Relation = relation,
        Id = post.Id,
        Author = post.Author,
        Text = string.Join('\n', [post.ContentWarning, post.Text, .. post.Attachments.Select(file => file.Alt)]).Trim(),
    };
}
