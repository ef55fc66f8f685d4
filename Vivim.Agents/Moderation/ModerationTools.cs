using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Agents.Accounts;
using Vivim.Agents.Moderation.Waves;
using Vivim.Agents.Persistence;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Moderation;

/// <summary>The tools with which one agent labels posts.</summary>
internal sealed class ModerationTools(
    string agent, AgentLabeler labeler, IPostIndex posts, AgentStore store, ModerationCore rules)
{
    public const string LabelPost = "label_post";
    public const string UnlabelPost = "unlabel_post";
    public const string ReadLabel = "read_label";

    /// <summary>The tools that an operator can grant to other agents.</summary>
    public static readonly IReadOnlyList<string> Names =
        [LabelPost, UnlabelPost, ReadLabel, PersonTools.LabelPerson, PersonTools.UnlabelPerson];

    /// <summary>The labels that the tools accept.</summary>
    public static readonly IReadOnlyList<string> Values =
        [ModerationCore.Spam, ModerationCore.Prohibited, ModerationCore.Abuse, "illegal", "misleading", ModerationCore.Sensitive];

    private const string AnyRevision = "any";

    /// <summary>The labels of one round of transactions.</summary>
    private const int BatchSize = 50;

    private static readonly object PostSchema = new { type = "string", pattern = "^[0-9a-f]{64}$", maxLength = 64 };
    private static readonly object WaveSchema =
        new { type = "integer", minimum = 1, maximum = 1L << 53, description = "Leave it out." };

    private static readonly JsonElement ReadSchema = CreateSchema([]);

    private static readonly JsonElement LabelSchema = CreateSchema(new()
    {
        ["reason"] = new { type = "string", minLength = 1, maxLength = 200, description = "Public. Never quote the post." },
        [WaveLog.WithArgument] = new { type = "array", items = PostSchema, description = "Leave it out." },
        [WaveLog.WaveArgument] = WaveSchema,
    });

    private static readonly JsonElement UnlabelSchema = CreateSchema(new()
    {
        ["revision"] =
            new { type = "string", pattern = "^(any|[0-9]{1,2})$", description = "The revision that was judged." },
        [WaveLog.WaveArgument] = WaveSchema,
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
            Undo = (arguments, result) =>
                AddWave(CreateUnlabelCall($"{GetPost(arguments)}", GetValue(arguments), AnyRevision), result),
        };
        yield return new Tool(UnlabelPost, "Lifts this agent's label from a post.", UnlabelSchema, Unlabel)
        {
            Effect = ToolEffect.Reversible,
            IsIdempotent = true,
            Timeout = labeler.WriteTimeout,
            TargetArgument = "post",
            Undo = (arguments, result) =>
                AddWave(CreateLabelCall($"{GetPost(arguments)}", GetValue(arguments), "restored by an operator"), result),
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
        properties["post"] = PostSchema;
        properties["value"] = new { type = "string", @enum = Values };
        var required = properties.Keys.Except([WaveLog.WithArgument, WaveLog.WaveArgument]);
        return JsonSerializer.SerializeToElement(
            new { type = "object", properties, required, additionalProperties = false });
    }

    /// <summary>Makes an undo cover the wave that a result names, if any.</summary>
    private static ToolCall AddWave(ToolCall undo, JsonElement result)
    {
        if (!result.TryGetProperty(WaveLog.WaveArgument, out var wave)) return undo;
        var arguments = JsonNode.Parse(undo.Arguments)!;
        arguments[WaveLog.WaveArgument] = wave.GetInt64();
        return new ToolCall(undo) { Arguments = arguments.ToJsonString() };
    }

    private static Hash256 GetPost(JsonElement arguments) => Hash256.FromHex($"{arguments.GetProperty("post")}");

    private static string GetValue(JsonElement arguments) => $"{arguments.GetProperty("value")}";

    /// <summary>Labels even an edited post. Otherwise its author could void each approval by a trivial edit.</summary>
    private async Task<string> Label(JsonElement arguments, string key, CancellationToken cancellation)
    {
        var value = GetValue(arguments);
        var reason = $"{arguments.GetProperty("reason")}";
        if (await FindWave(arguments, key, cancellation) is { } wave)
        {
            foreach (var batch in wave.Posts.Chunk(BatchSize))
            {
                await labeler.Label(batch, value, reason, policyVersion: 0, cancellation);
            }

            return JsonSerializer.Serialize(new { labeled = true, posts = wave.Posts.Count, wave = wave.Decision.Id });
        }

        // A failure would count against the tool, and any author could cause one by deleting a post.
        if (await posts.Find(GetPost(arguments), cancellation) is not { } post)
            return """{"labeled":false,"note":"the post is deleted or unknown"}""";
        var policyVersion = rules.FindViolation(post, value) is null ? 0 : PostRules.PolicyVersion;
        await labeler.Label([post.Id], value, reason, policyVersion, cancellation);
        return """{"labeled":true}""";
    }

    private async Task<string> Unlabel(JsonElement arguments, string key, CancellationToken cancellation)
    {
        if (await FindWave(arguments, key, cancellation) is { } wave)
        {
            var lifted = await store.Read(
                tables => wave.Posts.FindAll(post => !WaveLog.IsLabeledApart(tables, wave.Decision, post)), cancellation);
            foreach (var batch in lifted.Chunk(BatchSize)) await labeler.Unlabel(batch, GetValue(arguments), cancellation);
            return JsonSerializer.Serialize(new { labeled = false, posts = lifted.Count, wave = wave.Decision.Id });
        }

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

    /// <summary>Finds the posts of the approved wave that a call is about, as far as they still exist.</summary>
    private async Task<CoveredPosts?> FindWave(JsonElement arguments, string key, CancellationToken cancellation)
    {
        if (!arguments.TryGetProperty(WaveLog.WithArgument, out _) && !arguments.TryGetProperty(WaveLog.WaveArgument, out _))
        {
            return null;
        }

        if (await store.Read(tables => WaveLog.FindApproved(tables, agent, arguments, key), cancellation) is not { } wave)
        {
            return null;
        }

        if (wave.Id <= await store.Read(tables => tables.Segments.FindDeletedEnd(), cancellation))
        {
            throw new NothingDoneException(
                "the wave is older than decision-log.keep, so not all of its posts are known: change their labels one by one");
        }

        var others = await store.Read(tables => WaveLog.ListOthers(tables, wave), cancellation);
        List<Hash256> present = [];
        foreach (var id in others.Prepend(GetPost(arguments)))
        {
            if (await posts.Find(id, cancellation) is not null) present.Add(id);
        }

        return new CoveredPosts(wave, present);
    }

    private sealed record CoveredPosts(Decision Decision, List<Hash256> Posts);
}
