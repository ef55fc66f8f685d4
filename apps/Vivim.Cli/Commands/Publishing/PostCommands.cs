using System.CommandLine;
using Vivim.Cli.Commands.Inspecting;
using Vivim.Cli.Commands.Syncing;
using Vivim.Cli.Commands.Talking;
using Vivim.Cli.Output;
using Vivim.Cli.Usage;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions.Actions;
using SocialMessage = Vivim.Protocol.V1.SocialMessage;

namespace Vivim.Cli.Commands.Publishing;

/// <summary><c>vivim post|edit|delete|react</c>.</summary>
internal static class PostCommands
{
    private const string PostRemarks = """
        A post needs a visible text, --attach or --quote. Only a post to friends or a circle can expire. Such a post takes
        no --mention or --quote, and only its text can be edited.

        In a public post, #word is a hashtag, and @ with a whole DID a mention. The node fetches a card for its first link.

        A picture, video or sound loses its metadata, such as its GPS position. One that cannot be cleaned fails with
        METADATA_NOT_REMOVABLE. A document goes unchanged, with a warning. Edits, profiles and messages follow these rules too.
        """;

    private const string EditRemarks = """
        An edit keeps a public post's warning, unless you give `--warning ''`. It keeps the language, and the alt text of
        each file that stays the same, unless the cluster lacks the earlier text. For a post with files, repeat --attach or
        add --detach; otherwise the edit fails with HAS_ATTACHMENTS.

        The mentions in the text follow the text. The others stay, unless you give --mention or --no-mentions.
        """;

    private static readonly string TextDescription = $"At most {Document.MaxTextBytes} bytes; {TextArgument.Hint}";

    public static readonly Option<string> Language =
        new("--language") { Description = "The text's language, such as ja", HelpName = "TAG" };
    public static readonly Option<string[]> Alts =
        new("--alt") { Description = "Describes each file, in their order", HelpName = "TEXT" };
    private static readonly Option<FileInfo[]> Files = new("--attach") { Description = "A file; up to 4 times", HelpName = "FILE" };
    private static readonly Option<string> Warning =
        new("--warning") { Description = "A content warning, behind which readers open the post", HelpName = "TEXT" };
    private static readonly Option<string[]> Mentioned =
        new("--mention") { Description = "A person to notify; up to 16 times", HelpName = "WHO" };
    private static readonly Option<bool> NoCard = new("--no-card") { Description = "Fetch no card for the link" };

    public static Argument<string> EmojiArgument() => new("EMOJI")
    {
        Description = $"At most {ReactAction.MaxBytes} bytes",
        DefaultValueFactory = static _ => "👍",
    };

