using Microsoft.Extensions.Logging;
using Vivim.Actors.Health;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Governance;

namespace Vivim.Chain.Hosting;

/// <summary>
/// Warns as soon as the chain heads for rules that this program lacks, because the node will end at their height.
/// </summary>
internal sealed class UpgradeWatch(NodeHealth health, TimeProvider clock, ILogger log)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    private long loggedAt;

    /// <summary>Whether the chain heads for rules that this program lacks.</summary>
    public static bool LacksPlannedRules(ChainTip tip) =>
        tip.System.Coming is not null && tip.System.RulesVersion >= tip.NewestRules;

    /// <summary>Takes note of a commit. Calls must not overlap.</summary>
    public void Update(ChainTip tip)
    {
        var warning = tip.System.Coming is { } coming && LacksPlannedRules(tip)
            ? $"{Describe(coming, tip.System.RulesVersion + 1)}, and this program knows {tip.NewestRules}: "
                + "upgrade it before then, or the node ends there"
            : null;
        if (warning is not null && (warning != health.Warning || clock.GetElapsedTime(loggedAt) >= LogInterval))
        {
            log.LogWarning("{Warning}; the chain is at height {Height}", warning, tip.Height);
            loggedAt = clock.GetTimestamp();
        }

        health.Warning = warning;
    }

    private static string Describe(ComingRules coming, uint version) => coming switch
    {
        { ProposalId: 0 } => $"the validators activate rules-version {version} at height {coming.Height}",
        { Height: 0 } => $"proposal {coming.ProposalId} is passing, and will plan a height for rules-version {version}",
        _ => $"proposal {coming.ProposalId} plans rules-version {version} from height {coming.Height}",
    };
}
