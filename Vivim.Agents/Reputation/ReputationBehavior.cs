using System.Text;
using Vivim.Agents.Accounts;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Reputation;

/// <summary>Reports rings of fake accounts, proposes labels, and passes appeals on (docs/guides/moderation.md#reputation).</summary>
internal sealed class ReputationBehavior(IExtensionNode node, ReputationQueries reputation) : AgentBehavior
{
    public const string BehaviorName = "reputation";

    private const string ReviewRing = "review_ring";
    private const string ReviewAppeal = "review_ring_appeal";
    private const string Accounts = "accounts";

    /// <summary>Too low to act alone at any level, because a secluded real community looks like a ring.</summary>
    private const double Confidence = 0.5;

    public override IReadOnlyList<AgentCapability> Capabilities { get; } =
    [
        new()
        {
            Name = ReviewRing,
            Description = "Label the members of a suspected ring of fake accounts, unless they look like a real community.",
            Tools = { ReputationTools.ListRings, ReputationTools.ExplainReputation, ReputationTools.LabelAccounts },
        },
        new()
        {
            Name = ReviewAppeal,
            Description = "An account appeals against being labeled as fake. Lift the label unless it is clearly right.",
            Tools = { ReputationTools.ExplainReputation, ReputationTools.UnlabelAccounts },
            Level = AutonomyLevel.Advisory,
        },
    ];

    public override async Task<Observation> Observe(AgentContext agent, string cursor, CancellationToken cancellation)
    {
        var labeler = ReputationExtension.CreateLabeler(node, agent);
        var appeals = await node.ReadEvents(cursor, [LedgerEventType.Appealed], await labeler.GetDid(cancellation), cancellation);
        var tasks = appeals.Events
            .Select(appeal => CreateAppealTask($"{ReviewAppeal}/{appeal.Cursor}", appeal.Actor))
            .ToList();
        List<string> findings;
        try
        {
            var found = await reputation.ListRings(ReputationQueries.MaxAccounts, cancellation);
            foreach (var ring in found.Rings) tasks.AddRange(await CreateRingTasks(ring, labeler, cancellation));
            var headline = found.Seeds == 0
                ? "nobody is trusted yet, so no ring is found: name people whom you know in reputation.seeds"
                : $"suspected rings: {found.Total}, from trusted accounts: {found.Seeds}";
            findings = [headline, .. found.Rings.Take(5).Select(Describe)];
        }
        catch (CallRefusedException refusal) when (refusal.Reason == ErrorReason.OutOfMemory)
        {
            // Appeals need no graph, and must still reach an operator.
            findings = [refusal.Message];
        }

        return new Observation(tasks, findings) { Cursor = appeals.Cursor, HasMore = appeals.HasMore };
    }

    public override Task<AgentTask> Prepare(AgentTask task, CancellationToken cancellation)
    {
        if (task.Capability != ReviewAppeal || !Did.TryParse(task.Input, out var account) || account.Method != DidMethod.Vivim)
            throw ErrorReason.InvalidArgument.Because($"assign {ReviewAppeal} with a did:vivim; the agent finds rings itself");
        var prepared = CreateAppealTask(task.Id, account);
        prepared.Priority = task.Priority;
        return Task.FromResult(prepared);
    }

    public override async Task<IReadOnlyList<Proposal>> Decide(
        AgentContext agent, AgentTask task, CancellationToken cancellation)
    {
        var accounts = task.BoundArguments[Accounts];
        if (task.Capability == ReviewRing)
            return [new Proposal(Proposal.CreateCall(ReputationTools.LabelAccounts, new { accounts }), task.Input, Confidence)];

        var account = Did.Parse(accounts);
        var label = await ReputationExtension.CreateLabeler(node, agent).Find(
            account.Identifier, ReputationTools.LabelValue, cancellation);
        if (label is null) return [Proposal.NoAction("the account has no label of this agent")];
        var reason = $"{await DescribeAccount(account, cancellation)}: approve to grant the appeal, or deny it";
        return [new Proposal(Proposal.CreateCall(ReputationTools.UnlabelAccounts, new { accounts }), reason, Confidence)];
    }

    private static string Describe(AccountRing ring) =>
        $"{ring.Size} accounts get {ring.InsideFollows} follows from each other, and {ring.OutsideFollows} from outside";

    private static AgentTask CreateAppealTask(string id, Did account) => new()
    {
        Id = id,
        Capability = ReviewAppeal,
        Summary = $"Appeal against '{ReputationTools.LabelValue}' by {account}",
        Input = $"{account}",
        Priority = 60,
        BoundArguments = { [Accounts] = $"{account}" },
    };

    /// <summary>The ids ignore labels. So a denial or a granted appeal holds until the ring's members change.</summary>
    private static async Task<IEnumerable<AgentTask>> CreateRingTasks(
        AccountRing ring, AgentLabeler labeler, CancellationToken cancellation)
    {
        var members = ring.Members.Select(Did.Parse).ToList();
        var labels = await labeler.FindAll(
            members.Select(did => did.Identifier), [ReputationTools.LabelValue], cancellation);
        return
            from batch in members.Chunk(ReputationTools.MaxAccounts)
            let unlabeled = Array.FindAll(batch, did => !labels.Contains(did.Identifier))
            where unlabeled.Length > 0
            select new AgentTask
            {
                Id = $"{ReviewRing}/{Hash256.Of(Encoding.ASCII.GetBytes(string.Join(' ', batch)))}",
                Capability = ReviewRing,
                Summary = $"Review {unlabeled.Length} members of a ring of {ring.Size}",
                Input = Describe(ring),
                Priority = 50,
                BoundArguments = { [Accounts] = string.Join(' ', unlabeled) },
            };
    }

    private async Task<string> DescribeAccount(Did account, CancellationToken cancellation)
    {
        try
        {
            var score = await reputation.Explain(account, maxSources: 0, cancellation);
            return $"the account is {(score.InRing ? "still" : "no longer")} in a ring, and has a score of {score.Score} "
                + $"and replies from {score.Standing.Replies.Count} trusted people";
        }
        catch (CallRefusedException refusal) when (refusal.Reason == ErrorReason.OutOfMemory)
        {
            return "the account's score is unknown, because the follows exceed reputation.memory-bytes";
        }
    }
}
