using System.Collections.Concurrent;
using Vivim.Agents.Decisions;
using Vivim.Agents.Moderation.Classifiers;
using Vivim.Agents.Moderation.Waves;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reputation;
using Vivim.Extensions;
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
    public async Task<List<Proposal>> Decide(
        string agent, IndexedPost indexed, Violation? byRule, CancellationToken cancellation)
    {
        var post = PostSketch.Of(indexed);
        var window = recentByAgent.GetOrAdd(agent, _ => new RecentPosts(posts));
        var recent = await window.Add(post, cancellation);
        var standing = await reputation.FindStanding(post.Author, cancellation);
        var related = IsExempt(standing)
            ? []
            : recent.FindAll(one => one.Author == post.Author || post.Text.Matches(one.Text, ModerationCore.Spam));
        var waves = await store.Read(tables => FindWaves(tables, agent, window, post, related), cancellation);
        var copies = waves.FindLast(wave => wave.Kind == WaveLog.Copies);
        var burst = waves.FindLast(wave => wave.Kind == WaveLog.Burst);
        if (copies is not null && Follow(copies, post) is { } asCopy) return asCopy;

        var leeway = SuspicionCore.GetLeeway(IsExempt(standing), standing.UpheldLabels);
        var screening = screen is null ? null : await screen.Screen(agent, indexed.JoinTexts(), leeway, cancellation);
        var suspicion = screening?.Suspicion;
        if (copies is not null && (suspicion is null || suspicion.Label == WaveLog.GetLabel(copies.Decision)))
        {
            return [Proposal.NoAction($"a person has left such posts in decision {copies.Decision.Id}")];
        }

        // From here on a post counts once, as it reads now.
        var earlier = related.GroupBy(one => one.Id).Select(revisions => revisions.Last()).ToList();
        var untrusted = await KeepUntrustedCopies(post, earlier, cancellation);
        if (burst is not null && !post.IsContinuation && Follow(burst, post) is { } inBurst)
        {
            // Spam at people is what a burst is suspected of. Any other suspicion must outlast its denial.
            var isCovered =
                !burst.Decision.IsOpen() || (suspicion?.Label == ModerationCore.Spam && post.Addressed.Count > 0);
            return suspicion is null || isCovered ? inBurst : [.. inBurst, Suspect(post, untrusted, suspicion)];
        }

        if (copies is null && settings.Waves.FindCopies(post, untrusted) is { } copied)
        {
            return [Propose(post, copied, WaveLog.Copies, ModerationCore.Spam)];
        }

        List<Proposal> proposals = [];
        if (suspicion is not null) proposals.Add(Suspect(post, untrusted, suspicion));

        // A classifier's warning brings the post before nobody, so it does not replace a rule's proposal.
        if (byRule is not null && !proposals.Exists(proposal => proposal.IsSuspicion))
        {
            proposals.Add(Propose(post, byRule));
        }

        if (standing.IsNew && burst is null && settings.Waves.FindBurst(post, earlier) is { } found)
        {
            proposals.Add(Propose(post, found, WaveLog.Burst, ModerationCore.Spam));
        }

        var remark = screening is { IsUnderstood: false }
            ? "; the classifiers abstain, since they cannot read its language"
            : "";
        return proposals.Count > 0 ? proposals : [Proposal.NoAction($"the post breaks no rule{remark}")];
    }

    /// <summary>The founder is only a guess, and may be the first spammer of a young chain.</summary>
    private static bool IsExempt(Standing standing) => standing.IsTrusted && standing.Basis != TrustBasis.Founder;

    /// <summary>
    /// Finds the waves that a post belongs to, oldest first, but for those that have ended without a verdict.
    /// </summary>
    private static List<KnownWave> FindWaves(
        AgentTables tables, string agent, RecentPosts window, PostSketch post, List<PostSketch> related)
    {
        List<KnownWave> waves = [];
        foreach (var first in related.Where(window.MayBeginWave))
        {
            var begun = WaveLog.List(tables, agent, first);
            if (begun.Count == 0) window.MarkPlain(first);
            foreach (var wave in begun.Where(wave => wave.State is not (DecisionState.Expired or DecisionState.Failed)))
            {
                var kind = WaveLog.FindKind(wave)!;
                var belongs = kind == WaveLog.Burst
                    ? first.Author == post.Author
                    : post.Text.Matches(first.Text, WaveLog.GetLabel(wave));
                if (belongs) waves.Add(new KnownWave(wave, kind, first));
            }
        }

        return waves;
    }

    /// <summary>Treats a post like the rest of its wave. Null if a person has found that harmless.</summary>
    private static List<Proposal>? Follow(KnownWave wave, PostSketch post)
    {
        var id = wave.Decision.Id;
        var joining = Proposal.NoAction($"the post belongs to the wave of decision {id}") with { Joins = id };
        if (wave.Decision.IsOpen()) return [joining];
        if (wave.Decision.State != DecisionState.Done) return null;

        // An approval reaches somebody else's later post only if that is the very same spam.
        var label = WaveLog.GetLabel(wave.Decision);
        if (post.Author != wave.First.Author && !(label == ModerationCore.Spam && post.Text.IsSameAs(wave.First.Text)))
        {
            return [Propose(post, new Wave($"the post resembles the {label} of decision {id}", []), WaveLog.Copies, label)];
        }

        var call = ModerationTools.CreateLabelCall($"{post.Id}", label, wave.Kind);
        var reason = $"a person has approved the post's wave in decision {id}";
        return [joining, new Proposal(call, reason, Confident) { DecidedBy = LearningCore.Patterns }];
    }

    private static Proposal Propose(PostSketch post, Wave wave, string kind, string label)
    {
        var reach = kind == WaveLog.Burst ? "the account's posts" : "its copies";
        var reason = $"{wave.Reason}; an approval also covers {reach} within the next hour";
        return new Proposal(WaveLog.CreateCall(post, wave.Earlier, kind, label), reason, ModerationCore.Suspected)
        {
            DecidedBy = LearningCore.Patterns,
            IsSuspicion = true,
        };
    }

    private static Proposal Propose(PostSketch post, Violation violation)
    {
        var reason = $"the post {violation.Reason}";
        if (violation.CoversCopies) return Propose(post, new Wave(reason, []), WaveLog.Copies, violation.Label);
        var call = ModerationTools.CreateLabelCall($"{post.Id}", violation.Label, violation.Reason);
        return new Proposal(call, reason, violation.Confidence) { DecidedBy = LearningCore.Patterns, IsSuspicion = true };
    }

    private Proposal Suspect(PostSketch post, List<PostSketch> copies, Suspicion suspicion)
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

        // Earlier copies of abuse have had their own reviews, in their own contexts.
        var wave = new Wave(reason, suspicion.Label == ModerationCore.Spam ? copies : []);
        return Propose(post, wave, WaveLog.Copies, suspicion.Label) with { DecidedBy = LearningCore.Classifier };
    }

    /// <summary>A spammer who copies a trusted person's post must not drag the original into a wave.</summary>
    private async Task<List<PostSketch>> KeepUntrustedCopies(
        PostSketch post, List<PostSketch> earlier, CancellationToken cancellation)
    {
        List<PostSketch> kept = [];
        var copies = earlier.Where(one => post.Text.IsCopyOf(one.Text)).TakeLast(WaveLog.MaxListed);
        foreach (var byAuthor in copies.GroupBy(copy => copy.Author))
        {
            if (!IsExempt(await reputation.FindStanding(byAuthor.Key, cancellation))) kept.AddRange(byAuthor);
        }

        return [.. kept.OrderBy(copy => copy.Created)];
    }

    /// <param name="First">The revision whose review has proposed it.</param>
    private sealed record KnownWave(Decision Decision, string Kind, PostSketch First);
}
