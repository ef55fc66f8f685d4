using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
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
    };

    private static Command SetProfile(CommandRunner vivim)
    {
        var name = new Argument<string>("NAME") { Description = "Your display name" };
        var about = new Option<string>("--about") { Description = "A text about you", HelpName = "TEXT" };
        var picture = new Option<FileInfo?>("--picture") { Description = "Your picture", HelpName = "FILE" };
        return vivim.Act(new Command("set", "Replace your profile") { name, about, picture }, async (person, context, cancellationToken) =>
        {
            var draft = new Draft($"{context.Arguments.GetRequiredValue(name)}\n{context.Arguments.GetValue(about)}".TrimEnd());
            if (context.Arguments.GetValue(picture) is { } file)
            {
                await using var bytes = RegularFile.Open(file.FullName);
                draft = draft with
                {
                    Attachments =
                    [await person.AttachAsync(bytes, isForProfile: true, cancellationToken: cancellationToken)]
                };
            }

            context.Terminal.ShowReceipt(await person.SetProfileAsync(draft, cancellationToken));
        });
    }

    private static Command ShowProfile(CommandRunner vivim)
    {
        var who = IdentityCommands.Who();
        return vivim.Run(new Command("show", "Show somebody's profile") { who }, async (context, cancellationToken) =>
        {
            var did = await context.ResolveAsync(context.Arguments.GetRequiredValue(who), cancellationToken);
            var facts = await ProofCommands.LatestFactAsync(context, SocialKey.Profile(did), cancellationToken);
            var revision = facts.ValueOf(SocialKey.Profile(did)) is { } value
                ? Revision.FromBytes(value.Span)
                : throw new CommandFailedException("NO_PROFILE", $"{did} has no profile");
            var text = await context.ReadPublicAsync(key => ReadProfileTextAsync(context.Client, key, did, revision, cancellationToken))
                ?? throw new CommandFailedException("CONTENT_UNKNOWN", $"this cluster lacks the profile's text, {revision.Files.Document}");
            var (lines, picture) = (text.Split('\n'), revision.Files.Attachments is [var first, ..] ? $"{first}" : null);
            context.Terminal.Show(
                new { did = $"{did}", name = lines[0], about = string.Join('\n', lines[1..]), picture },
                ("name", lines[0]), ("did", did), ("about", lines.Length > 1 ? lines[1..] : null), ("picture", picture));
            return ExitCodes.Success;
        });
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

    private static Command ShowFriendship(CommandRunner vivim)
    {
        var who = IdentityCommands.Who();
        return vivim.Act(new Command("show", "Show where you stand with somebody") { who }, async (person, context, cancellationToken) =>
        {
            var key =
                SocialKey.Friendship(person.Did, await context.ResolveAsync(context.Arguments.GetRequiredValue(who), cancellationToken));
            var value = (await ProofCommands.LatestFactAsync(context, key, cancellationToken)).ValueOf(key);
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
