using Vivim.Actors.Workers;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Social.Messaging.Queries;

namespace Vivim.Agents.Health;

/// <summary>One reading of the whole cluster.</summary>
internal sealed record ClusterMetrics(IReadOnlyList<NodeReading> Nodes, IReadOnlyList<WorkerReading> Workers)
{
    /// <summary>The issues beyond the cluster, which this operator or others see.</summary>
    public IReadOnlyList<NetworkIssue> Shared { get; init; } = [];

    /// <summary>Finds the worker of a node that looks after a sign.</summary>
    public WorkerReading? FindKeeper(string node, string sign) =>
        Workers.FirstOrDefault(worker => worker.Node == node && worker.LooksAfter(sign));
}

/// <summary>A node that the cluster expects.</summary>
/// <param name="IsUp">Whether it is a reachable member.</param>
/// <param name="Metrics">Null if it has not answered.</param>
internal sealed record NodeReading(string Name, bool IsUp, NodeMetrics? Metrics);

/// <summary>What a node measures of itself. It crosses the bus as JSON, so its names must stay.</summary>
internal sealed record NodeMetrics
{
    /// <summary>Whether the node hosts no workers yet.</summary>
    public bool IsStarting { get; init; }

    public ulong Height { get; init; }

    /// <summary>The greatest height that the node has heard of.</summary>
    public ulong NetworkHeight { get; init; }

    /// <summary>The age of the node's newest block.</summary>
    public TimeSpan BlockAge { get; init; }

    /// <summary>How many blocks the node may be behind. On a busy chain, those of about ten seconds.</summary>
    public ulong ToleratedLag { get; init; } = HealthCore.MaxSlotsBehind;

    /// <summary>The current parameter, which proposals can change. Null while the node has no ledger.</summary>
    public TimeSpan? EmptyBlockInterval { get; init; }

    public long PendingTransactions { get; init; }

    public int LinkedPeers { get; init; }

    public IReadOnlyList<CutLink> CutLinks { get; init; } = [];

    /// <summary>Why the node is not ready, by its own probes.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>The one of the <see cref="Problems"/> that says how the chain lags or stands, or null.</summary>
    public string? ChainProblem { get; init; }

    /// <summary>Whether the node lags, and has committed no block for a few seconds.</summary>
    public bool IsStanding { get; init; }

    /// <summary>Whether no other node keeps the next block that this one needs.</summary>
    public bool NeedsSnapshot { get; init; }

    public LowDisk? LowDisk { get; init; }

    public BackupState? Backups { get; init; }

    /// <summary>The few that have waited longest.</summary>
    public IReadOnlyList<StuckDelivery> StuckDeliveries { get; init; } = [];
}

/// <summary>A wanted or protected peer that a node has no active connection to.</summary>
/// <param name="IsWanted">Whether the node dials the peer. Otherwise it has no address for it.</param>
/// <param name="Cause">The ban's reason, or the last error. It may quote the peer.</param>
internal sealed record CutLink(string Peer, bool IsWanted, BanKind Ban, string Cause);

/// <summary>Who has banned a peer. The numbers are on the wire.</summary>
internal enum BanKind
{
    None = 0,
    Automatic = 1,
    Operator = 2,
}

/// <summary>A worker that should exist.</summary>
/// <param name="State">Null if it has not answered.</param>
/// <param name="Cause">The reason for its state or, while it runs, for its health.</param>
internal sealed record WorkerReading(string Id, WorkerState? State, HealthStatus Health, string Cause, int TasksInDoubt)
{
    /// <summary>The tasks that run, or wait for their turn or a retry.</summary>
    public int TasksWaiting { get; init; }

    public string Node { get; init; } = "";

    /// <summary>What the worker declares.</summary>
    public Protocol.V1.WorkerControls Controls { get; init; } = new();

    /// <summary>Whether it measures a sign, or has a job for it.</summary>
    public bool LooksAfter(string sign) =>
        Controls.Signs.Any(one => one.Name == sign) || Controls.Jobs.Any(job => job.Lowers == sign);
}