    public static Command Post(CommandRunner vivim)
    {
        var text = new Argument<string?>("TEXT") { Description = TextDescription, Arity = ArgumentArity.ZeroOrOne };
        var replyTo = IdArgument.PostOption("--reply-to", "The post that this one answers");
        var quote = IdArgument.PostOption("--quote", "The post that this one quotes");
        var command = new ExplainedCommand("post", "Publish a post", PostRemarks)
        {
            text, Files, Alts, AttachmentUpload.KeepMetadata, Language, Warning, Mentioned, NoCard, replyTo, quote,
            ReplyCommands.LimitOption, PrivatePosts.Audience, MessageDraft.Expires,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(text) is not { Tokens.Count: > 0 } && result.GetResult(Files) is null
                && result.GetResult(quote) is null)
            {
                result.AddError("give a TEXT, or - to read it from standard input, or --attach FILE");
            }
        });
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var answered = arguments.GetValue(replyTo);
            if (await PrivatePosts.IsPrivateAsync(context, answered, arguments.GetValue(quote), cancellationToken))
            {
                if (arguments.GetResult(Mentioned) is not null || arguments.GetResult(quote) is not null)
                {
                    throw new CommandFailedException("MALFORMED", "--mention and --quote are only for public posts");
                }

                if (arguments.GetResult(ReplyCommands.LimitOption) is not null)
                {
                    throw new CommandFailedException("MALFORMED", "--replies is only for public posts");
                }

                await PostPrivatelyAsync(context, arguments.GetValue(text) ?? "", answered, cancellationToken);
                return ExitCodes.Success;
            }

            using var key = context.OpenKey();
            var person = await context.PersonAsync(key, cancellationToken);
            var parent = await context.ResolveIdAsync(replyTo, cancellationToken);
            var quoted = await context.ResolveIdAsync(quote, cancellationToken);
            await PrivatePosts.RequirePublicAsync(context, parent, cancellationToken);
            await PrivatePosts.RequirePublicAsync(context, quoted, cancellationToken);
            var upload = new AttachmentUpload(context, person);
            var draft = await DraftAsync(context, context.Arguments.GetValue(text) ?? "", upload, cancellationToken);
            draft = draft with { ReplyLimit = ReplyCommands.ParseLimit(arguments.GetValue(ReplyCommands.LimitOption)) };
            var receipt = await upload.PublishAsync(
                () => person.PostAsync(draft, mentions: null, parent, quoted, cancellationToken),
                posted => Hash256.FromHex(posted.TransactionId));
            upload.ShowReceipt(receipt, "post");
            return ExitCodes.Success;
        });
    }

    public static Command Edit(CommandRunner vivim)
    {
        var post = IdArgument.Post();
        var text = new Argument<string>("TEXT") { Description = TextDescription };
        var detach =
            new Option<bool>("--detach") { Description = "Remove the post's attachments. To keep them, repeat --attach" };
        var noMentions = new Option<bool>("--no-mentions") { Description = "Remove the mentions that the text does not have" };
        var command = new ExplainedCommand(
            "edit", "Replace the text of your post. Nodes no longer serve the earlier one", EditRemarks)
        {
            post, text, Files, Alts, AttachmentUpload.KeepMetadata, Language, Warning, Mentioned, noMentions, NoCard, detach,
        };
        return vivim.Act(command, async (person, context, cancellationToken) =>
        {
            if (await PrivatePosts.TryChangeAsync(context, post, "edit", EditPrivateAsync, cancellationToken)) return;
            var id = await context.ResolveIdAsync(post, cancellationToken);
            await PrivatePosts.RequirePublicAsync(context, id, cancellationToken);
            var dropsFilesUnasked = context.Arguments.GetValue(Files) is null or [] && !context.Arguments.GetValue(detach);
            var upload = new AttachmentUpload(context, person);
            var earlier = await ReadEarlierAsync(context, id, dropsFilesUnasked, upload, cancellationToken);
            var draft = await DraftAsync(context, context.Arguments.GetRequiredValue(text), upload, cancellationToken);
            if (earlier is not null) draft = KeepUnchanged(context, draft, earlier, upload);
            if (context.Arguments.GetValue(noMentions)) draft = draft with { Mentions = draft.Mentions ?? [] };
            await WarnOfFixedMentionsAsync(context, draft, upload, cancellationToken);
            upload.ShowReceipt(await upload.PublishAsync(() => person.EditAsync(id, draft, cancellationToken), _ => id));

            async Task<Sent> EditPrivateAsync(MessageDevice device, SocialMessage message)
            {
                Option[] others = [Files, Alts, Language, Mentioned, noMentions, detach];
                if (others.Any(option => context.Arguments.GetResult(option) is { Implicit: false }))
                {
                    throw new CommandFailedException("MALFORMED", "only the text of a private post can be edited");
                }

                var edited = await ReadTextAsync(context, context.Arguments.GetRequiredValue(text), cancellationToken);
                return await device.EditAsync(message, edited, cancellationToken);
            }
        });
    }

    public static Command Delete(CommandRunner vivim)
    {
        var post = IdArgument.Post();
        var command = new Command("delete", "Delete your post. Nodes drop its text and files, but copies elsewhere may stay") { post };
        return vivim.Act(command, async (person, context, cancellationToken) =>
        {
            var isPrivate = await PrivatePosts.TryChangeAsync(
                context,
                post,
                "deletion",
                (device, found) => device.DeleteAsync(found, cancellationToken),
                cancellationToken);
            if (isPrivate) return;
            var id = await context.ResolveIdAsync(post, cancellationToken);
            context.Terminal.ShowReceipt(await person.DeleteAsync(id, cancellationToken));
            new PublishedFolder(context.Keys, person.Did).Remove(id);
        });
    }

    public static Command React(CommandRunner vivim)
    {
        var (post, undo) = (IdArgument.Post(), SocialArguments.Undo("Take your reaction back"));
        var emoji = EmojiArgument();
        return vivim.Act(new Command("react", "React to a post") { post, emoji, undo }, async (person, context, cancellationToken) =>
        {
            var chosen = context.Arguments.GetValue(undo) ? "" : context.Arguments.GetValue(emoji)!.Trim();
            var isPrivate = await PrivatePosts.TryChangeAsync(
                context,
                post,
                "reaction",
                (device, found) => device.ReactAsync(found, chosen, cancellationToken),
                cancellationToken);
            if (isPrivate) return;
            var id = await context.ResolveIdAsync(post, cancellationToken);
            context.Terminal.ShowReceipt(context.Arguments.GetValue(undo)
                ? await person.UnreactAsync(id, cancellationToken)
                : await person.ReactAsync(id, chosen, cancellationToken));
        });
    }

    private static async Task PostPrivatelyAsync(
        CommandContext context, string text, TypedId? parent, CancellationToken cancellationToken)
    {
        var draft = new MessageDraft(
            await ReadTextAsync(context, text, cancellationToken),
            context.Arguments.GetValue(Language) ?? "",
            context.Arguments.GetValue(Files) ?? [],
            context.Arguments.GetValue(Alts) ?? []);
        await PrivatePosts.PostAsync(context, draft, parent, cancellationToken);
    }

    /// <summary>Reads the text of a private post, which has its warning in its first line.</summary>
    private static async Task<string> ReadTextAsync(CommandContext context, string text, CancellationToken cancellationToken) =>
        new ContentWarning(context.Arguments.GetValue(Warning) ?? "", await context.ReadTextAsync(text, cancellationToken)).ToText();

    /// <summary>Checks the limits before it uploads anything.</summary>
    private static async Task<Draft> DraftAsync(
        CommandContext context, string text, AttachmentUpload upload, CancellationToken cancellationToken)
    {
        var files = context.Arguments.GetValue(Files) ?? [];
        var alts = context.Arguments.GetValue(Alts) ?? [];
        if (alts.Length > files.Length) throw new CommandFailedException("MALFORMED", "there are more alt texts than files");
        List<Did> mentioned = [];
        foreach (var who in context.Arguments.GetValue(Mentioned) ?? []) mentioned.Add(await context.ResolveAsync(who, cancellationToken));
        var draft = new Draft(await context.ReadTextAsync(text, cancellationToken), context.Arguments.GetValue(Language) ?? "")
        {
            Warning = context.Arguments.GetValue(Warning) ?? "",
            Mentions = mentioned.Count > 0 ? mentioned : null,
            OmitsCard = context.Arguments.GetValue(NoCard),
            Attachments = [.. files.Select((_, i) => new Attachment(default, new Caption("", alts.ElementAtOrDefault(i) ?? "")))],
        };
        draft.ToDocument(author: default, nonce: 0).Check();
        AttachmentCleaning.RequireCleanable(context, files);
        var attachments = new List<Attachment>();
        foreach (var (file, planned) in files.Zip(draft.Attachments))
        {
            attachments.Add(
                await upload.UploadAsync(file, new AttachOptions { Alt = planned.Caption.Alt }, cancellationToken));
        }

        return draft with { Attachments = attachments };
    }

    /// <summary>An edit does not copy the attachments from the node's answer, or a lying node could put its own into the post.</summary>
    /// <returns>Null if the chain will refuse the edit, or the cluster lacks the text.</returns>
    private static async Task<Draft?> ReadEarlierAsync(
        CommandContext context, Hash256 id, bool dropsFilesUnasked, AttachmentUpload upload, CancellationToken cancellationToken)
    {
        var facts = await ProofCommands.LatestFactAsync(context, SocialKey.Post(id), cancellationToken);
        if (facts.PostOf(id) is not { IsDeleted: false } post) return null;
        if (dropsFilesUnasked && post.Latest.Files.Attachments.Count > 0)
        {
            throw new CommandFailedException("HAS_ATTACHMENTS", "the post has attachments: repeat --attach to keep them, or add --detach");
        }

        using var key = context.OpenKey();
        if (await context.Client.Content(key).ReadDocumentAsync(post.Latest, post.Author, cancellationToken) is { } document)
        {
            return Draft.Of(document, post.Latest.Files);
        }

        upload.Warn("this cluster lacks the earlier text, so its language and alt texts cannot be kept");
        return null;
    }

    /// <summary>
    /// Keeps the language, the content warning, the card, and the alt text of each file that stays, unless the user gives
    /// another.
    /// </summary>
    private static Draft KeepUnchanged(CommandContext context, Draft draft, Draft earlier, AttachmentUpload upload)
    {
        var attachments = draft.Attachments.ToList();
        for (var i = context.Arguments.GetValue(Alts)?.Length ?? 0; i < attachments.Count; i++)
        {
            var file = attachments[i];
            var same = earlier.Attachments.FirstOrDefault(one => one.Cid == file.Cid)
                ?? FindUncleaned(context.Arguments.GetRequiredValue(Files)[i], earlier);
            if (same is { Caption.Alt: { Length: > 0 } alt })
            {
                // The words come from the node, so the user sees what will be signed.
                context.Terminal.Remark($"File {i + 1} keeps its alt text: {alt}");
                attachments[i] = file with { Caption = file.Caption with { Alt = alt } };
            }
            else if (same is null && earlier.Attachments.ElementAtOrDefault(i) is { Caption.Alt.Length: > 0 })
            {
                upload.Warn($"file {i + 1} differs from the earlier one, so it has no alt text: give one with --alt");
            }
        }

        if (earlier.Warning.Length > 0 && context.Arguments.GetResult(Warning) is null)
        {
            context.Terminal.Remark($"The post keeps its content warning, which --warning '' removes: {earlier.Warning}");
            draft = draft with { Warning = earlier.Warning };
        }

        return draft with
        {
            Attachments = attachments,
            Language = context.Arguments.GetValue(Language) ?? earlier.Language,
            Tags = earlier.Tags,
            Card = draft.OmitsCard ? null : earlier.Card,
        };
    }

    private static async Task WarnOfFixedMentionsAsync(
        CommandContext context, Draft draft, AttachmentUpload upload, CancellationToken cancellationToken)
    {
        if (draft.Mentions is null && Mentions.Find(draft.Text).Count == 0) return;
        var version = (await context.Client.GetStatusAsync(cancellationToken)).RulesVersion;
        if (version >= RepostAction.RulesVersion) return;
        upload.Warn(
            $"the post's mentions stay as they were, since changing them needs rules-version {RepostAction.RulesVersion}; "
            + $"to activate the next version, each validator runs: vivim validators activate-rules {version + 1} --height N");
    }

    /// <summary>The post may have the file with its metadata, and so under another CID.</summary>
    private static Attachment? FindUncleaned(FileInfo file, Draft earlier)
    {
        using var bytes = RegularFile.Open(file.FullName);
        var cid = FileTree.Of(bytes).Cid;
        return earlier.Attachments.FirstOrDefault(one => one.Cid == cid);
    }
}
