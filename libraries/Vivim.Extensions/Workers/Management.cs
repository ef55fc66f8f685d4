using Vivim.Protocol.V1;

namespace Vivim.Extensions;

/// <summary>A figure of a worker's health. Lower is better.</summary>
/// <param name="Name">In kebab case, with the unit.</param>
/// <param name="Limit">Above it, something is wrong.</param>
public sealed record Sign(string Name, double Value, double Limit)
{
    /// <summary>The due tasks that have not begun. Every worker has this sign.</summary>
    public const string WaitingTasks = "waiting-tasks";

    /// <summary>By how much the node's disk is too full.</summary>
    public const string MissingDisk = "missing-disk-mib";

    /// <summary>The age of the node's newest backup.</summary>
    public const string BackupAge = "backup-age-hours";

    /// <summary>The configured peers that are not connected.</summary>
    public const string MissingPeers = "missing-peers";
}

/// <summary>A limit of a worker that an agent may change, with its safe bounds.</summary>
/// <param name="Name">As in the settings. A time is in milliseconds.</param>
public sealed record Tunable(string Name, ulong Least, ulong Most)
{
    /// <summary>The worker's weight against the others.</summary>
    public static readonly Tunable Priority = new("priority", 1, 10);

    /// <summary>Its share of one processor.</summary>
    public static readonly Tunable MaxCpuPercent = new("max-cpu-percent", 5, 100);

    /// <summary>How long a task or a step may take.</summary>
    public static readonly Tunable Timeout = new("timeout", 10_000, TimeSpan.MillisecondsPerDay);
}

/// <summary>
/// What agents may change about a worker (docs/guides/health-agent.md). Its jobs and signs declare the rest.
/// </summary>
/// <param name="Pause">Lowering a limit slows a worker as a pause does, and so takes the same permission.</param>
public sealed record Management(AgentPermission Pause, IReadOnlyList<Tunable> Tunables)
{
    /// <summary>For a worker that people or the node's data depend on.</summary>
    public static readonly Management Essential =
        new(AgentPermission.WithApproval, [Tunable.Priority, Tunable.MaxCpuPercent, Tunable.Timeout]);

    /// <summary>For a worker that catches up later, and that nobody waits for. It must not outrank the others.</summary>
    public static readonly Management Deferrable =
        new(AgentPermission.Alone, [Tunable.Priority with { Most = 5 }, Tunable.MaxCpuPercent, Tunable.Timeout]);

    /// <summary>For a worker that only watches something, which neither a pause nor a limit would reach.</summary>
    public static readonly Management RestartOnly = new(AgentPermission.Never, []);
}
