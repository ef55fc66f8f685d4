using System.Text.Json.Serialization;

namespace Vivim.Agents.Health;

/// <summary>One problem of the cluster. As JSON, it is a task's input.</summary>
/// <param name="Description">One line for people.</param>
internal sealed record NetworkIssue(IssueKind Kind, string Description)
{
    public string Worker { get; init; } = "";

    public string Node { get; init; } = "";

    public string Peer { get; init; } = "";

    /// <summary>What has the problem: a worker's id, a node's name, or <c>PEER@NODE</c>.</summary>
    [JsonIgnore]
    public string Subject => Peer.Length > 0 ? $"{Peer}@{Node}" : Worker + Node;
}

/// <summary>The problems that the rules know, in the order of the report.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<IssueKind>))]
internal enum IssueKind
{
    NodeDown,
    NodeSilent,
    NodeNotReady,
    ChainStalled,
    NodeBehind,
    WorkerFailed,
    WorkerUnhealthy,
    LinkCut,
    PeerBanned,
    PeerAbsent,
    PeerBannedByOperator,
    WorkerSilent,
    WorkerStuck,
    WorkerDegraded,
    TasksInDoubt,
}
