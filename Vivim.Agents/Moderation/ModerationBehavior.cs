using Vivim.Actors.Parts;
using Vivim.Agents.Accounts;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Persistence;
using Vivim.Ai.Tools;
using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Tables;

namespace Vivim.Agents.Moderation;

/// <summary>Labels posts, and handles reports and appeals (docs/guides/moderation.md).</summary>
internal sealed class ModerationBehavior(IChain chain, IPostIndex posts, ModerationSettings settings, TimeProvider clock)
    : AgentBehavior
{
    public const string BehaviorName = "moderation";

    /// <summary>The confidence of a proposal that the rules can neither back nor refute.</summary>
    private const double Undecided = 0.5;

    public override string Name => BehaviorName;

    /// <summary>Users control reports and appeals, so what rests on them is capped at the advisory level.</summary>
    public override IReadOnlyList<AgentCapability> Capabilities { get; } =
    [
        new()
        {
            Name = ModerationTasks.ReviewPost,
            Description = "Label a post if it breaks a rule, or is clearly spam, abuse or illegal. Otherwise do nothing.",
            Tools = { ModerationTools.LabelPost },
        },
        new()
        {
            Name = ModerationTasks.ReviewReport,
            Description = "Judge a reported post by its content. The number of reports proves nothing.",
            Tools = { ModerationTools.LabelPost },
            Level = AutonomyLevel.Advisory,
        },
        new()
        {
            Name = ModerationTasks.ReviewAppeal,
            Description = "Read the label and its appeal, which is the author's claim. Lift the label if it is wrong.",
            Tools = { ModerationTools.ReadLabel, ModerationTools.UnlabelPost },
            Level = AutonomyLevel.Advisory,
        },
        new()
        {
            Name = ModerationTasks.LiftOutdatedLabel,
            Description = "Lift an appealed label whose rule the post no longer breaks.",
            Tools = { ModerationTools.UnlabelPost },
        },
    ];

    /// <summary>Creates the behavior of a node.</summary>
    public static ModerationBehavior Start(PartContext node, AgentStore store) => new(
        node.Offers.Require<IChain>(), node.Offers.Require<IPostIndex>(), ModerationSettings.From(node.Settings), node.Clock);

    public override IEnumerable<Tool> CreateTools(AgentContext agent) =>
        new ModerationTools(CreateLabeler(agent), posts, settings.Rules).Create();

    public override Task<Observation> Observe(AgentContext agent, string cursor, CancellationToken cancellation) =>
        new ModerationScan(chain, posts, CreateLabeler(agent), settings, ModerationCursor.Parse(cursor)).Run(cancellation);

    public override async Task<AgentTask> Prepare(AgentTask task, CancellationToken cancellation)
    {
        var prepared = (task.Capability, task.Input.Split(' ', StringSplitOptions.RemoveEmptyEntries)) switch
        {
            (ModerationTasks.ReviewPost, [var id]) =>
                ModerationTasks.CreateReview(await RequirePost(id, cancellation), followers: 0),
            (ModerationTasks.ReviewAppeal, [var id, var value]) when ModerationTools.Values.Contains(value) =>
                ModerationTasks.CreateAppeal(task.Capability, await RequirePost(id, cancellation), value),
            _ => throw ErrorReason.InvalidArgument.Because(
                $"assign {ModerationTasks.ReviewPost} with a post's id, or {ModerationTasks.ReviewAppeal} with a post's id, "
                + $"a space and one of: {string.Join(", ", ModerationTools.Values)}"),
        };
        prepared.Id = task.Id;
        prepared.Priority = task.Priority;

        // Posts that an operator picks would skew the audit's comparison.
        prepared.Cohorts.Clear();
        return prepared;
    }

    public override async Task<IReadOnlyList<Proposal>> Decide(
        AgentContext agent, AgentTask task, CancellationToken cancellation)
    {
        var facts = ModerationCase.Parse(task);
        if (await posts.Find(Hash256.FromHex(facts.Post), cancellation) is not { } post)
            return [Proposal.NoAction("the post is deleted")];
        if (post.Record.Edits != facts.Revision)
            return [Proposal.NoAction("the post was edited, and its new revision gets its own review")];
        if (task.Capability == ModerationTasks.ReviewPost) return DecidePost(post);

        var labels = (await CreateLabeler(agent).FindAll([post.Id], ModerationTools.Values, cancellation))[post.Id].ToList(
            );
        return task.Capability == ModerationTasks.ReviewReport
            ? [DecideReport(post, facts, labels)]
            : [DecideAppeal(post, labels.Find(label => label.Value == facts.Value))];
    }

    public override async Task<IReadOnlyList<TaskText>> LoadTexts(AgentTask task, CancellationToken cancellation) =>
        task.BoundArguments.TryGetValue("post", out var id) && await posts.Find(Hash256.FromHex(id), cancellation) is { } post
            ? [new TaskText { Relation = "post", Id = id, Author = $"{post.Record.Author}", Text = post.JoinTexts() }]
            : [];

    /// <summary>A post that the rules hide, or bring before a person, needs no second look.</summary>
    public override bool NeedsVerdict(AgentTask task, IReadOnlyList<Proposal> byRules) =>
        byRules.All(rule => rule.Call is null);

    public override Proposal? HandOver(AgentTask task) => new(
        ModerationTools.CreateLabelCall(ModerationCase.Parse(task).Post, ModerationCore.Prohibited, "judged by an operator"),
        "no model has reviewed this post: deny to leave it, or approve to hide it",
        Confidence: 0);

    private static Proposal ProposeLabel(IndexedPost post, Violation violation) => new(
        ModerationTools.CreateLabelCall($"{post.Id}", violation.Label, violation.Reason),
        $"the post {violation.Reason}",
        violation.Confidence);

    /// <summary>Proposes a label even if the post has it, because the lifting of that label may be under way.</summary>
    private List<Proposal> DecidePost(IndexedPost post)
    {
        // The text was there when the task was made, so the index is being rebuilt.
        if (post.IsAwaitingDocument) throw ErrorReason.FeedBehind.Because();
        var proposals = settings.Rules.Examine(post).ConvertAll(violation => ProposeLabel(post, violation));
        return proposals.Count > 0 ? proposals : [Proposal.NoAction("the post breaks no rule")];
    }

    private Proposal DecideReport(IndexedPost post, ModerationCase facts, List<LabelRecord> labels)
    {
        if (labels.Exists(label => label.Value == facts.Value || label.PolicyVersion == PostRules.PolicyVersion))
            return Proposal.NoAction("the post is labeled already");
        if (settings.Rules.Examine(post) is [var violation, ..]) return ProposeLabel(post, violation);
        if (facts.Reporters < settings.MinReporters)
            return Proposal.NoAction($"the post breaks no rule, and has fewer than {settings.MinReporters} reporters");
        return new Proposal(
            ModerationTools.CreateLabelCall(facts.Post, facts.Value, "reported by readers, and confirmed by an operator"),
            $"the post breaks no rule, but {facts.Reporters} accounts have reported it",
            Undecided);
    }

    private Proposal DecideAppeal(IndexedPost post, LabelRecord? label)
    {
        if (label is null) return Proposal.NoAction("the post has no such label of this agent");
        if (settings.Rules.FindViolation(post, label.Value) is { } violation)
        {
            return Proposal.NoAction(
                $"appeal rejected: the post still {violation.Reason}. To grant it, override the decision that set the label");
        }

        var lift = ModerationTools.CreateUnlabelCall($"{post.Id}", label.Value, $"{post.Record.Edits}");
        return settings.Rules.IsOutdated(post, label)
            ? new Proposal(lift, "the post no longer breaks the rule behind its label", Confidence: 1)
            : new Proposal(lift, "the rules cannot judge this label: approve to grant the appeal, or deny it", Undecided);
    }

    private async Task<IndexedPost> RequirePost(string id, CancellationToken cancellation)
    {
        if (id.Length != 2 * Hash256.Size || !id.All(char.IsAsciiHexDigit))
            throw ErrorReason.InvalidArgument.Because("a post's id has 64 hexadecimal digits");
        var post = await posts.Find(Hash256.FromHex(id), cancellation)
            ?? throw ErrorReason.PostNotFound.Because($"post {id} is unknown or deleted");
        return post.IsAwaitingDocument
            ? throw ErrorReason.ContentUnavailable.Because("the post's text has not arrived")
            : post;
    }

    private AgentLabeler CreateLabeler(AgentContext agent) => new(chain, agent, clock);
}
