using System.CommandLine;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands;

/// <summary><c>vivim profile</c> and <c>vivim friend</c>.</summary>
internal static class PersonCommands
{
    public static Command Profile(CommandRunner vivim) =>
        new("profile", "A person's name, text and picture") { SetProfile(vivim), ShowProfile(vivim) };

    public static Command Friend(CommandRunner vivim) => new("friend", "Friendships, which both sides agree to")
    {
        Step(vivim, V1.FriendshipStep.Request, "Ask somebody to be friends"),
        Step(vivim, V1.FriendshipStep.Accept, "Accept somebody's request"),
        Step(vivim, V1.FriendshipStep.Decline, "Decline somebody's request"),
        Step(vivim, V1.FriendshipStep.End, "End a friendship, or withdraw your request"),
        ShowFriendship(vivim),
        ListFriends(vivim),
    };

    private static Command SetProfile(CommandRunner vivim)
    {
        var name = new Argument<string>("NAME") { Description = "Your display name" };
        var about =
            new Option<string>("--about") { Description = $"A text about you; {TextArgument.Hint}", HelpName = "TEXT" };
        var picture = new Option<FileInfo?>("--picture") { Description = "Your picture", HelpName = "FILE" };
        var command = new Command("set", "Replace your profile. What you leave out is removed")
        {
            name, about, picture, AttachmentUpload.KeepMetadata,
        };
        return vivim.Act(command, async (person, context, cancellationToken) =>
        {
            var text = await context.ReadTextAsync(context.Arguments.GetValue(about) ?? "", cancellationToken);
            var draft = new Draft($"{context.Arguments.GetRequiredValue(name)}\n{text}".TrimEnd());
            var upload = new AttachmentUpload(context, person);
            if (context.Arguments.GetValue(picture) is { } file)
            {
                var options = new AttachOptions { IsForProfile = true };
                draft = draft with { Attachments = [await upload.UploadAsync(file, options, cancellationToken)] };
            }

            upload.ShowReceipt(await upload.PublishAsync(() => person.SetProfileAsync(draft, cancellationToken), _ => null));
        });
    }

    private static Command ShowProfile(CommandRunner vivim)
    {
        var who = IdentityCommands.Who();
        return vivim.Run(new Command("show", "Show somebody's profile") { who }, async (context, cancellationToken) =>
        {
            var did = await context.ResolveForReadingAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            var facts = await ProofCommands.ReadFactAsync(context, SocialKey.Profile(did), cancellationToken);
            var revision = facts.ValueOf(SocialKey.Profile(did)) is { } value
                ? Revision.FromBytes(value.Span)
                : throw new CommandFailedException("NO_PROFILE", $"{did} has no profile");
            var text = await context.ReadPublicAsync(key => ReadProfileTextAsync(context.Client, key, did, revision, cancellationToken))
                ?? throw new CommandFailedException("CONTENT_UNKNOWN", $"this cluster lacks the profile's text, {revision.Files.Document}");
            var (lines, picture) = (text.Split('\n'), revision.Files.Attachments is [var first, ..] ? $"{first}" : null);
            var claim = (await context.Client.GetClaimsAsync(did, cancellationToken)).Domain;
            var domain = claim?.Status == V1.DomainStatus.Verified ? claim.Domain : null;
            var score = await ReadScoreAsync(context.Client, did, cancellationToken);
            context.Terminal.Show(
                new { did = $"{did}", name = lines[0], about = string.Join('\n', lines[1..]), picture, domain, score },
                ("name", lines[0]), ("did", did), ("domain", domain), ("score", score),
                ("about", lines.Length > 1 ? lines[1..] : null), ("picture", picture));
            return ExitCodes.Success;
        });
    }

    /// <summary>A node with a large graph has no scores soon after its start, and none above its budget.</summary>
    private static async Task<long?> ReadScoreAsync(VivimClient client, Did person, CancellationToken cancellationToken)
    {
        try
        {
            return (await client.GetScoreAsync(person, maxSources: 0, cancellationToken)).Score;
        }
        catch (VivimException e) when (e.Reason == ErrorReason.NotReady.Name || e.Reason == ErrorReason.OutOfMemory.Name)
        {
            return null;
        }
    }

    /// <summary>Downloading the proven document needs a key. Without one, the text is the node's claim.</summary>
    private static async Task<string?> ReadProfileTextAsync(
        VivimClient client, SigningKey? key, Did person, Revision revision, CancellationToken cancellationToken)
    {
        if (key is not null) return (await client.Content(key).ReadDocumentAsync(revision, person, cancellationToken))?.Text;
        var profiles = await client.People().GetProfilesAsync([person], cancellationToken);
        return profiles is [{ IsMissing: false } profile] ? $"{profile.Name}\n{profile.About}".TrimEnd() : null;
    }

    private static Command Step(CommandRunner vivim, V1.FriendshipStep step, string description)
    {
        var who = IdentityCommands.Who();
        return vivim.Act(new Command(KebabCase.Of($"{step}"), description) { who }, async (person, context, cancellationToken) =>
        {
            var other = await context.ResolveAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            context.Terminal.ShowReceipt(await person.ChangeFriendshipAsync(other, step, cancellationToken));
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
            new Command("list", "List somebody's friends, or open requests") { who, incoming, outgoing, limit, page };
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
            var answer = await context.Client.People().ListFriendsAsync(
                did, state, arguments.GetValue(page)!, (uint)arguments.GetValue(limit), cancellationToken);
            var nextPage = answer.NextPageToken.Length > 0 ? answer.NextPageToken : null;
            context.Terminal.Show(new { did = $"{did}", people = answer.Profiles, nextPage }, text =>
            {
                foreach (var friend in answer.Profiles) text.Line($"{ShortDid.Label(friend.Did, friend.Name)}");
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
            var key = SocialKey.Friendship(person.Did, other);
            var value = (await ProofCommands.ReadFactAsync(context, key, cancellationToken)).ValueOf(key);
            var state = (value is { } bytes ? FriendshipRecord.FromBytes(bytes.Span) : null) switch
            {
                null => "not friends",
                { IsAccepted: true } => "friends",
                var open => open.Requester == person.Did ? "you have asked" : "they have asked",
            };
            context.Terminal.ShowLine(new { state }, $"{state}");
        });
    }
}
