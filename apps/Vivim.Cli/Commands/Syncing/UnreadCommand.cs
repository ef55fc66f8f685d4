using System.CommandLine;
using Vivim.Cli.Commands.Reading;
using Vivim.Client;
using Vivim.Devices.Replicas;
using Vivim.Protocol;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Syncing;

/// <summary><c>vivim unread</c>: reads a feed on from its read mark, and moves the mark.</summary>
internal static class UnreadCommand
{
    public static Command Build(CommandRunner vivim)
    {
        var everybody = new Option<bool>("--public") { Description = "Everybody's posts" };
        var command = new Command("unread", "List your feed on from where any of your devices has stopped")
        {
            everybody, FeedCommands.Limit,
        };
        return vivim.UseReplica(command, async (replica, context, cancellationToken) =>
        {
            var feed = context.Arguments.GetValue(everybody) ? V1.FeedKind.Public : V1.FeedKind.Home;
            var mark = new EntryKey(Documents.Reads, KebabCase.Of($"{feed}"));
            using var key = context.OpenKey();
            var limit = context.Arguments.GetValue(FeedCommands.Limit);
            var posts = await ListAsync(context.Client.Feeds(key), feed, replica.Find(mark), limit, cancellationToken);
            context.Terminal.Show(new { posts }, page =>
            {
                posts.ForEach(post => FeedCommands.Write(page, post));
                if (posts.Count == 0) page.Line($"Nothing new.");
            });
            if (posts is [.., var last] && EventCursor.TryParse(last.Cursor, out var cursor))
            {
                replica.Write([mark], $"{cursor}");
            }
        });
    }

    /// <summary>Without a mark, it begins with the newest page.</summary>
    private static async Task<List<V1.FeedPost>> ListAsync(
        FeedClient feeds, V1.FeedKind feed, Entry? mark, int limit, CancellationToken cancellationToken)
    {
        if (mark is null || !EventCursor.TryParse(mark.Value, out var read))
        {
            var newest = await feeds.ListAsync(feed, pageSize: (uint)limit, cancellationToken: cancellationToken);
            return [.. newest.Posts.Take(limit).Reverse()];
        }

        return await feeds.StreamAsync(feed, "", read.Next(), watch: false, cancellationToken)
            .Take(limit)
            .ToListAsync(cancellationToken);
    }
}
