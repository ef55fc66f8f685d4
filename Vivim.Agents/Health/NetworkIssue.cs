using System.Text.Json.Serialization;
using Vivim.Protocol;

namespace Vivim.Agents.Health;

/// <summary>One problem of the cluster. As JSON, it is a task's input.</summary>
/// <param name="Description">One line for people, with the cause if that is known.</param>
internal sealed record NetworkIssue(IssueKind Kind, string Description)
{
    public string Worker { get; init; } = "";

    public string Node { get; init; } = "";

    public string Peer { get; init; } = "";

    /// <summary>The other operator, for which messages wait.</summary>
    public string Operator { get; init; } = "";

    /// <summary>What an issue beyond the cluster is about: a validator, "posts" or "chain".</summary>
    public string Topic { get; init; } = "";

    /// <summary>The name of the workers' sign that shows the problem, if any.</summary>
    public string Sign { get; init; } = "";

    /// <summary>The worker's job that lowers the sign, if that is the remedy.</summary>
    public string Job { get; init; } = "";

    /// <summary>The share of a processor that the worker should get, if that is the remedy.</summary>
    public ulong CpuPercent { get; init; }

    /// <inheritdoc cref="Protocol.V1.Incident.Draft"/>
    public string Draft { get; init; } = "";

    /// <summary>What an operator can do. It ends with a command.</summary>
    public string Advice { get; init; } = "";

    /// <summary>What has the problem: a worker's id, a node's name, a topic, <c>PEER@NODE</c> or <c>OPERATOR@NODE</c>.</summary>
    [JsonIgnore]
    public string Subject => Peer + Operator is [_, ..] other ? $"{other}@{Node}" : Worker + Node + Topic;

    /// <summary>Stays the same while the problem lasts.</summary>
    [JsonIgnore]
    public string Id => $"{KebabCase.Of($"{Kind}")}/{Subject}";

    public static string AppendCause(string text, string cause) => cause.Length == 0 ? text : $"{text}: {cause}";

    /// <summary>The description and the advice.</summary>
    public string ToLine() => Advice.Length == 0 ? Description : $"{Description}; {Advice}";
}

/// <summary>The problems that the rules know, in the order of the report.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<IssueKind>))]
internal enum IssueKind
{
    NodeDown,
    NodeSilent,
    NodeNotReady,
    DiskReclaimable,
    DiskLow,
    ChainStalled,
    NetworkStalled,
    NodeBehind,
    BackupBlocked,
    BackupOverdue,
    BackupPending,
    WorkerFailed,
    WorkerUnhealthy,
    LinkCut,
    PeerBanned,
    PeerAbsent,
    PeerBannedByOperator,
    DeliveryStuck,
    DeliveryBlocked,
    WorkerSilent,
    WorkerStuck,
    WorkerOverLimit,
    WorkerDegraded,
    TasksInDoubt,
    ValidatorSilent,
    SpamWave,
}
