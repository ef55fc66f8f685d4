using Vivim.Protocol.Consensus;
using Vivim.Protocol.Proofs;

namespace Vivim.Ledger.Storage;

/// <summary>
/// The set changes that lead a verifier from the genesis to some height. Each stored change names the one that it
/// follows, so a path costs only its own length to read.
/// </summary>
public static class SetChangePath
{
    /// <summary>Collects the path to a height, in ascending order.</summary>
    /// <param name="findLastBelow">Returns the last stored change whose header is below a height, or null.</param>
    public static IReadOnlyList<ValidatorSetChange> Collect(ulong height, Func<ulong, ValidatorSetChange?> findLastBelow)
    {
        var path = new List<ValidatorSetChange>();
        while (findLastBelow(height) is { } change)
        {
            path.Add(change);

            // The minimum ends the walk even if a row is damaged.
            height = Math.Min(change.Header.Height, change.Skip?.TrustedHeight + 1 ?? ulong.MaxValue);
        }

        path.Reverse();
        return path;
    }

    /// <summary>Lets a new change follow the earliest step of a path that vouches for it.</summary>
    /// <param name="path">Leads to the change's header.</param>
    /// <param name="validators">The header's own set.</param>
    internal static ValidatorSetChange Shorten(
        IReadOnlyList<ValidatorSetChange> path, ValidatorSetChange change, ValidatorSet validators, ValidatorSet genesis)
    {
        for (var kept = 0; kept < path.Count; kept++)
        {
            var last = kept == 0 ? null : path[kept - 1];
            if (SetSkip.IsVouchedFor(change.Certificate, validators, last?.Next ?? genesis))
            {
                return change with { Skip = new SetSkip(last?.Header.Height ?? 0, validators) };
            }
        }

        return change;
    }

    /// <summary>Returns the path that a new change ends.</summary>
    internal static IReadOnlyList<ValidatorSetChange> Extend(
        IReadOnlyList<ValidatorSetChange> path, ValidatorSetChange change) =>
        [.. path.TakeWhile(step => change.Skip is not { } skip || step.Header.Height <= skip.TrustedHeight), change];
}
