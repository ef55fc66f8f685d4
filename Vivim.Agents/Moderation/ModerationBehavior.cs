using Microsoft.Extensions.AI;
using Vivim.Agents.Accounts;
using Vivim.Agents.Ai.Embeddings;
using Vivim.Agents.Decisions;
using Vivim.Agents.Moderation.Classifiers;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reputation;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Review;
using Vivim.Social.Tables;

namespace Vivim.Agents.Moderation;

/// <summary>Labels posts, and handles reports and appeals (docs/guides/moderation.md).</summary>
internal sealed class ModerationBehavior(
    IChain chain,
    IPostIndex posts,
    ReputationQueries reputation,
    AgentStore store,
    ModerationSettings settings,
    SuspicionReview suspicions,
    ReviewMaterial material,
    TimeProvider clock) : AgentBehavior
{
    public const string BehaviorName = "moderation";

    /// <summary>The confidence of a proposal that the rules can neither back nor refute.</summary>
    private const double Undecided = 0.5;

    private const string ReportedReason = "reported by readers, and confirmed by an operator";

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
        new()
        {
            Name = ModerationTasks.ReviewPerson,
            Description = "Judge a reported person by their profile and posts. The number of reports proves nothing.",
            Tools = { PersonTools.LabelPerson },
            Level = AutonomyLevel.Advisory,
        },
        new()
        {
            Name = ModerationTasks.ReviewPersonAppeal,
            Description = "Lift the label on a person who has appealed, if their profile and posts do not deserve it.",
            Tools = { PersonTools.UnlabelPerson },
            Level = AutonomyLevel.Advisory,
        },
    ];

    public static ModerationBehavior Create(
        IChain chain,
        IPostIndex posts,
        IContentReview review,
        ReputationQueries reputation,
        AgentStore store,
        ModerationSettings settings,
        Embedder embedder,
        TimeProvider clock)
    {
        var screen = settings.Suspected == SuspicionPolicy.Off
            ? null
            : new TextScreen(embedder, settings.Classifiers, store, posts);
        return new ModerationBehavior(
            chain,
            posts,
            reputation,
            store,
            settings,
            new SuspicionReview(store, posts, reputation, screen, settings),
            new ReviewMaterial(posts, review, store, clock),
            clock);
    }

    /// <summary>Creates the tools that act as an agent, without any I/O.</summary>
    public IEnumerable<Tool> CreateTools(AgentContext agent) =>
    [
        .. new ModerationTools(agent.Name, CreateLabeler(agent), posts, store, settings.Rules).Create(),
        .. new PersonTools(CreateLabeler(agent)).Create(),
    ];

    public override Task<Observation> Observe(AgentContext agent, string cursor, CancellationToken cancellation) =>
        new ModerationScan(chain, posts, reputation, CreateLabeler(agent), settings, ModerationCursor.Parse(cursor))
            .Run(cancellation);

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
        if (task.BoundArguments.TryGetValue(ModerationTasks.PersonArgument, out var person))
        {
            return [await DecidePerson(agent, task, Did.Parse(person), cancellation)];
        }

        if (await posts.Find(Hash256.FromHex(facts.Post), cancellation) is not { } post)
        {
            return [Close("the post is deleted")];
        }

        if (post.Record.Edits != facts.Revision)
        {
            return [Close("the post was edited, and its new revision gets its own review")];
        }

        if (task.Capability == ModerationTasks.ReviewPost) return await DecidePost(agent, post, cancellation);

        var labels = await FindLabels(agent, post.Id, cancellation);
        return task.Capability == ModerationTasks.ReviewReport
            ? [DecideReport(post, facts, labels)]
            : [DecideAppeal(post, labels.Find(label => label.Value == facts.Value))];
    }

    public override Task<IReadOnlyList<TaskText>> LoadTexts(AgentTask task, CancellationToken cancellation) =>
        material.LoadTexts(task, cancellation);

    public override Task<IReadOnlyList<TaskText>> LoadTexts(Decision decision, CancellationToken cancellation) =>
        material.LoadTexts(decision, cancellation);

    public override Task<IReadOnlyList<DataContent>> LoadPictures(AgentTask task, CancellationToken cancellation) =>
        material.LoadPictures(task, cancellation);

    /// <summary>What the rules hide, or bring before a person, needs no second look. A warning does neither.</summary>
    public override bool NeedsVerdict(AgentTask task, IReadOnlyList<Proposal> byRules) => byRules.All(
        rule => rule is { Call: null } or { DecidedBy: LearningCore.Classifier, IsSuspicion: false });

    public override Proposal? HandOver(AgentTask task)
    {
        const string Judged = "judged by an operator";
        var facts = ModerationCase.Parse(task);
        var person = task.BoundArguments.GetValueOrDefault(ModerationTasks.PersonArgument, "");
        var value = facts.Value.Length > 0 ? facts.Value : ModerationCore.Prohibited;
        var call = task.Capability switch
        {
            ModerationTasks.ReviewPost or ModerationTasks.ReviewReport =>
                ModerationTools.CreateLabelCall(facts.Post, value, Judged),
            ModerationTasks.ReviewPerson => PersonTools.CreateLabelCall(person, value, Judged),
            ModerationTasks.ReviewPersonAppeal => PersonTools.CreateUnlabelCall(person, value),
            _ => ModerationTools.CreateUnlabelCall(facts.Post, value, $"{facts.Revision}"),
        };
        return new Proposal(call, "nobody has reviewed this: deny the call to leave things as they are", Confidence: 0);
    }

    /// <summary>Ends a task that has nothing left to judge.</summary>
    private static Proposal Close(string reason) => Proposal.NoAction(reason) with { IsFinal = true };

    private static Proposal ProposeLabel(IndexedPost post, Violation violation) => new(
        ModerationTools.CreateLabelCall($"{post.Id}", violation.Label, violation.Reason),
        $"the post {violation.Reason}",
        violation.Confidence);

    /// <summary>Proposes a label even if the post has it, because the lifting of that label may be under way.</summary>
    private async Task<List<Proposal>> DecidePost(AgentContext agent, IndexedPost post, CancellationToken cancellation)
    {
        // The text was there when the task was made, so the index is being rebuilt.
        if (post.IsAwaitingDocument) throw ErrorReason.FeedBehind.Because();

        var violations = settings.Rules.Examine(post);
        var certain = violations.FindAll(violation => violation.IsCertain);
        return certain.Count > 0
            ? certain.ConvertAll(violation => ProposeLabel(post, violation))
            : await suspicions.Decide(agent.Name, post, violations.FirstOrDefault(), cancellation);
    }

    private async Task<Proposal> DecidePerson(AgentContext agent, AgentTask task, Did person, CancellationToken cancellation)
    {
        var facts = ModerationCase.Parse(task);
        var label = await CreateLabeler(agent).Find(person.Identifier, facts.Value, cancellation);
        if (task.Capability == ModerationTasks.ReviewPersonAppeal)
        {
            return label is null
                ? Close("the person has no such label of this agent")
                : new Proposal(
                    PersonTools.CreateUnlabelCall($"{person}", label.Value),
                    $"approve to grant the appeal, or deny it. It says: {label.Appeal}",
                    Undecided);
        }

        if (label is not null) return Close("the person is labeled already");
        if (!settings.IsEnough(facts))
        {
            return Proposal.NoAction($"the person has fewer than {settings.MinReporters} reporters");
        }

        var standing = await reputation.FindStanding(person, cancellation);
        return new Proposal(
            PersonTools.CreateLabelCall($"{person}", facts.Value, ReportedReason),
            $"{facts.Reporters} accounts have reported this person, who has a standing of {standing.Points} "
                + $"and {standing.UpheldLabels} upheld labels",
            Undecided);
    }

    private Proposal DecideReport(IndexedPost post, ModerationCase facts, List<LabelRecord> labels)
    {
        if (labels.Exists(label => label.Value == facts.Value || label.PolicyVersion == PostRules.PolicyVersion))
            return Close("the post is labeled already");
        if (settings.Rules.Examine(post) is [var violation, ..]) return ProposeLabel(post, violation);
        if (!settings.IsEnough(facts))
            return Proposal.NoAction($"the post breaks no rule, and has fewer than {settings.MinReporters} reporters");
        return new Proposal(
            ModerationTools.CreateLabelCall(facts.Post, facts.Value, ReportedReason),
            $"the post breaks no rule, but {facts.Reporters} accounts have reported it",
            Undecided);
    }

    private Proposal DecideAppeal(IndexedPost post, LabelRecord? label)
    {
        if (label is null) return Close("the post has no such label of this agent");
        if (settings.Rules.FindViolation(post, label.Value) is { IsCertain: true } violation)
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

    private async Task<List<LabelRecord>> FindLabels(AgentContext agent, Hash256 post, CancellationToken cancellation) =>
        [.. (await CreateLabeler(agent).FindAll([post], ModerationTools.Values, cancellation))[post]];

    private AgentLabeler CreateLabeler(AgentContext agent) => new(chain, agent, clock);
}
