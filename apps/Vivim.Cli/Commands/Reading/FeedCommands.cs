using System.CommandLine;
using Vivim.Cli.Commands.Following;
using Vivim.Cli.Commands.Talking;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Feeds;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Reading;

/// <summary><c>vivim feed|thread|search|why</c>.</summary>
internal static class FeedCommands
{
    public const int LargestPage = 50;

    public static readonly Option<int> Limit = LimitOption.Of($"Items a page, 1 to {LargestPage}", usual: 20, LargestPage);

    public static readonly Option<string> Token = new("--page")
    {
        Description = "The next page, as the last one named it. Any node accepts it",
        HelpName = "TOKEN",
        DefaultValueFactory = static _ => "",
    };

    public static Command Feed(CommandRunner vivim)
    {
        var author = new Argument<string?>("WHO")
        {
            Description = "Only this person's posts, those of circle:NAME, or those with '#TAG'",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var everybody = new Option<bool>("--public") { Description = "Everybody's posts" };
        var watch = new Option<bool>("--watch") { Description = "Show new posts as they come" };
        var command =
            new Command("feed", "List your posts and those of whom you follow, your friends and circles")
            {
                author, everybody, watch, Limit, Token,
            };
        return vivim.Read(command, IsPublic, async (feeds, context, cancellationToken) =>
        {
            var who = context.Arguments.GetValue(author);
            var isWatched = context.Arguments.GetValue(watch);
            if (who is not null && MessageNames.NamesCircle(who))
            {
                await MergedFeeds.ListCircleAsync(context, who, isWatched, cancellationToken);
                return;
            }

            var kind = who switch
            {
                null => context.Arguments.GetValue(everybody) ? V1.FeedKind.Public : V1.FeedKind.Home,
                ['#' or '＃', ..] => V1.FeedKind.Tag,
                _ => V1.FeedKind.Profile,
            };
            var subject = kind == V1.FeedKind.Profile ? $"{await context.ResolveForReadingAsync(who!, cancellationToken)}" : who ?? "";
            if (isWatched) await MergedFeeds.WatchAsync(feeds, context, kind, subject, cancellationToken);
            else if (kind is V1.FeedKind.Public or V1.FeedKind.Tag) await ListAsync(feeds, context, kind, subject, cancellationToken);
            else MergedFeeds.Show(context, await MergedFeeds.MergeAsync(feeds, context, kind, subject, cancellationToken));
        });

        bool IsPublic(ParseResult arguments) =>
            !arguments.GetValue(watch) && (arguments.GetValue(everybody) || arguments.GetValue(author) is not null);
    }

    public static Command Thread(CommandRunner vivim)
    {
        var post = IdArgument.Post();
        var command = new Command("thread", "List the conversation that a post belongs to, oldest first") { post, Limit, Token };
        return vivim.Read(command, isPublic: _ => true, async (feeds, context, cancellationToken) =>
        {
            var typed = context.Arguments.GetRequiredValue(post);
            if (await MergedFeeds.TryListPrivateThreadAsync(context, typed, cancellationToken)) return;
            var id = await context.ResolveIdAsync(post, cancellationToken);
            await ListAsync(feeds, context, V1.FeedKind.Thread, $"{id}", cancellationToken);
        });
    }

    public static Command Search(CommandRunner vivim)
    {
        var words = new Argument<string[]>("WORD")
        {
            Description = "Words in any script, links, hashtags or emoji",
            Arity = ArgumentArity.OneOrMore,
        };
        var from = new Option<string>("--from") { Description = "Only this person's posts", HelpName = "WHO" };
        var command = new Command("search", "Find people by name, and the posts that have all of some words") { words, from, Limit, Token };
        return vivim.Read(command, isPublic: _ => true, async (feeds, context, cancellationToken) =>
        {
            var query = string.Join(' ', context.Arguments.GetRequiredValue(words));
            var token = context.Arguments.GetValue(Token)!;
            var author = context.Arguments.GetValue(from);
            if (author is not null) query += $" from:{await context.ResolveForReadingAsync(author, cancellationToken)}";
            var posts = await MergedFeeds.MergeAsync(feeds, context, V1.FeedKind.Search, query, cancellationToken);
            var people = token.Length == 0 && author is null ? await PeopleCommand.PreviewAsync(context, query, cancellationToken) : [];
            context.Terminal.Show(new { posts = posts.ToJson(), nextPage = NextOf(posts.Next), people }, page =>
            {
                PeopleCommand.Write(page, people);
                posts.Write(page, Write);
                WriteEnd(page, people.Count + posts.Count, posts.Next);
            });
        });
    }

    public static Command Why(CommandRunner vivim)
    {
        var post = IdArgument.Post();
        return vivim.Read(new Command("why", "Say why you do or do not see a post") { post }, async (feeds, context, cancellationToken) =>
        {
            var answer = await feeds.ExplainAsync(await context.ResolveIdAsync(post, cancellationToken), cancellationToken);
            context.Terminal.Show(answer, page =>
            {
                page.Line($"This node {(answer.IsShown ? "shows" : "does not show")} you the post.");
                foreach (var finding in answer.Findings) page.Line($"- {finding.Reason}: {finding.Detail}");
            });
        });
    }

    private static async Task ListAsync(
        FeedClient feeds, CommandContext context, V1.FeedKind kind, string subject, CancellationToken cancellationToken)
    {
        var arguments = context.Arguments;
        var answer = await feeds.ListAsync(kind, subject, arguments.GetValue(Token)!, (uint)arguments.GetValue(Limit), cancellationToken);
        context.Terminal.Show(new { answer.Posts, nextPage = NextOf(answer.NextPageToken) }, page =>
        {
            foreach (var post in answer.Posts) Write(page, post, isOpen: kind == V1.FeedKind.Thread);
            WriteEnd(page, answer.Posts.Count, answer.NextPageToken);
        });
    }

    public static string? NextOf(string token) => token.Length > 0 ? token : null;

    public static void WriteEnd(Page page, int count, string token)
    {
        if (token.Length > 0) page.Line($"more: --page {token}");
        else if (count == 0) page.Line($"Nothing.");
    }

    public static void Write(Page page, V1.FeedPost post) => Write(page, post, isOpen: false);

    /// <param name="isOpen">Whether to show what lies behind a content warning.</param>
    private static void Write(Page page, V1.FeedPost post, bool isOpen)
    {
        if (post.Original is { } original)
        {
            page.Line($"repost {post.Id}");
            page.Line($"by {LabelAuthor(post)} at {UtcTime.Of(post.TimeMs)}, of:");
            post = original;
        }

        page.Line($"post {post.Id}");
        var through = post.Through.Length > 0 ? $", through {post.Through}," : "";
        var edited = post.Edits > 0 ? ", edited" : "";
        page.Line($"by {LabelAuthor(post)}{through} at {UtcTime.Of(post.TimeMs)}{edited}");
        if (post.ReplyTo.Length > 0) page.Line($"replies to {post.ReplyTo}");
        if (post.Quote.Length > 0) page.Line($"{(post.IsRepost ? "reposts" : "quotes")} {post.Quote}");
        if (post.IsHidden) page.Line($"hidden from other readers by the thread's author");
        foreach (var warning in post.Warnings) page.Line($"warning: {warning}");
        if (post.ContentWarning.Length > 0 && !isOpen)
        {
            page.Line($"content warning, which 'vivim thread' opens: {post.ContentWarning}");
        }
        else
        {
            WriteContent(page, post);
        }

        if (post.ReplyLimit != V1.ReplyLimit.None && post.ReplyTo.Length == 0)
        {
            page.Line($"who may reply: {KebabCase.Of($"{post.ReplyLimit}")}");
        }

        if (post.Replies > 0) page.Line($"replies: {post.Replies}");
        if (post.Reposts > 0) page.Line($"reposts: {post.Reposts}");
        if (post.Quotes > 0) page.Line($"quotes: {post.Quotes}");
        foreach (var reaction in post.Reactions) page.Line($"reactions: {reaction.Count} × {reaction.Emoji}");
        page.Line($"");
    }

    private static string LabelAuthor(V1.FeedPost post) =>
        ShortDid.Label(post.Author, ProfileView.Label(post.AuthorName, post.AuthorIsAgent));

    private static void WriteContent(Page page, V1.FeedPost post)
    {
        if (post.ContentWarning.Length > 0) page.Line($"content warning: {post.ContentWarning}");
        if (post.IsDeleted) page.Line($"deleted");
        else if (post.Missing.Length > 0) page.Line($"no text: {post.Missing}");
        else if (!post.IsRepost) page.Quote(post.Text);
        if (post.Card is { } card)
        {
            page.Line($"link {card.Url}");
            page.Quote($"{card.Title}\n{card.Description}".TrimEnd());
        }

        foreach (var file in post.Attachments)
        {
            page.Line($"file {file.Cid}");
            page.Quote(file.Alt.Length > 0 ? $"{file.MediaType}: {file.Alt}" : file.MediaType);
        }
    }
}
