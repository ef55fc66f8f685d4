using System.Collections.Concurrent;
using Vivim.Agents.Ai.Embeddings;
using Vivim.Agents.Decisions;
using Vivim.Agents.Moderation.Waves;
using Vivim.Agents.Persistence;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Moderation.Classifiers;

/// <summary>What the classifiers make of a text.</summary>
/// <param name="IsUnderstood">False if they abstain, because their model lacks the language.</param>
internal sealed record Screening(bool IsUnderstood, Suspicion? Suspicion);

/// <summary>
/// Runs the classifiers for the moderation agents. What they have learned is read from the rated decisions and their
/// posts, so it moves with an agent, is in the backup, and needs no copy of any text. Thread-safe.
/// </summary>
/// <param name="own">Null for the built-in classifiers.</param>
internal sealed class TextScreen(Embedder embedder, ClassifierSet? own, AgentStore store, IPostIndex posts)
{
    private const int MaxExamples = 500;

    private readonly ConcurrentDictionary<string, Learned> learned = new();

    private IReadOnlyList<Classifier> Classifiers => (own ?? ClassifierSet.BuiltIn).Classifiers;

    /// <param name="leeway">See <see cref="SuspicionCore.GetLeeway"/>.</param>
    /// <exception cref="CallRefusedException">MODEL_FAILED, or the feeds are behind.</exception>
    public async Task<Screening> Screen(string agent, string text, double leeway, CancellationToken cancellation)
    {
        if (await Embed(text, cancellation) is not { } embedded) return new Screening(IsUnderstood: false, null);
        var examples = await LoadExamples(agent, cancellation);
        return new Screening(IsUnderstood: true, SuspicionCore.Find(Classifiers, embedded, examples, leeway));
    }

    private static bool JudgesText(Decision decision)
    {
        if (decision is { FailedReviews: > 0 } or { State: DecisionState.Refused } or { DecidedBy: LearningCore.Patterns })
        {
            return false;
        }

        return decision.Call is null
            ? decision.Task.Capability == ModerationTasks.ReviewPost && decision.Target.Length == 0
            : decision.Call.Tool is ModerationTools.LabelPost or ModerationTools.UnlabelPost;
    }

    private async Task<EmbeddedText?> Embed(string text, CancellationToken cancellation)
    {
        try
        {
            return await embedder.Understands(text, cancellation)
                ? await embedder.Embed(text, cuts: true, cancellation)
                : null;
        }
        catch (CallRefusedException e) when (e.Reason == ErrorReason.ModelFailed)
        {
            throw e.Reason.Because($"{e.Message}. To moderate without it, set moderation.suspected = off");
        }
    }

    private async Task<IReadOnlyList<Example>> LoadExamples(string agent, CancellationToken cancellation)
    {
        var known = learned.GetValueOrDefault(agent);
        var version = await store.Read(tables => tables.Decisions.FindLastRating(), cancellation);
        if (known?.Version == version) return known.Examples;

        var rated = await store.Read(
            tables => tables.Decisions.List(new() { Agent = agent, Rated = true }, MaxExamples), cancellation);
        Dictionary<(long Id, long RatedMs), Example?> byRating = [];
        foreach (var decision in rated)
        {
            var rating = (decision.Id, decision.Feedback.AtMs);
            byRating[rating] = known is not null && known.ByRating.TryGetValue(rating, out var example)
                ? example
                : await ReadExample(decision, cancellation);
        }

        return (learned[agent] = new Learned(version, byRating)).Examples;
    }

    /// <returns>Null if the decision was not about a text's spam or abuse, or that text is gone.</returns>
    private async Task<Example?> ReadExample(Decision decision, CancellationToken cancellation)
    {
        if (!JudgesText(decision) || !decision.Task.BoundArguments.TryGetValue(ModerationTasks.PostArgument, out var id))
        {
            return null;
        }

        var post = await posts.Find(Hash256.FromHex(id), cancellation);
        if (post is null || post.Record.Edits != ModerationCase.Parse(decision.Task).Revision) return null;
        if (await Embed(post.JoinTexts(), cancellation) is not { } text) return null;

        var isGood = decision.Feedback.Good;
        if (decision.Call is null)
        {
            return new Example(decision.Id, text.ComputeVector(), isGood ? null : GuessLabel(decision, text), !isGood);
        }

        var label = WaveLog.GetLabel(decision);
        if (decision.DecidedBy == LearningCore.Classifier && label == ModerationCore.Sensitive)
        {
            label = GuessLabel(decision, text);
        }

        return new Example(
            decision.Id, text.ComputeVector(), label, isGood == (decision.Call.Tool == ModerationTools.LabelPost));
    }

    /// <summary>Neither a miss nor a warning has a label of a classifier, but the operator's note may name one.</summary>
    private string GuessLabel(Decision decision, EmbeddedText text) => Classifiers
        .OrderByDescending(one => decision.Feedback.Note.Contains(one.Label, StringComparison.OrdinalIgnoreCase))
        .ThenByDescending(one => one.Score(text))
        .First().Label;

    /// <param name="Version">The last entry of the log that has changed a rated decision.</param>
    private sealed record Learned(long Version, Dictionary<(long Id, long RatedMs), Example?> ByRating)
    {
        public IReadOnlyList<Example> Examples { get; } =
            [.. ByRating.OrderByDescending(one => one.Key.RatedMs).Select(one => one.Value).OfType<Example>()];
    }
}
