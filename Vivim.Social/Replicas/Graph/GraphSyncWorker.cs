using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.State;
using AgentPermission = Vivim.Protocol.V1.AgentPermission;

namespace Vivim.Social.Replicas.Graph;

/// <summary>
/// Compares its node's follows and friendships with a peer's on a schedule. A peer that cannot compare is no failure of
/// this worker, so the task's outcome names it, and the next round tries anew.
/// </summary>
internal sealed class GraphSyncWorker(
    GraphRound follows, GraphRound friendships, GraphLane lane, GraphPeers peers, Schedule schedule) : ServiceWorker
{
    /// <summary>The name of its type.</summary>
    public const string TypeName = "graphsync";

    /// <summary>Its one job. The argument names the peer, or is empty for any.</summary>
    public const string JobName = "sync";

    private volatile string lastOutcome = "has not compared yet";

    public override IReadOnlyList<Job> Jobs { get; } = [new(JobName, IsIdempotent: true) { Permission = AgentPermission.Alone }];

    public override Management Management => Management.Deferrable;

    public override IReadOnlyList<Schedule> Schedules => [schedule];

    public override async Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken)
    {
        var name = attempt.Argument;
        if ((name.Length > 0 ? peers.Find(name) : peers.Pick()) is not { } peer)
        {
            return name.Length > 0 ? $"not compared: no connected peer is named {name}" : "no peer to compare with";
        }

        var outcome = await Compare(peer, cancellationToken);
        lastOutcome = outcome;
        return outcome;
    }

    public override Task<HealthResult> CheckHealth(CancellationToken cancellationToken) =>
        Task.FromResult((follows.Refusal ?? friendships.Refusal) is { } refusal
            ? new HealthResult(HealthStatus.Degraded, refusal)
            : new HealthResult(HealthStatus.Healthy, lastOutcome));

    private static string Describe(GraphOutcome outcome, string items)
    {
        if (outcome.Differences == 0) return $"equal, with the digest {outcome.Digest}";
        var restored = outcome.Repaired.Count(
            fact => fact is SocialFact.Edge { Since: not null } or SocialFact.Friendship { Record: not null });
        var removed = outcome.Repaired.Count - restored;
        return $"{outcome.Differences} {items} differed; restored {restored} and removed {removed} here";
    }

    private async Task<string> CompareFriendships(GraphPeer peer, CancellationToken cancellation)
    {
        try
        {
            var outcome = await friendships.Run((request, token) => lane.Ask(peer.Id, request, token), cancellation);
            return Describe(outcome, "sides");
        }
        catch (CallRefusedException e)
        {
            return $"skipped: {e.Reason.Name}: {e.Message}";
        }
    }

    private async Task<string> Compare(GraphPeer peer, CancellationToken cancellation)
    {
        try
        {
            var outcome = await follows.Run((request, token) => lane.Ask(peer.Id, request, token), cancellation);
            return $"compared with {peer.Name} at height {outcome.Height} in {outcome.Bytes} bytes: "
                + $"{Describe(outcome, "follows")}. Friendships: {await CompareFriendships(peer, cancellation)}";
        }
        catch (CallRefusedException e)
        {
            return $"not compared with {peer.Name}: {e.Reason.Name}: {e.Message}";
        }
        catch (MalformedException e)
        {
            var fault = PrintableText.Of(e.Message, PrintableText.MaxFieldLength);
            lane.Penalize(peer.Id, $"sent a wrong answer about the graph: {fault}");
            return $"not compared with {peer.Name}, whose answer is wrong: {fault}";
        }
    }
}
