using Vivim.Ledger.Execution.Claims;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Chain.Trust.Domains;

/// <summary>The result of checking a claim.</summary>
/// <param name="IsSeen">
/// Null if the resolvers have not settled it. An earlier attestation then runs out by itself.
/// </param>
/// <param name="Reason">
/// A sentence for the claimant. It quotes nothing of the answers but DIDs, and names no resolver.
/// </param>
internal sealed record Finding(bool? IsSeen, string Reason);

/// <summary>Decides what DNS answers mean for a claim, what to attest, and when to check again.</summary>
internal static class DomainCore
{
    /// <summary>The shortest time between two checks of a claim, unless the interval is shorter.</summary>
    public const long MinPauseMs = 5_000;

    /// <param name="answers">One of each resolver. All must agree.</param>
    public static Finding Evaluate(Did person, string domain, IReadOnlyList<TxtAnswer> answers)
    {
        var name = DomainName.GetRecordName(domain);
        if (answers.FirstOrDefault(answer => answer.Failure is not null) is { } failed)
        {
            return new Finding(IsSeen: null, $"a resolver {failed.Failure} for {name}");
        }

        var named = ListNamed(answers[0]);
        if (!answers.All(answer => ListNamed(answer).SequenceEqual(named)))
        {
            return new Finding(
                IsSeen: null, $"the resolvers contradict each other about {name}; a change may still be spreading");
        }

        return named switch
        {
            [] => new Finding(false, $"{name} has no TXT record that begins with {DomainName.RecordPrefix}"),
            [var only] when only == $"{person}" => new Finding(true, $"the TXT record of {name} is right"),
            [var only] when Did.TryParse(only, out var other) =>
                new Finding(false, $"the TXT record of {name} names {other}"),
            [_] => new Finding(false, $"the TXT record of {name} names no valid DID"),
            _ => new Finding(false, $"the TXT records of {name} contradict each other: keep only one"),
        };
    }

    /// <summary>
    /// Whether a validator must tell the chain. It renews an attestation once half of its time is over.
    /// </summary>
    public static bool NeedsAttestation(
        Finding finding, DomainClaim claim, PublicKey validator, long nowMs, long attestationMs)
    {
        var leftMs = claim.GetAttestedUntil(validator) - nowMs;
        return finding.IsSeen switch
        {
            true => leftMs < attestationMs / 2,
            false => leftMs > 0,
            null => false,
        };
    }

    /// <summary>
    /// Returns the time until the next check.
    /// A fresh claim is checked often, because people set the record after claiming.
    /// </summary>
    public static long GetPauseMs(DomainClaim claim, long nowMs, long intervalMs, long attestationMs)
    {
        var longest = Math.Min(intervalMs, attestationMs / 4);
        if (claim.IsVerifiedAt(nowMs)) return longest;
        return Math.Min(longest, Math.Max(MinPauseMs, (nowMs - claim.ClaimedMs) / 4));
    }

    private static List<string> ListNamed(TxtAnswer answer) =>
    [
        .. answer.Texts
            .Select(text => text.Trim().Trim('"').ToLowerInvariant())
            .Where(text => text.StartsWith(DomainName.RecordPrefix, StringComparison.Ordinal))
            .Select(text => text[DomainName.RecordPrefix.Length..].Trim())
            .Distinct()
            .Order(StringComparer.Ordinal),
    ];
}
