using System.CommandLine;
using Vivim.Cli.Commands.Inspecting;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Starting;

/// <summary><c>vivim profile</c>.</summary>
internal static class PersonCommands
{
    public static Command Profile(CommandRunner vivim) =>
        new("profile", "A person's name, text and picture") { SetProfile(vivim), ShowProfile(vivim) };

    private static Command SetProfile(CommandRunner vivim)
    {
        var name = new Argument<string>("NAME") { Description = "Your display name" };
        var about =
            new Option<string>("--about") { Description = $"A text about you; {TextArgument.Hint}", HelpName = "TEXT" };
        var picture = new Option<FileInfo?>("--picture") { Description = "Your picture", HelpName = "FILE" };
        var isAgent = new Option<bool>("--agent") { Description = "Say that an AI agent runs this account" };
        var command = new Command("set", "Replace your profile. What you leave out is removed")
        {
            name, about, picture, isAgent, AttachmentUpload.KeepMetadata,
        };
        return vivim.Act(command, async (person, context, cancellationToken) =>
        {
            var text = await context.ReadTextAsync(context.Arguments.GetValue(about) ?? "", cancellationToken);
            var draft = new Draft(text.TrimEnd())
            {
                Name = context.Arguments.GetRequiredValue(name),
                IsAgent = context.Arguments.GetValue(isAgent),
            };
            draft.ToDocument(author: default, nonce: 0).Check();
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
            var profile = await context.ReadPublicAsync(key => ReadProfileAsync(context.Client, key, did, revision, cancellationToken))
                ?? throw new CommandFailedException("CONTENT_UNKNOWN", $"this cluster lacks the profile's text, {revision.Files.Document}");
            var picture = revision.Files.Attachments is [var first, ..] ? $"{first}" : null;
            var claim = (await context.Client.GetClaimsAsync(did, cancellationToken)).Domain;
            var domain = claim?.Status == V1.DomainStatus.Verified ? claim.Domain : null;
            var score = await ReadScoreAsync(context.Client, did, cancellationToken);
            context.Terminal.Show(
                new { did = $"{did}", profile.Name, profile.About, profile.IsAgent, picture, domain, score },
                ("name", ProfileView.Label(profile.Name, profile.IsAgent)), ("did", did), ("domain", domain), ("score", score),
                ("about", profile.About.Length > 0 ? profile.About.Split('\n') : null), ("picture", picture));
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
    private static async Task<V1.PersonProfile?> ReadProfileAsync(
        VivimClient client, SigningKey? key, Did person, Revision revision, CancellationToken cancellationToken)
    {
        if (key is not null)
        {
            return await client.Content(key).ReadProfileAsync(revision, person, cancellationToken) is { } document
                ? new V1.PersonProfile { Name = document.Name, About = document.Text, IsAgent = document.IsAgent }
                : null;
        }

        var profiles = await client.People().GetProfilesAsync([person], cancellationToken);
        return profiles is [{ IsMissing: false } profile] ? profile : null;
    }
}
