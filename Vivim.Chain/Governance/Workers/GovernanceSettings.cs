using Vivim.Actors.Settings;
using Vivim.Actors.Workers;

namespace Vivim.Chain.Governance.Workers;

/// <summary>What an operator lets proposals do to the cluster. hocon/vivim.conf documents each setting.</summary>
/// <param name="AcceptedWorkers">The types of workers that proposals may add and remove.</param>
/// <param name="AcceptsStop">Whether a proposal may stop the agents.</param>
internal sealed record GovernanceSettings(WorkerConfig Worker, IReadOnlyList<string> AcceptedWorkers, bool AcceptsStop)
{
    public const string AcceptKey = "governance.workers.accept";
    public const string StopKey = "governance.agents.stop";

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static GovernanceSettings From(SettingsReader reader) => new(
        new WorkerSection(reader, GovernanceWorker.TypeName).ReadConfig(), reader.List(AcceptKey), reader.Flag(StopKey));
}
