using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Cli.Commands;

/// <summary><c>vivim post|edit|delete|react</c>.</summary>
internal static class PostCommands
{
    private static readonly Argument<string> Text = new("TEXT") { Description = $"At most {Document.MaxTextBytes} bytes" };
    private static readonly Option<string> Language =
        new("--language") { Description = "The text's language, such as ja", HelpName = "TAG" };
    private static readonly Option<FileInfo[]> Files = new("--attach") { Description = "A file; up to 4 times", HelpName = "FILE" };
    private static readonly Option<string[]> Alts = new("--alt") { Description = "Describes each file, in their order", HelpName = "TEXT" };

    public static Command Post(CommandRunner vivim)
    {
        var mentions = new Option<string[]>("--mention") { Description = "A person to notify; up to 16 times", HelpName = "WHO" };
        var replyTo = IdArgument.PostOption("--reply-to", "The post that this one answers");
        var quote = IdArgument.PostOption("--quote", "The post that this one quotes");
        var command = new Command("post", "Publish a post") { Text, Files, Alts, Language, mentions, replyTo, quote };
        return vivim.Act(command, async (person, context, cancellationToken) =>
        {
            var (arguments, mentioned) = (context.Arguments, new List<Did>());
            foreach (var who in arguments.GetValue(mentions) ?? []) mentioned.Add(await context.ResolveAsync(who, cancellationToken));
            var draft = await DraftAsync(person, context, cancellationToken);
            var receipt =
                await person.PostAsync(draft, mentioned, arguments.GetValue(replyTo), arguments.GetValue(quote), cancellationToken);
            context.Terminal.ShowReceipt(receipt, "post");
        });
    }

    public static Command Edit(CommandRunner vivim)
    {
        var post = IdArgument.Post();
        var detach =
            new Option<bool>("--detach") { Description = "Remove the post's attachments. To keep them, repeat --attach" };
        var command = new Command(
            "edit", "Replace the text of your post. The earlier text stays provable") { post, Text, Files, Alts, Language, detach };
        return vivim.Act(command, async (person, context, cancellationToken) =>
        {
            var (id, draft) = (context.Arguments.GetValue(post), await DraftAsync(person, context, cancellationToken));
            if (draft.Attachments.Count == 0 && !context.Arguments.GetValue(detach))
                await RequireNoFilesAsync(id, context, cancellationToken);
            context.Terminal.ShowReceipt(await person.EditAsync(id, draft, cancellationToken));
        });
    }

    public static Command Delete(CommandRunner vivim)
    {
        var post = IdArgument.Post();
        var command = new Command("delete", "Delete your post. Nodes drop its text and files, but copies elsewhere may stay") { post };
        return vivim.Act(command, async (person, context, cancellationToken) =>
            context.Terminal.ShowReceipt(await person.DeleteAsync(context.Arguments.GetValue(post), cancellationToken)));
    }

    public static Command React(CommandRunner vivim)
    {
        var (post, undo) = (IdArgument.Post(), SocialArguments.Undo("Take your reaction back"));
        var emoji = new Argument<string>("EMOJI") { Description = "At most 32 bytes", DefaultValueFactory = static _ => "👍" };
        return vivim.Act(new Command("react", "React to a post") { post, emoji, undo }, async (person, context, cancellationToken) =>
        {
            var id = context.Arguments.GetValue(post);
            context.Terminal.ShowReceipt(context.Arguments.GetValue(undo)
                ? await person.UnreactAsync(id, cancellationToken)
                : await person.ReactAsync(id, context.Arguments.GetValue(emoji)!, cancellationToken));
        });
    }

    /// <summary>Checks the limits before it uploads anything.</summary>
    private static async Task<Draft> DraftAsync(Person person, CommandContext context, CancellationToken cancellationToken)
    {
        var (files, alts) = (context.Arguments.GetValue(Files) ?? [], context.Arguments.GetValue(Alts) ?? []);
        if (alts.Length > files.Length) throw new CommandFailedException("MALFORMED", "there are more alt texts than files");
        var draft = new Draft(context.Arguments.GetRequiredValue(Text), context.Arguments.GetValue(Language) ?? "")
        {
            Attachments = [.. files.Select((_, i) => new Attachment(default, new Caption("", alts.ElementAtOrDefault(i) ?? "")))],
        };
        draft.ToDocument(person.Did, nonce: 0).Check();
        var attachments = new List<Attachment>();
        foreach (var (file, planned) in files.Zip(draft.Attachments))
        {
            await using var bytes = RegularFile.Open(file.FullName);
            attachments.Add(await person.AttachAsync(bytes, planned.Caption.Alt, cancellationToken: cancellationToken));
        }

        return draft with { Attachments = attachments };
    }

    /// <summary>An edit does not copy the attachments from the node's answer, or a lying node could put its own into the post.</summary>
    private static async Task RequireNoFilesAsync(Hash256 id, CommandContext context, CancellationToken cancellationToken)
    {
        var facts = await ProofCommands.LatestFactAsync(context, SocialKey.Post(id), cancellationToken);
        if (facts.PostOf(id) is { IsDeleted: false, Latest.Files.Attachments.Count: > 0 })
            throw new CommandFailedException("HAS_ATTACHMENTS", "the post has attachments: repeat --attach to keep them, or add --detach");
    }
}
