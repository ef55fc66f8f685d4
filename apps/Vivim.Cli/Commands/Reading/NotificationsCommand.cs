using System.CommandLine;
using System.Text.Json.Serialization;
using Vivim.Cli.Commands.Moderating;
using Vivim.Cli.Commands.Talking;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Protocol;
using Vivim.Protocol.Feeds;
using static Vivim.Cli.Commands.Reading.FeedCommands;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Reading;

/// <summary><c>vivim notifications</c>: the node's list, and on its first page what only this device knows.</summary>
internal static class NotificationsCommand
{
    private static readonly Option<bool> MarkRead = new("--mark-read")
    {
        Description = "Mark the listed ones as read. For public ones, that includes older ones and all your devices",
    };

    public static Command Build(CommandRunner vivim) => vivim.Read(
        new Command("notifications", "List what concerns you, newest first") { MarkRead, Limit, Token }, ListAsync);

    private static async Task ListAsync(FeedClient feeds, CommandContext context, CancellationToken cancellationToken)
    {
        var token = context.Arguments.GetValue(Token)!;
        var limit = context.Arguments.GetValue(Limit);
        var answer = await feeds.NotificationsAsync(token, (uint)limit, cancellationToken);
        using var feed = token.Length > 0
            ? null
            : await PrivateFeed.TryOpenAsync(context, cancellationToken, mayClaim: true);
        var own = feed?.ListNotifications().OrderBy(one => one.IsRead).Take(limit).ToList() ?? [];
        var described = feed is null ? [] : await DescribeAsync(context, feed.Device, own, cancellationToken);
        var notifications = answer.Notifications.Take(LargestPage).Select(Describe)
            .Concat(described)
            .OrderByDescending(one => one.TimeMs)
            .ToList();
        context.Terminal.Show(new { notifications, nextPage = NextOf(answer.NextPageToken) }, page =>
        {
            foreach (var one in notifications)
            {
                var actor = ShortDid.Label(one.Actor, ProfileView.Label(one.ActorName, one.ActorIsAgent));
                var subject = one is { Post: "", Audience: { } circle } ? $"{circle} ({one.AudienceName})" : one.Post;
                var kind = one.Reposted is null ? one.Kind : "repost";
                var details = string.Concat(
                    one.Emoji is { } emoji ? $" {emoji}" : "", one.TimeMs is { } time ? $" at {UtcTime.Of(time)}" : "");
                page.Line($"{(one.IsRead ? "" : "new"),-4}{kind,-14} {actor} {one.Reposted ?? subject}{details}");
            }

            WriteEnd(page, notifications.Count, answer.NextPageToken);
        });
        await TakedownCommands.RemarkOwnAsync(context, cancellationToken);
        if (!context.Arguments.GetValue(MarkRead)) return;
        if (feed is not null) await feed.Device.Notifications.MarkReadAsync(own, cancellationToken);
        if (answer.Notifications is [var newest, ..])
        {
            await feeds.PreferAsync(V1.PreferenceKind.Read, "notifications", newest.Cursor, cancellationToken);
        }
    }

    private static Row Describe(V1.Notification one) =>
        new(one.Cursor, KebabCase.Of($"{one.Kind}"), one.Actor, one.Post, one.IsRead, one.ActorName)
        {
            TimeMs = one.TimeMs == 0 ? null : one.TimeMs,
            ActorIsAgent = one.ActorIsAgent,
            Emoji = one.Emoji.Length == 0 ? null : one.Emoji,
            Reposted = one.Reposted.Length == 0 ? null : one.Reposted,
        };

    private static async Task<List<Row>> DescribeAsync(
        CommandContext context, MessageDevice device, List<PrivateNotification> own, CancellationToken cancellation)
    {
        var persons = own.SelectMany(one => (string[])[one.Actor, one.Message.Conversation]);
        var output = await MessageOutput.CreateAsync(context, device, persons, cancellation);
        return own.ConvertAll(one => new Row(
            Cursor: "",
            KebabCase.Of($"{one.Kind}"),
            one.Actor,
            Post: one.Kind == V1.NotificationKind.CircleInvitation ? "" : one.Message.Id,
            one.IsRead,
            output.NameOf(one.Actor))
        {
            TimeMs = one.TimeMs,
            Emoji = one.Emoji,
            Audience = one.Message.Conversation,
            AudienceName = output.NameOf(one.Message.Conversation),
        });
    }

    /// <summary>A notification as it is shown. Only a private one has an audience, and it has no cursor.</summary>
    private sealed record Row(string Cursor, string Kind, string Actor, string Post, bool IsRead, string ActorName)
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Audience { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? AudienceName { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public long? TimeMs { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Emoji { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Reposted { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool ActorIsAgent { get; init; }
    }
}
