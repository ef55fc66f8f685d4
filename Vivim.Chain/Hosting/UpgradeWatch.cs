using Microsoft.Extensions.Logging;
using Vivim.Actors.Health;
using Vivim.Ledger.Execution;

namespace Vivim.Chain.Hosting;

/// <summary>
/// Warns from the moment that the chain plans rules which this program lacks, because the node will end at their height.
/// </summary>
internal sealed class UpgradeWatch(NodeHealth health, TimeProvider clock, ILogger log)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    private long loggedAt;

    /// <summary>Whether the chain plans rules that this program lacks.</summary>
    public static bool LacksPlannedRules(ChainTip tip) => tip.System.Upgrade?.Version > tip.NewestRules;

    /// <summary>Takes note of a commit. Calls must not overlap.</summary>
    public void Update(ChainTip tip)
    {
        var warning = tip.System.Upgrade is { } plan && LacksPlannedRules(tip)
            ? $"proposal {plan.ProposalId} plans rules-version {plan.Version} from height {plan.Height}, "
                + $"and this program knows {tip.NewestRules}: upgrade it before then, or the node ends there"
            : null;
        if (warning is not null && (warning != health.Warning || clock.GetElapsedTime(loggedAt) >= LogInterval))
        {
            log.LogWarning("{Warning}; the chain is at height {Height}", warning, tip.Height);
            loggedAt = clock.GetTimestamp();
        }

        health.Warning = warning;
    }
}
