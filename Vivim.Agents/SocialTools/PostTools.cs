using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Vivim.Agents.Accounts;
using Vivim.Chain.Queries;
using Vivim.Client;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Input;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Media;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using Vivim.Protocol.V1;
using Vivim.Social.Content;
using Vivim.Social.Feeds;
using Vivim.Social.LinkCards;
using static Vivim.Agents.SocialTools.ToolArguments;

namespace Vivim.Agents.SocialTools;

/// <summary>The tools that store files, and publish and delete posts.</summary>
internal sealed class PostTools(IChain chain, ISocialReader social, IPostFileStore files, ILinkCards cards, DurableSender sender)
{
    private const int MaxMentions = 16;
    private const string KeepMetadata = "keep_metadata";

    private static readonly object KeepMetadataSchema =
        new { type = "boolean", description = "Publishes the file's GPS position and author. Only if the user asks." };

    public IEnumerable<SocialTool> Create()
    {
        yield return new(SharedActs.CreatePost, CreatePost)
        {
            Validate = ValidatePost,
            IsInEffect = (call, result, cancellation) =>
                IsPublished(call, new ToolArguments(result).GetPost("post"), cancellation),
            Undo = (_, result) =>
                Proposal.CreateCall(SocialToolNames.DeletePost, new { post = result.GetProperty("post") }),
        };
        yield return new(
            SocialToolNames.DeletePost,
            "Deletes a post of the user, for good.",
            CreateSchema(new { post = Text() }, "post"),
            DeletePost)
        {
            Effect = ToolEffect.Irreversible,
            Validate = arguments => arguments.GetPost("post"),
        };
        yield return new(
            SocialToolNames.CreateContent,
            "Stores a public file, given as text or base64. Returns its cid, to attach to a post.",
            CreateSchema(new { text = Text(), base64 = Text(), keep_metadata = KeepMetadataSchema }),
            CreateContent)
        {
            Effect = ToolEffect.Compensable,
            Validate = arguments => CleanContent(arguments),
            IsInEffect = (call, result, cancellation) =>
                files.IsPinned(call.Reader.Person, ReadCid(new ToolArguments(result)), cancellation),
        };
    }

    /// <summary>Finds the DIDs that the text of a <c>create_post</c> mentions.</summary>
    public static List<Did> FindMentions(ToolArguments arguments) => Mentions.Find(arguments.GetText("text"), needsSign: false);

    /// <summary>Reads the post that an argument names. A repost stands for its original.</summary>
    public static async Task<Hash256?> FindTarget(ISocialReader social, SocialCall call, string name, CancellationToken cancellation)
    {
        if (call.Arguments.FindPost(name) is not { } id) return null;
        var found = await social.FindPosts(call.Reader, [id], cancellation);
        return found is [{ IsRepost: true } repost] ? Hash256.FromHex(repost.Quote) : id;
    }

    private static ByteString BytesOf(Hash256? id) => ByteString.CopyFrom(id?.ToArray() ?? []);

    private static void ValidatePost(ToolArguments arguments)
    {
        var attachments = arguments.GetObjects("attachments");
        var document = CreateDocument(arguments, attachments.ConvertAll(file => new Caption("", ReadText(file, "alt"))));
        var parent = arguments.FindPost("reply_to");
        var isRepost = arguments.FindPost("quote") is not null && document.IsEmpty && parent is null;
        if (PastedText.IsBlank(document.Text) && attachments.Count == 0 && !isRepost)
        {
            throw Reject("text", "given, or an attachment");
        }

        if (attachments.DistinctBy(ReadCid).Count() < attachments.Count) throw Reject("attachments", "different files");
        if (document.Mentions.Count > MaxMentions)
        {
            throw Reject("text", $"without more than {MaxMentions} mentions");
        }

        try
        {
            document.Check();
        }
        catch (MalformedException e)
        {
            throw ErrorReason.InvalidArgument.Because(e.Message);
        }
    }

    /// <returns>A document that still lacks its author, nonce and salt.</returns>
    private static Document CreateDocument(ToolArguments arguments, List<Caption> captions) =>
        new(Author: default, Nonce: 0, Salt: default, ReadText(arguments, "text"), arguments.GetText("language"), captions)
        {
            Warning = arguments.GetText("warning").Trim(),
            Tags = Hashtags.Find($"{arguments.GetText("warning")}\n{arguments.GetText("text")}"),
            Mentions = FindMentions(arguments),
        };

    /// <summary>A document allows no carriage return.</summary>
    private static string ReadText(ToolArguments arguments, string name) =>
        PastedText.NormalizeLines(arguments.GetText(name));

    private static Cid ReadCid(ToolArguments attachment) =>
        Cid.TryParse(attachment.GetText("cid"), out var cid)
            ? cid
            : throw Reject("cid", "what create_content has returned");

    private static byte[] ReadContent(ToolArguments arguments)
    {
        var text = arguments.GetText("text");
        var encoded = arguments.GetText("base64");
        if ((text.Length > 0) == (encoded.Length > 0)) throw Reject("either text or base64", "given");
        if (text.Length > 0) return Encoding.UTF8.GetBytes(text);
        return Base64.IsValid(encoded, out var size) && size > 0
            ? Convert.FromBase64String(encoded)
            : throw Reject("base64", "padded base64, without a prefix such as data:");
    }

