using Vivim.Agents.Persistence;
using Vivim.Agents.SocialTools;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Events;

/// <summary>An agent's mentions, replies and other notifications. Each is one task.</summary>
internal sealed class NotificationEvents(EventScope scope) : IEventSource
{
    private IReadOnlyList<NotificationKind> Kinds => scope.Definition.WakesOn.Notifications;

    public async Task<List<AgentTask>> ListNew(int limit, CancellationToken cancellation)
    {
        if (Kinds.Count == 0) return [];
        var inboxes = scope.Access.Inboxes;
        var reader = await Inboxes.GetReader(scope.Agent, cancellation);
        var open = await inboxes.ListNew(scope.Agent, IsHandled, cancellation);
        List<AgentTask> tasks = [];
        List<string> passedOver = [];
        foreach (var notification in open.TakeWhile(_ => tasks.Count < limit))
        {
            var post = await scope.FindPost(reader, notification.Post, cancellation);
            if (!Wakes(notification, post, reader.Person)) passedOver.Add(notification.Cursor);
            else if (!AwaitsText(post)) tasks.Add(CreateTask(notification));
        }

        if (passedOver.Count > 0) await inboxes.PassOver(scope.Agent, passedOver);
        return tasks;
    }

    /// <summary>A task's id names the cause and not its cursor, so following twice wakes the agent once.</summary>
    private static string NameCause(Notification one) => $"{KebabCase.Of($"{one.Kind}")}/" + one.Kind switch
    {
        NotificationKind.Reaction => $"{one.Post}/{one.Actor}",
        _ => one.Post.Length > 0 ? one.Post : one.Actor,
    };

    private AgentTask CreateTask(Notification notification)
    {
        var kind = KebabCase.Of($"{notification.Kind}");
        return scope.CreateTask(
            NameCause(notification),
            $"Handle the {kind} from {notification.Actor}",
            new { Event = kind, notification.Actor, Post = notification.Post.OrNull() });
    }

    private bool IsHandled(AgentTables tables, Notification one) =>
        !(Kinds.Contains(one.Kind) || MayBeMention(one)) || scope.FindDecision(tables, NameCause(one)) is not null;

    /// <summary>A reply or a quote that also mentions the agent notifies it only as the former.</summary>
    private bool MayBeMention(Notification one) =>
        one.Kind is NotificationKind.Reply or NotificationKind.Quote && Kinds.Contains(NotificationKind.Mention);

    private bool Wakes(Notification one, FeedPost? post, Did agent) =>
        Kinds.Contains(one.Kind) || post?.Mentions.Contains($"{agent}") == true;

    /// <summary>After that time, the task begins without the text.</summary>
    private bool AwaitsText(FeedPost? post) => post is { Missing.Length: > 0 } && scope.NowMs < post.TimeMs + EventScope.TextPatienceMs;
}
