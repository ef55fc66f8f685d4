using System.CommandLine;
using Vivim.Cli.Commands.Starting;
using Vivim.Cli.Commands.Talking;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Following;

/// <summary><c>vivim friend</c> (docs/spec/friends.md).</summary>
internal static class FriendCommands
{
    /// <summary>Operators look for new mailboxes once a second, and then pass their requests on.</summary>
    private static readonly TimeSpan DeliveryTime = TimeSpan.FromSeconds(3);

    public static Command Build(CommandRunner vivim) => new("friend", "Friendships, which both sides agree to")
    {
        Step(vivim, V1.FriendshipStep.Request, "Ask somebody to be friends"),
        Step(vivim, V1.FriendshipStep.Accept, "Accept somebody's request, which makes the friendship public"),
        Step(vivim, V1.FriendshipStep.Decline, "Decline somebody's request"),
        Step(vivim, V1.FriendshipStep.End, "End a friendship, or withdraw your request"),
        ShowFriendship(vivim),
        ListFriends(vivim),
    };

    private static Command Step(CommandRunner vivim, V1.FriendshipStep step, string description)
    {
        var who = IdentityCommands.Who();
        return vivim.Act(new Command(KebabCase.Of($"{step}"), description) { who }, async (person, context, cancellationToken) =>
        {
            var other = await context.ResolveAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            if (step is V1.FriendshipStep.Accept or V1.FriendshipStep.Decline) await ClaimMailboxAsync(context, person.Did, cancellationToken);
            var receipt = await person.ChangeFriendshipAsync(other, step, cancellationToken);
            if (receipt.TransactionId.Length == 0)
            {
                var done = step switch
                {
                    V1.FriendshipStep.Request => $"You have asked. The request waits for {FriendshipConsent.Lifetime.Days} days",
                    V1.FriendshipStep.Decline => "You have declined",
                    _ => "Your request is withdrawn",
                };
                context.Terminal.ShowLine(
                    new { receipt.TransactionId, receipt.Height }, $"{done}. Only the two of you and your operators know.");
                return;
            }

            context.Terminal.ShowReceipt(receipt);
            if (step is not (V1.FriendshipStep.Request or V1.FriendshipStep.Decline)) return;
            var version = (await context.Client.GetStatusAsync(cancellationToken)).RulesVersion;
            if (version >= FriendshipConsent.RulesVersion) return;
            context.Terminal.Remark(
                $"Under rules-version {version}, requests and declines are public. Version {FriendshipConsent.RulesVersion} hides them.");
            context.Terminal.Remark(
                $"To activate the next version, each validator runs: vivim validators activate-rules {version + 1} --height N");
        });
    }

    private static Command ListFriends(CommandRunner vivim)
    {
        const int LargestPage = 50;
        var who = IdentityCommands.WhoOrSelf();
        var incoming = new Option<bool>("--incoming") { Description = "List who has asked, and waits for an answer" };
        var outgoing = new Option<bool>("--outgoing") { Description = "List who was asked, and has not answered" };
        var limit = LimitOption.Of($"People a page, 1 to {LargestPage}", usual: LargestPage, LargestPage);
        var page = LimitOption.Page();
        var command =
            new Command("list", "List somebody's friends, or your open requests") { who, incoming, outgoing, limit, page };
        command.Validators.Add(result =>
        {
            if (result.GetValue(incoming) && result.GetValue(outgoing))
            {
                result.AddError("give --incoming or --outgoing, not both");
            }
        });
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var did = await context.ResolveOrSelfAsync(arguments.GetValue(who), cancellationToken);
            var state = arguments.GetValue(incoming) ? V1.FriendState.Incoming
                : arguments.GetValue(outgoing) ? V1.FriendState.Outgoing
                : V1.FriendState.Friends;
            if (state == V1.FriendState.Incoming) await ClaimMailboxAsync(context, did, cancellationToken);
            var answer = await context.ReadPublicAsync(key => context.Client.People(key).ListFriendsAsync(
                did, state, arguments.GetValue(page)!, (uint)arguments.GetValue(limit), cancellationToken));
            var nextPage = answer.NextPageToken.Length > 0 ? answer.NextPageToken : null;
            context.Terminal.Show(new { did = $"{did}", people = answer.Profiles, nextPage }, text =>
            {
                foreach (var friend in answer.Profiles)
                {
                    text.Line($"{ShortDid.Label(friend.Did, ProfileView.Label(friend.Name, friend.IsAgent))}");
                }

                if (nextPage is not null) text.Line($"more: --page {nextPage}");
                else if (answer.Profiles.Count == 0) text.Line($"Nobody.");
            });
            return ExitCodes.Success;
        });
    }

    private static Command ShowFriendship(CommandRunner vivim)
    {
        var who = IdentityCommands.Who();
        return vivim.Act(new Command("show", "Show where you stand with somebody") { who }, async (person, context, cancellationToken) =>
        {
            var other = await context.ResolveForReadingAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            await ClaimMailboxAsync(context, person.Did, cancellationToken);
            var state = (await person.GetFriendshipAsync(other, cancellationToken)).State switch
            {
                V1.FriendState.Friends => "friends",
                V1.FriendState.Outgoing => "you have asked",
                V1.FriendState.Incoming => "they have asked",
                _ => "not friends",
            };
            context.Terminal.ShowLine(new { state }, $"{state}");
        });
    }

    /// <summary>Requests from other operators wait there until the person names a mailbox, which this does once.</summary>
    private static async Task ClaimMailboxAsync(CommandContext context, Did person, CancellationToken cancellationToken)
    {
        if (await HasMailboxAsync()) return;
        using var feed = await PrivateFeed.TryOpenAsync(context, cancellationToken, mayClaim: true);
        if (feed is not null && await HasMailboxAsync()) await Task.Delay(DeliveryTime, cancellationToken);

        async Task<bool> HasMailboxAsync() =>
            (await context.Client.GetIdentityAsync(person, cancellationToken)).Endpoints.Any(one => one.Type == MailboxEndpoint.Type);
    }
}