    private static CleanedFile CleanContent(ToolArguments arguments)
    {
        var given = new MemoryStream(ReadContent(arguments));
        if (arguments.GetFlag(KeepMetadata)) return new CleanedFile(given, MetadataState.Kept);
        try
        {
            return MetadataRemover.Clean(given);
        }
        catch (UncleanableFileException e)
        {
            throw ErrorReason.InvalidArgument.Because(e.Explain("the file", $"{KeepMetadata}, if the user agrees"));
        }
    }

    private async Task<object> CreatePost(SocialCall call, CancellationToken cancellation)
    {
        var author = call.Reader.Person;
        var action = new ChainAction(nonce => StoreDocument(call, nonce, cancellation))
        {
            Discard = body =>
                body.Post is { } post ? files.Release(author, Cid.Parse(post.Files.Document), cancellation) : Task.CompletedTask,
        };
        var sent = await sender.Send(call.Account, call.Key, action, cancellation);
        return sent.Code switch
        {
            ReceiptCode.Ok => new { Post = $"{sent.Id}" },
            ReceiptCode.PostUnknown => throw new NothingDoneException("the post to reply to or quote does not exist"),
            ReceiptCode.PostDeleted => throw new NothingDoneException("the post to reply to or quote is deleted"),
            ReceiptCode.AlreadyReposted => throw new NothingDoneException("the user has reposted that post already"),
            ReceiptCode.Blocked => throw new NothingDoneException("a person whom the post addresses blocks the user"),
            ReceiptCode.PersonUnknown => throw new NothingDoneException("a mentioned person is not registered"),
            _ => throw sent.ToFailure(),
        };
    }

    private async Task<TransactionBody> StoreDocument(SocialCall call, ulong nonce, CancellationToken cancellation)
    {
        var author = call.Reader.Person;
        var attachments = call.Arguments.GetObjects("attachments");
        List<Caption> captions = [];
        foreach (var file in attachments)
        {
            using var start = new MemoryStream(await files.ReadStart(author, ReadCid(file), cancellation));
            captions.Add(PixelSize.AddTo(new Caption(MediaType.Of(start.ToArray()), ReadText(file, "alt")), start));
        }

        var salt = new Hash256(RandomNumberGenerator.GetBytes(Hash256.Size));
        var document = CreateDocument(call.Arguments, captions) with { Author = author, Nonce = nonce, Salt = salt };
        var post = new Post
        {
            Mentions = { document.Mentions.Select(mention => $"{mention}") },
            ReplyTo = BytesOf(await FindTarget(social, call, "reply_to", cancellation)),
            Quote = BytesOf(await FindTarget(social, call, "quote", cancellation)),
        };
        if (document.IsEmpty && (await call.Account.ReadSystemState(cancellation)).RulesVersion >= RepostAction.RulesVersion)
        {
            return new TransactionBody { Repost = new() { Post = post.Quote } };
        }

        var cid = await files.Store(author, await EncodeWithCard(document, cancellation), cancellation);
        post.Files = new PostFiles(cid, attachments.ConvertAll(ReadCid)).ToMessage();
        return new TransactionBody { Post = post };
    }

    /// <summary>A post goes without a card that cannot be had, or does not fit.</summary>
    private async Task<byte[]> EncodeWithCard(Document document, CancellationToken cancellation)
    {
        try
        {
            var card = LinkCard.FindLink(document.Text) is { } link ? await cards.Get(link, $"{document.Author}", cancellation) : null;
            return (document with { Card = card }).ToBytes();
        }
        catch (Exception e) when (e is CallRefusedException or MalformedException)
        {
            return document.ToBytes();
        }
    }

    /// <summary>A post that this node does not have yet counts, or a retry here would repeat it.</summary>
    private async Task<bool> IsPublished(SocialCall call, Hash256 post, CancellationToken cancellation)
    {
        var found = await chain.State.Get(call.Reader.Origin, [SocialKey.Post(post)], cancellation);
        return found.Value[0] is not { } bytes || !PostRecord.FromBytes(bytes).IsDeleted;
    }

    private async Task<object> DeletePost(SocialCall call, CancellationToken cancellation)
    {
        var post = call.Arguments.GetPost("post");
        var body = new TransactionBody { DeletePost = new() { Post = ByteString.CopyFrom(post.Bytes) } };
        var sent = await sender.Send(call.Account, call.Key, new ChainAction(body), cancellation);
        return sent.Code switch
        {
            ReceiptCode.Ok or ReceiptCode.PostDeleted => new { Deleted = $"{post}" },
            ReceiptCode.PostUnknown => throw new NothingDoneException("the post does not exist"),
            ReceiptCode.NotTheAuthor => throw new NothingDoneException("the post is somebody else's"),
            _ => throw sent.ToFailure(),
        };
    }

    private async Task<object> CreateContent(SocialCall call, CancellationToken cancellation)
    {
        var cleaned = CleanContent(call.Arguments);
        var bytes = new byte[cleaned.Bytes.Length];
        await cleaned.Bytes.ReadExactlyAsync(bytes, cancellation);
        var cid = await files.Store(call.Reader.Person, bytes, cancellation);
        return new
        {
            Cid = $"{cid}",
            MediaType = MediaType.Of(bytes),
            Bytes = bytes.Length,
            Metadata = KebabCase.Of($"{cleaned.State}"),
        };
    }
}
