using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands;

/// <summary><c>vivim follow|unfollow|followers</c>.</summary>
internal static class GraphCommands
{
    private const int LargestPage = 1_000;

    public static Command Follow(CommandRunner vivim) => Change(vivim, "follow", "Follow somebody", follow: true);

    public static Command Unfollow(CommandRunner vivim) => Change(vivim, "unfollow", "No longer follow somebody", follow: false);

    public static Command Followers(CommandRunner vivim)
    {
        var who = IdentityCommands.Who();
        var limit = LimitOption.Of($"Followers a page, 1 to {LargestPage}", usual: 100, LargestPage);
        var page = new Option<string>("--page")
        {
            Description = "The next page, as the last one named it",
            HelpName = "TOKEN",
            DefaultValueFactory = static _ => "",
        };
        var command = new Command("followers", "List who follows somebody") { who, limit, page };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var did = await context.ResolveAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            var answer = await context.Client.ListFollowersAsync(
                did, (uint)context.Arguments.GetValue(limit), context.Arguments.GetValue(page)!, cancellationToken);
            ShowFollowers(context.Terminal, did, answer);
            return ExitCodes.Success;
        });
    }

    private static Command Change(CommandRunner vivim, string name, string description, bool follow)
    {
        var who = IdentityCommands.Who();
        return vivim.Act(new Command(name, description) { who }, async (person, context, cancellationToken) =>
        {
            var followee = await context.ResolveAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            var receipt = follow
                ? await person.FollowAsync(followee, cancellationToken)
                : await person.UnfollowAsync(followee, cancellationToken);
            context.Terminal.Show(
                new
                {
                    follower = person.Did.ToString(),
                    followee = followee.ToString(),
                    height = receipt.Height,
                    transactionId = receipt.TransactionId,
                },
                ("follower", person.Did),
                (follow ? "follows" : "no longer follows", followee),
                ("height", receipt.Height),
                ("transaction", receipt.TransactionId));
        });
    }

    private static void ShowFollowers(Terminal terminal, Did did, V1.ListFollowersResponse page)
    {
        var view = new
        {
            did = did.ToString(),
            total = page.Total,
            height = page.Height,
            followers = page.Followers.Select(f => new { did = f.Did, since = f.Since }).ToList(),
            nextPage = page.NextPageToken.Length > 0 ? page.NextPageToken : null,
        };
        terminal.Show(view, text =>
        {
            if (page.Followers.Count > 0)
                text.Table(["follower", "since"], page.Followers.Select(follower => (string[])[follower.Did, follower.Since]));
            text.Line($"{page.Total} in all");
            if (view.nextPage is not null) text.Line($"more: --page {view.nextPage}");
        });
    }
}
