using System.Text.Json;
using Vivim.Actors.Workers;
using Vivim.Agents.Accounts;
using Vivim.Agents.Behaviors;
using Vivim.Ai.Tools;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Moderation;

/// <summary>The tools with which one agent labels posts.</summary>
internal sealed class ModerationTools(AgentLabeler labeler, IPostIndex posts, ModerationCore rules)
{
    public const string LabelPost = "label_post";
    public const string UnlabelPost = "unlabel_post";
    public const string ReadLabel = "read_label";

    /// <summary>The tools that an operator can grant to other agents.</summary>
    public static readonly IReadOnlyList<string> Names = [LabelPost, UnlabelPost, ReadLabel];

    /// <summary>The labels that the tools accept.</summary>
    public static readonly IReadOnlyList<string> Values =
        [ModerationCore.Spam, ModerationCore.Prohibited, "abuse", "illegal", "misleading", "sensitive"];

    private const string AnyRevision = "any";

    private static readonly JsonElement ReadSchema = CreateSchema([]);

    private static readonly JsonElement LabelSchema = CreateSchema(new()
    {
        ["reason"] = new { type = "string", minLength = 1, maxLength = 200, description = "Public. Never quote the post." },
    });

    private static readonly JsonElement UnlabelSchema = CreateSchema(new()
    {
        ["revision"] =
            new { type = "string", pattern = "^(any|[0-9]{1,2})$", description = "The revision that was judged." },
    });

    public static ToolCall CreateLabelCall(string post, string value, string reason) =>
        Proposal.CreateCall(LabelPost, new { post, value, reason });

    public static ToolCall CreateUnlabelCall(string post, string value, string revision) =>
        Proposal.CreateCall(UnlabelPost, new { post, value, revision });

    public IEnumerable<Tool> Create()
    {
        yield return new Tool(LabelPost, "Labels a post on the chain, which hides it or warns of it.", LabelSchema, Label)
        {
            Effect = ToolEffect.Reversible,
            IsIdempotent = true,
            Timeout = labeler.WriteTimeout,
            TargetArgument = "post",
            CommentArgument = "reason",
            Opposite = UnlabelPost,
            Undo = (arguments, _) => CreateUnlabelCall($"{GetPost(arguments)}", GetValue(arguments), AnyRevision),
        };
        yield return new Tool(UnlabelPost, "Lifts this agent's label from a post.", UnlabelSchema, Unlabel)
        {
            Effect = ToolEffect.Reversible,
            IsIdempotent = true,
            Timeout = labeler.WriteTimeout,
            TargetArgument = "post",
            Undo = (arguments, _) =>
                CreateLabelCall($"{GetPost(arguments)}", GetValue(arguments), "restored by an operator"),
        };
        yield return new Tool(
            ReadLabel, "Returns the reason of this agent's label, and the author's appeal.", ReadSchema, Read)
        {
            Effect = ToolEffect.None,
            IsIdempotent = true,
        };
    }

    private static JsonElement CreateSchema(Dictionary<string, object> properties)
    {
        properties["post"] = new { type = "string", pattern = "^[0-9a-f]{64}$", maxLength = 64 };
        properties["value"] = new { type = "string", @enum = Values };
        return JsonSerializer.SerializeToElement(
            new { type = "object", properties, required = properties.Keys, additionalProperties = false });
    }

    private static Hash256 GetPost(JsonElement arguments) => Hash256.FromHex($"{arguments.GetProperty("post")}");

    private static string GetValue(JsonElement arguments) => $"{arguments.GetProperty("value")}";

    /// <summary>Labels even an edited post. Otherwise its author could void each approval by a trivial edit.</summary>
    private async Task<string> Label(JsonElement arguments, string key, CancellationToken cancellation)
    {
        var value = GetValue(arguments);

        // A failure would count against the tool, and any author could cause one by deleting a post.
        if (await posts.Find(GetPost(arguments), cancellation) is not { } post)
            return """{"labeled":false,"note":"the post is deleted or unknown"}""";
        var policyVersion = rules.FindViolation(post, value) is null ? 0 : PostRules.PolicyVersion;
        await labeler.Label([post.Id], value, $"{arguments.GetProperty("reason")}", policyVersion, cancellation);
        return """{"labeled":true}""";
    }

    private async Task<string> Unlabel(JsonElement arguments, string key, CancellationToken cancellation)
    {
        var id = GetPost(arguments);
        var revision = $"{arguments.GetProperty("revision")}";
        if (revision != AnyRevision && await posts.Find(id, cancellation) is { } post && $"{post.Record.Edits}" != revision)
            throw new NothingDoneException($"the post was edited after revision {revision} was judged");
        await labeler.Unlabel([id], GetValue(arguments), cancellation);
        return """{"labeled":false}""";
    }

    private async Task<string> Read(JsonElement arguments, string key, CancellationToken cancellation)
    {
        var label = await labeler.Find(GetPost(arguments), GetValue(arguments), cancellation);
        return JsonSerializer.Serialize(
            new { labeled = label is not null, reason = label?.Reason, appeal = label?.Appeal });
    }
}
