using System.Text.Json;
using Vivim.Agents.Decisions;
using Vivim.Agents.Persistence;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Moderation.Waves;

/// <summary>
/// Waves as the decision log has them. One proposal names the posts that are known by then, and the review of each
/// later one joins that decision. So an approval covers the whole wave, whatever its authors edit or delete meanwhile.
/// </summary>
internal static class WaveLog
{
    /// <summary>The argument that lists a wave's earlier posts.</summary>
    public const string WithArgument = "with";

    /// <summary>The argument by which an undo names the decision of a wave.</summary>
    public const string WaveArgument = "wave";

    /// <summary>As many ids as fit the arguments of a call.</summary>
    public const int MaxListed = 100;

    /// <summary>The public reason for a text and its copies.</summary>
    public const string Copies = "flagged by an automatic check, and confirmed by an operator";

    /// <summary>The public reason for a burst. The log tells the two kinds apart by it.</summary>
    public const string Burst = "part of a burst from a new account, confirmed by an operator";

    /// <param name="kind"><see cref="Copies"/> or <see cref="Burst"/>.</param>
    public static ToolCall CreateCall(
        PostSketch post, IEnumerable<PostSketch> earlier, string kind, string label) => Proposal.CreateCall(
        ModerationTools.LabelPost,
        new
        {
            post = $"{post.Id}",
            value = label,
            reason = kind,
            with = earlier.TakeLast(MaxListed).Select(one => $"{one.Id}"),
        });

    /// <summary>Returns the kind of wave that a decision proposes, or null. No model can propose one.</summary>
    public static string? FindKind(Decision decision)
    {
        if (decision is not { DecidedBy: LearningCore.Classifier or LearningCore.Patterns, Call.Tool: ModerationTools.LabelPost }
            || decision.State == DecisionState.Refused)
        {
            return null;
        }

        var arguments = JsonElement.Parse(decision.Call.Arguments);
        return arguments.TryGetProperty(WithArgument, out _) ? $"{arguments.GetProperty("reason")}" : null;
    }

    /// <summary>Returns the label in a decision to label a post, or to lift a label.</summary>
    public static string GetLabel(Decision decision) => $"{JsonElement.Parse(decision.Call.Arguments).GetProperty("value")}";

    /// <summary>Lists the waves that a revision has begun, oldest first.</summary>
    public static List<Decision> List(AgentTables tables, string agent, PostSketch post) =>
        tables.Decisions.ListOnTarget(agent, $"{post.Id}")
            .FindAll(
                decision => FindKind(decision) is not null && ModerationCase.Parse(decision.Task).Revision == post.Revision);

    /// <summary>
    /// Whether a post has its wave's label by a decision of its own too, which undoing the wave must leave alone.
    /// </summary>
    public static bool IsLabeledApart(AgentTables tables, Decision wave, Hash256 post) =>
        tables.Decisions.ListOnTarget(wave.Agent, $"{post}").Exists(other =>
            other is { State: DecisionState.Done, Undoes: 0, Call.Tool: ModerationTools.LabelPost }
            and not { DecidedBy: LearningCore.Patterns, Approval: null }
            && other.Id != wave.Id && GetLabel(other) == GetLabel(wave));

    /// <summary>Lists the posts of a wave beside the one that has begun it. Any other decision has none.</summary>
    public static List<Hash256> ListOthers(AgentTables tables, Decision wave)
    {
        if (FindKind(wave) is null) return [];
        var earlier =
            JsonElement.Parse(wave.Call.Arguments).GetProperty(WithArgument).EnumerateArray().Select(id => $"{id}");
        var later = tables.Decisions.ListOnTarget(wave.Agent, DecisionCore.NameTarget(wave.Id))
            .Select(joined => joined.Task.BoundArguments[ModerationTasks.PostArgument]);
        return [.. earlier.Union(later).Select(id => Hash256.FromHex(id))];
    }

    /// <summary>Finds the wave that a running call covers. That takes a person's approval.</summary>
    /// <param name="key">The call's idempotency key.</param>
    public static Decision? FindApproved(AgentTables tables, string agent, JsonElement arguments, string key)
    {
        var own = tables.Decisions.ListInState(DecisionState.Started).Find(started => started.Digest == key);
        if (own?.Approval is null) return null;
        var isUndo = arguments.TryGetProperty(WaveArgument, out var id) && own.Undoes != 0;
        var wave = isUndo ? tables.Decisions.Find(id.GetInt64()) : own;
        return wave?.Agent == agent && FindKind(wave) is not null ? wave : null;
    }
}
