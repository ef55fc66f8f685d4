using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Postgres;
using Vivim.Faults.Processes;

namespace Vivim.Faults.Table;

/// <summary>What a fault takes beside processes and signals.</summary>
internal enum FaultNeeds
{
    /// <summary>Only PostgreSQL, if the nodes are a cluster.</summary>
    Nothing,

    /// <summary>Network namespaces and iptables.</summary>
    Network,

    /// <summary>Mounting a small disk.</summary>
    Root,

    /// <summary>Three database servers under Patroni, instead of one.</summary>
    Patroni,
}

/// <summary>One thing that goes wrong, under load.</summary>
/// <param name="Number">By which it is chosen on the command line; "1" chooses 1a, 1b and so on.</param>
/// <param name="Name">What happens, in a few words.</param>
/// <param name="Make">Causes the fault and undoes it. Throws <see cref="FaultsException"/> if the cluster misbehaves.</param>
internal sealed record Fault(string Number, string Name, FaultNeeds Needs, Func<FaultRun, Task> Make)
{
    public ClusterShape Shape { get; init; } = new();

    /// <summary>If set, several operators run the chain, and <see cref="Shape"/> does not apply.</summary>
    public Operators? Operators { get; init; }

    /// <summary>Why it cannot be made here; null when it can.</summary>
    public string? Missing => (Operators is null ? PostgresServer.Missing : null) ?? Needs switch
    {
        FaultNeeds.Network => NamespaceNetwork.Missing,
        FaultNeeds.Root => SystemProgram.IsRoot ? null : "mounting a small disk needs root",
        FaultNeeds.Patroni => PatroniCluster.Missing,
        _ => null,
    };

    public bool IsChosenBy(string number) => Number == number || Number.TrimEnd('a', 'b', 'c') == number;
}

/// <summary>What came of a fault.</summary>
/// <param name="PauseMs">The longest time without a new block while transactions were waiting.</param>
/// <param name="Failed">The cluster lost, doubled or contradicted something, did not recover, or did not do what the fault expects.</param>
/// <param name="Notes">What else was seen; of a fault that was skipped, why.</param>
internal sealed record FaultReport(
    string Fault,
    string Name,
    int Acknowledged,
    int Lost,
    int Duplicated,
    int Conflicting,
    long PauseMs,
    bool Failed,
    bool Skipped,
    IReadOnlyList<string> Notes);
