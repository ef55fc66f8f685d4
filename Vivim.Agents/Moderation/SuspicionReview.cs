using System.Collections.Concurrent;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Decisions;
using Vivim.Agents.Moderation.Classifiers;
using Vivim.Agents.Moderation.Waves;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reputation;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Tables;

namespace Vivim.Agents.Moderation;

/// <summary>
/// Reviews a post that no rule hides, by the posts around it, by its text and by its author's standing.
/// It hides nothing that a person has not decided. Thread-safe.
/// </summary>
/// <param name="screen">Null if the classifiers are off.</param>
internal sealed class SuspicionReview(
    AgentStore store, IPostIndex posts, ReputationQueries reputation, TextScreen? screen, ModerationSettings settings)
{
    /// <summary>The confidence of a warning, and of what follows from a person's approval.</summary>
    private const double Confident = 0.95;

    private readonly ConcurrentDictionary<string, RecentPosts> recentByAgent = new();

    /// <param name="byRule">What a rule suspects, if anything.</param>
    /// <returns>At least one proposal.</returns>
    public async Task<List<Proposal>> Decide(string agent, IndexedPost post, Violation? byRule, CancellationToken cancellation)
    {
        var sketch = PostSketch.Of(post);
        var window = recentByAgent.GetOrAdd(agent, _ => new RecentPosts(posts));
        var recent = await window.Add(sketch, cancellation);
        var standing = await reputation.FindStanding(post.Record.Author, cancellation);
        var related = standing.IsTrusted ? [] : recent.FindAll(one => one.Author == sketch.Author || sketch.IsCopyOf(one));
        var waves = await store.Read(tables => FindWaves(tables, agent, window, sketch, related), cancellation);
        var copies = waves.GetValueOrDefault(WaveLog.Copies);
        var burst = waves.GetValueOrDefault(WaveLog.Burst);
        if (copies is not null && Follow(copies, sketch) is { } asCopy) return asCopy;

        var leeway = SuspicionCore.GetLeeway(standing.IsTrusted, standing.UpheldLabels);
        var screening = screen is null ? null : await screen.Screen(agent, post.JoinTexts(), leeway, cancellation);
        var suspicion = screening?.Suspicion;
        if (copies is not null && suspicion?.Label is null or ModerationCore.Spam)
        {
            return [Proposal.NoAction($"a person has left such posts in decision {copies.Id}")];
        }

        if (burst is not null && !sketch.IsContinuation && Follow(burst, sketch) is { } following)
        {
            // Spam at people is what such a burst is suspected of. Anything else must outlast its denial.
            var isCovered = suspicion is null || !burst.IsOpen()
                || (suspicion.Label == ModerationCore.Spam && sketch.Addressed.Count > 0);
            return isCovered ? following : [.. following, await Suspect(sketch, related, suspicion!, cancellation)];
        }

        var untrusted = await KeepUntrustedCopies(sketch, related, cancellation);
        if (copies is null && settings.Waves.FindCopies(sketch, untrusted) is { } copied)
        {
            return [Propose(sketch, copied, WaveLog.Copies)];
        }

        List<Proposal> proposals = [];
        if (suspicion is not null) proposals.Add(await Suspect(sketch, related, suspicion, cancellation));
        else if (byRule is not null) proposals.Add(Propose(sketch, byRule));
        if (standing.IsNew && burst is null && settings.Waves.FindBurst(sketch, related) is { } found)
        {
            proposals.Add(Propose(sketch, found, WaveLog.Burst));
        }

        var remark = screening is { IsUnderstood: false } ? "; the classifiers abstain, since they cannot read its language" : "";
        return proposals.Count > 0 ? proposals : [Proposal.NoAction($"the post breaks no rule{remark}")];
    }

    /// <summary>Finds the last wave of each kind that a post belongs to, unless it has ended without a verdict.</summary>
    private static Dictionary<string, Decision> FindWaves(
        AgentTables tables, string agent, RecentPosts window, PostSketch post, List<PostSketch> related)
    {
        Dictionary<string, Decision> waves = [];
        foreach (var first in related.Where(window.MayBeginWave))
        {
            var begun = WaveLog.List(tables, agent, first.Id);
            if (begun.Count == 0) window.MarkPlain(first);
            foreach (var wave in begun.Where(wave => wave.State is not (DecisionState.Expired or DecisionState.Failed)))
            {
                var kind = WaveLog.FindKind(wave)!;
                if (kind == WaveLog.Burst ? first.Author == post.Author : post.IsCopyOf(first)) waves[kind] = wave;
            }
        }

        return waves;
    }

    /// <summary>Treats a post like the rest of its wave. Null if a person has found that harmless.</summary>
    private static List<Proposal>? Follow(Decision wave, PostSketch post)
    {
        var joining = Proposal.NoAction($"the post belongs to the wave of decision {wave.Id}") with { Joins = wave.Id };
        if (wave.IsOpen()) return [joining];
        if (wave.State != DecisionState.Done) return null;
        var call = ModerationTools.CreateLabelCall($"{post.Id}", ModerationCore.Spam, WaveLog.FindKind(wave)!);
        var reason = $"a person has approved the post's wave in decision {wave.Id}";
        return [joining, new Proposal(call, reason, Confident) { DecidedBy = LearningCore.Patterns }];
    }

    private static Proposal Propose(PostSketch post, Wave wave, string kind) =>
        new(WaveLog.CreateCall(post, wave.Earlier, kind), $"{wave.Reason}; this covers the later ones too", ModerationCore.Suspected)
        {
            DecidedBy = LearningCore.Patterns,
            IsSuspicion = true,
        };

    private static Proposal Propose(PostSketch post, Violation violation) => new(
        ModerationTools.CreateLabelCall($"{post.Id}", violation.Label, violation.Reason),
        $"the post {violation.Reason}",
        violation.Confidence)
    {
        DecidedBy = LearningCore.Patterns,
        IsSuspicion = true,
    };

    private async Task<Proposal> Suspect(
        PostSketch post, List<PostSketch> related, Suspicion suspicion, CancellationToken cancellation)
    {
        var reason = suspicion.Precedent == 0
            ? $"the text reads like {suspicion.Label}, with a score of {suspicion.Score:0.0} above the threshold"
            : $"the text resembles the {suspicion.Label} of decision {suspicion.Precedent}";
        if (settings.Suspected == SuspicionPolicy.Warn)
        {
            var warning = ModerationTools.CreateLabelCall(
                $"{post.Id}", ModerationCore.Sensitive, $"an automatic check suspects {suspicion.Label}");
            return new Proposal(warning, reason, Confident) { DecidedBy = LearningCore.Classifier };
        }

        // Spam comes in copies. In abuse, one other word can make a text harmless.
        var call = suspicion.Label == ModerationCore.Spam && post.Features.Length > 0
            ? WaveLog.CreateCall(post, await KeepUntrustedCopies(post, related, cancellation), WaveLog.Copies)
            : ModerationTools.CreateLabelCall($"{post.Id}", suspicion.Label, $"suspected {suspicion.Label}, confirmed by an operator");
        return new Proposal(call, reason, ModerationCore.Suspected) { DecidedBy = LearningCore.Classifier, IsSuspicion = true };
    }

    /// <summary>A spammer who copies a trusted person's post must not drag the original into a wave.</summary>
    private async Task<List<PostSketch>> KeepUntrustedCopies(PostSketch post, List<PostSketch> related, CancellationToken cancellation)
    {
        List<PostSketch> kept = [];
        foreach (var byAuthor in related.Where(post.IsCopyOf).TakeLast(WaveLog.MaxListed).GroupBy(copy => copy.Author))
        {
            if (!(await reputation.FindStanding(byAuthor.Key, cancellation)).IsTrusted) kept.AddRange(byAuthor);
        }

        return [.. kept.OrderBy(copy => copy.Created)];
    }
}
