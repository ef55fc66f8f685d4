using System.Text;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Content;
using Vivim.Protocol.V1;
using static Vivim.Agents.SocialTools.ToolArguments;

namespace Vivim.Agents.SocialTools;

/// <summary>The acts that an assistant has in common with agents and MCP clients.</summary>
internal static class SharedActs
{
    private const string OnlyPublic =
        "you can only post in public. For a circle, use send_message with as_post. Otherwise leave the post to the user";

    private static readonly ActParameter Person = new("did", Text()) { IsRequired = true };

    private static readonly ActParameter PostText = new("text", Text("@DID mentions a person"))
    {
        OnDevice = new("content", new { type = "string", minLength = 1, maxLength = 10_000 }) { IsRequired = true },
    };

    private static readonly ActParameter Visibility = new(
        "visibility", DescribeChoice("A post for friends or a circle is encrypted", "public", "friends", "circle"))
    {
        IsRequired = true,
        OnlyFor = ActSigner.Device,
        Implied = "public",
        Refusal = OnlyPublic,
    };

    private static readonly ActParameter Circle = new(
        "circle", Text(CircleFields.MaxNameLength, "The circle's name, if that is the visibility"))
    {
        OnlyFor = ActSigner.Device,
        Refusal = OnlyPublic,
    };

    private static readonly ActParameter Attachments = new(
        "attachments", ListOf(CreateSchema(new { cid = Text(), alt = Text() }, "cid"), PostFiles.MaxAttachments))
    {
        OnDevice = new(
            "attachments",
            ListOf(
                new { type = "string", pattern = "^b[a-z2-7]{58}$", description = "A picture's CID from another tool" },
                PostFiles.MaxAttachments)),
    };

    /// <summary>The schema of a circle's members.</summary>
    public static object Members { get; } = ListOf(Text("A DID"), CircleFields.MaxPersons);

    public static SharedAct CreatePost { get; } = new(
        SocialToolNames.CreatePost,
        "Publishes a post as the user. It is public, unless the tool offers a visibility.",
        ToolEffect.Compensable,
        [
            PostText,
            Visibility,
            Circle,
            new("reply_to", Text("A post's id")) { OnlyFor = ActSigner.Node, Refusal = "use reply_to_post" },
            new("quote", Text("A post's id. Without a text, it is reposted"))
            {
                OnlyFor = ActSigner.Node,
                Refusal = "you cannot quote a post",
            },
            new("warning", Text("A content warning, behind which readers open the post"))
            {
                OnlyFor = ActSigner.Node,
                Refusal = "leave that to the user",
            },
            new("language", Text()) { OnlyFor = ActSigner.Node, Refusal = "leave it out" },
            Attachments,
        ])
    {
        Validate = ValidateAudience,
    };

    /// <summary>
    /// A device's form of <see cref="CreatePost"/> with <c>reply_to</c>. It has a name of its own, since a device of
    /// 0.2.0 would ignore that argument and publish the reply as a new post.
    /// </summary>
    public static SharedAct ReplyToPost { get; } = new(
        "reply_to_post",
        "Replies to a public post as the user. The reply is public.",
        ToolEffect.Compensable,
        [
            new("reply_to", Text())
            {
                OnDevice = new("post", new { type = "string", pattern = "^[0-9a-f]{64}$" }) { IsRequired = true },
            },
            PostText,
            Visibility with { OnlyFor = ActSigner.Node, Refusal = "a reply to a public post is public" },
        ])
    {
        Validate = ValidatePublicContent,
    };

    public static SharedAct Follow { get; } = new(
        SocialToolNames.Follow,
        "Follows a person, or stops following.",
        ToolEffect.Reversible,
        [Person, new("unfollow", new { type = "boolean" })])
    {
        Validate = arguments => arguments.GetPerson(Person.Name),
    };

    public static SharedAct SendFriendRequest { get; } = new(
        SocialToolNames.SendFriendRequest,
        "Asks a person to be the user's friend, or accepts that person's request.",
        ToolEffect.Compensable,
        [
            Person,
            new("message", Text(2_000, "Reaches the person as an encrypted message"))
            {
                OnlyFor = ActSigner.Device,
                Refusal = "send it with send_message, which needs a permission of its own",
            },
        ])
    {
        Validate = arguments => arguments.GetPerson(Person.Name),
    };

    public static SharedAct CreateCircle { get; } = new(
        SocialToolNames.CreateCircle,
        "Creates a circle, which is a group with encrypted messages, and invites its members.",
        ToolEffect.Compensable,
        [
            new("name", new { type = "string", minLength = 1, maxLength = CircleFields.MaxNameLength })
            {
                IsRequired = true,
            },
            new("description", Text(CircleFields.MaxDescriptionLength)),
            new("visibility", DescribeChoice(
                "public: anybody joins. invite: members invite. private: only admins invite", "public", "private", "invite"))
            {
                IsRequired = true,
            },
            new("members", Members),
        ])
    {
        Validate = arguments => arguments.GetPersons("members"),
    };

    public static IReadOnlyList<SharedAct> All { get; } = [SendFriendRequest, CreatePost, ReplyToPost, Follow, CreateCircle];

    private static object DescribeChoice(string description, params string[] values) =>
        new { type = "string", @enum = values, description };

    private static object ListOf(object items, int maxItems) => new { type = "array", maxItems, items };

    private static void ValidateAudience(ToolArguments post)
    {
        var visibility = post.GetText(Visibility.Name);
        if (visibility != "circle" && post.GetText(Circle.Name).Length > 0)
        {
            throw Reject(Visibility.Name, "circle if a circle is named");
        }

        if (visibility == "public") ValidatePublicContent(post);
    }

    private static void ValidatePublicContent(ToolArguments post)
    {
        if (Encoding.UTF8.GetByteCount(post.GetText("content")) > Document.MaxTextBytes)
        {
            throw Reject("the text of a public post", $"at most {Document.MaxTextBytes} bytes long");
        }
    }
}
