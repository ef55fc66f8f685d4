using System.CommandLine;
using Google.Protobuf.Collections;
using Vivim.Cli.Commands.Starting;
using Vivim.Cli.Output;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Following;

/// <summary><c>vivim follow|unfollow|followers|following</c>.</summary>
internal static class GraphCommands
{
    private const int LargestPage = 1_000;

    private delegate Task ShowPage(
        CommandContext context, Did did, uint limit, string token, CancellationToken cancellationToken);

    public static Command Follow(CommandRunner vivim) => Change(vivim, "follow", "Follow somebody", follow: true);

    public static Command Unfollow(CommandRunner vivim) => Change(vivim, "unfollow", "No longer follow somebody", follow: false);

    public static Command Followers(CommandRunner vivim) =>
        List(vivim, new("followers", "List who follows somebody"), async (context, did, limit, token, cancellationToken) =>
        {
            var page = await context.Client.ListFollowersAsync(did, limit, token, cancellationToken);
            var followers = page.Followers.Select(one => new { one.Did, one.Since });
            var nextPage = NextOf(page.NextPageToken);
            context.Terminal.Show(
                new { did = $"{did}", page.Total, page.Height, followers, nextPage },
                text => Write(text, "follower", page.Followers, page.Total, nextPage));
        });

    public static Command Following(CommandRunner vivim) =>
        List(vivim, new("following", "List whom somebody follows"), async (context, did, limit, token, cancellationToken) =>
        {
            var page = await context.Client.ListFollowingAsync(did, limit, token, cancellationToken);
            var following = page.Following.Select(one => new { one.Did, one.Since });
            var nextPage = NextOf(page.NextPageToken);
            context.Terminal.Show(
                new { did = $"{did}", page.Total, page.Height, following, nextPage },
                text => Write(text, "follows", page.Following, page.Total, nextPage));
        });

    private static Command List(CommandRunner vivim, Command command, ShowPage show)
    {
        var who = IdentityCommands.WhoOrSelf();
        var limit = LimitOption.Of($"People a page, 1 to {LargestPage}", usual: 100, LargestPage);
        var page = LimitOption.Page();
        command.Add(who);
        command.Add(limit);
        command.Add(page);
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var did = await context.ResolveOrSelfAsync(context.Arguments.GetValue(who), cancellationToken);
            await show(context, did, (uint)context.Arguments.GetValue(limit), context.Arguments.GetValue(page)!, cancellationToken);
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

    private static string? NextOf(string token) => token.Length > 0 ? token : null;

    private static void Write(Page text, string title, RepeatedField<V1.Neighbor> people, uint total, string? nextPage)
    {
        if (people.Count > 0) text.Table([title, "since"], people.Select(person => (string[])[person.Did, person.Since]));
        text.Line($"{total} in all");
        if (nextPage is not null) text.Line($"more: --page {nextPage}");
    }
}
