using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Ai.Wire;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Definitions;
using Vivim.Agents.Persistence;
using Vivim.Agents.SocialTools;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Events;

/// <summary>An agent that the operator defines, and that events wake. Each of its notifications is one task.</summary>
internal sealed class EventBehavior(AgentDefinition definition, AgentContext owner, Inboxes inboxes, TimeProvider clock)
    : CustomBehavior(definition)
{
    private const string Prefix = "event/";
    private const int MaxTasksPerCycle = 20;

    /// <summary>How long a post's text may take to come from another operator, before the task begins without it.</summary>
    private static readonly TimeSpan TextPatience = TimeSpan.FromMinutes(10);

    public override async Task<Observation> Observe(AgentContext agent, string cursor, CancellationToken cancellation)
    {
        var reader = await Inboxes.GetReader(agent, cancellation);
        var open = await inboxes.ListNew(agent, IsHandled, cancellation);
        List<AgentTask> tasks = [];
        List<string> passedOver = [];
        foreach (var notification in open.TakeWhile(_ => tasks.Count < MaxTasksPerCycle))
        {
            var post = await FindPost(reader, notification.Post, cancellation);
            if (!Wakes(notification, post, reader.Person)) passedOver.Add(notification.Cursor);
            else if (!AwaitsText(post)) tasks.Add(CreateTask(notification));
        }

        if (passedOver.Count > 0) await inboxes.PassOver(agent, passedOver);
        return new Observation(tasks, []) { HasMore = tasks.Count == MaxTasksPerCycle };
    }

    public override Task<IReadOnlyList<Proposal>> Decide(
        AgentContext agent, AgentTask task, CancellationToken cancellation) =>
        Task.FromResult(FollowLines(IsEvent(task) ? Definition.Instructions : task.Input));

    /// <summary>An event comes only once, so an outage must not use it up.</summary>
    public override bool NeedsVerdict(AgentTask task, IReadOnlyList<Proposal> byRules) =>
        IsEvent(task) && byRules.All(rule => rule.Call is null);

    public override async Task<IReadOnlyList<TaskText>> LoadTexts(AgentTask task, CancellationToken cancellation)
    {
        if (!IsEvent(task)) return [];
        var facts = ToolJson.TryRead(task.Input);
        var reader = await Inboxes.GetReader(owner, cancellation);
        List<TaskText> texts = [];
        if (await FindPost(reader, facts.Text("post") ?? "", cancellation) is { } post)
        {
            texts.Add(Describe("post", post));
            if (await FindPost(reader, post.ReplyTo, cancellation) is { } parent) texts.Add(Describe("replies to", parent));
            if (await FindPost(reader, post.Quote, cancellation) is { } quoted) texts.Add(Describe("quotes", quoted));
        }

        var actor = (await inboxes.Social.GetProfiles(reader, [Did.Parse(facts.Text("actor")!)], cancellation))[0];
        if (actor.Name.Length > 0) texts.Add(new TaskText { Relation = "name", Id = actor.Did, Text = actor.Name });
        return texts;
    }

    /// <summary>The id of an assigned task has no slash.</summary>
    private static bool IsEvent(AgentTask task) => task.Id.StartsWith(Prefix, StringComparison.Ordinal);

    private static TaskText Describe(string relation, FeedPost post) => new()
    {
        Relation = relation,
        Id = post.Id,
        Author = post.Author,
        Text = string.Join('\n', [post.ContentWarning, post.Text, .. post.Attachments.Select(file => file.Alt)]).Trim(),
    };

    /// <summary>A task's id names the cause and not its cursor, so following twice wakes the agent once.</summary>
    private string CreateId(Notification one) => $"{Prefix}{Definition.Name}/{KebabCase.Of($"{one.Kind}")}/" + one.Kind switch
    {
        NotificationKind.Reaction => $"{one.Post}/{one.Actor}",
        _ => one.Post.Length > 0 ? one.Post : one.Actor,
    };

    private AgentTask CreateTask(Notification notification)
    {
        var kind = KebabCase.Of($"{notification.Kind}");
        return new AgentTask
        {
            Id = CreateId(notification),
            Capability = Capabilities[0].Name,
            Summary = $"Handle the {kind} from {notification.Actor}",
            Input = SocialJson.Write(new { Event = kind, notification.Actor, Post = notification.Post.OrNull() }),
        };
    }

    private bool IsHandled(AgentTables tables, Notification one) =>
        !(Definition.WakesOn.Contains(one.Kind) || MayBeMention(one))
        || tables.Decisions.FindLatest(Definition.Name, CreateId(one)) is not null;

    /// <summary>A reply or a quote that also mentions the agent notifies it only as the former.</summary>
    private bool MayBeMention(Notification one) =>
        one.Kind is NotificationKind.Reply or NotificationKind.Quote && Definition.WakesOn.Contains(NotificationKind.Mention);

    private bool Wakes(Notification one, FeedPost? post, Did agent) =>
        Definition.WakesOn.Contains(one.Kind) || post?.Mentions.Contains($"{agent}") == true;

    private bool AwaitsText(FeedPost? post) => post is { Missing.Length: > 0 }
        && clock.GetUtcNow() < DateTimeOffset.FromUnixTimeMilliseconds(post.TimeMs) + TextPatience;

    private async Task<FeedPost?> FindPost(Reader reader, string id, CancellationToken cancellation) => id.Length == 0
        ? null
        : (await inboxes.Social.FindPosts(reader, [Hash256.FromHex(id)], cancellation)).Find(post => !post.IsDeleted);
}
