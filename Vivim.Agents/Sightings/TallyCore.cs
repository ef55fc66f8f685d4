using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;

namespace Vivim.Agents.Sightings;

/// <summary>The voting power behind a sighting. It crosses the bus as JSON.</summary>
/// <param name="Subject">In hexadecimal.</param>
/// <param name="HasOthers">Whether another operator's validator is among the voters.</param>
internal sealed record Tally(SightingKind Kind, string Subject, ulong Power, ulong TotalPower, bool HasOthers)
{
    /// <summary>More than a third, so at least one honest validator has seen it.</summary>
    public bool IsConfirmed => HasOthers && 3 * Power > TotalPower;

    /// <summary>More than two thirds, as a change of the validators needs.</summary>
    public bool HasQuorum => 3 * Power > 2 * TotalPower;

    public int Percent => (int)(100 * (UInt128)Power / TotalPower);
}

/// <summary>Keeps the newest report of each validator, and counts them by voting power. Not thread-safe.</summary>
internal sealed class TallyCore
{
    /// <summary>A report that is not renewed within this time counts no more.</summary>
    public const long LifetimeMs = 120_000;

    /// <summary>A validator's reports are at least this far apart, which bounds what it can make the network carry.</summary>
    public const long MinGapMs = 2_000;

    private const long MaxAheadMs = 60_000;
    private const int MaxTallies = 32;

    private readonly Dictionary<PublicKey, SightingReport> reports = [];

    /// <summary>Takes a signed report, if it is a validator's and is fresh.</summary>
    public bool TryAdd(SightingReport report, ValidatorSet validators, long nowMs)
    {
        if (validators.IndexOf(report.Validator) < 0) return false;
        if (report.AtMs <= nowMs - LifetimeMs || report.AtMs > nowMs + MaxAheadMs) return false;
        if (reports.TryGetValue(report.Validator, out var known) && report.AtMs - known.AtMs < MinGapMs) return false;
        reports[report.Validator] = report;
        return true;
    }

    /// <summary>Counts the current reports by today's powers. The strongest sightings come first.</summary>
    public List<Tally> Count(ValidatorSet validators, IReadOnlyList<PublicKey> own, long nowMs)
    {
        var ended = reports.Values.Where(one => one.AtMs <= nowMs - LifetimeMs || validators.IndexOf(one.Validator) < 0);
        foreach (var report in ended.ToList()) reports.Remove(report.Validator);
        var tallies =
            from report in reports.Values
            from sighting in report.Sightings.Distinct()
            where Enum.IsDefined(sighting.Kind) && (sighting.Kind != SightingKind.ChainStalled || sighting.Subject == default)
            group report.Validator by sighting into voters
            let power = voters.Aggregate(0UL, (sum, voter) => sum + validators[validators.IndexOf(voter)].Power)
            orderby power descending, voters.Key.Kind
            select new Tally(voters.Key.Kind, $"{voters.Key.Subject}", power, validators.TotalPower, voters.Except(own).Any());
        return [.. tallies.Take(MaxTallies)];
    }
}
