using Vivim.Protocol.Identities;

namespace Vivim.Chain.Trust.Domains;

/// <summary>
/// Asks all resolvers about domains. It remembers recent answers, so that many claims to one domain cannot make the
/// validators flood its name servers. Used by one thread at a time.
/// </summary>
internal sealed class DomainLookup(IReadOnlyList<TxtResolver> resolvers, TimeSpan memory, TimeProvider clock)
{
    private readonly Dictionary<string, (long Timestamp, TxtAnswer[] Answers)> recent = [];

    /// <summary>Returns each domain's answers, one of each resolver.</summary>
    public async Task<Dictionary<string, TxtAnswer[]>> Query(
        IReadOnlyCollection<string> domains, CancellationToken cancellation)
    {
        foreach (var (domain, entry) in recent)
        {
            if (clock.GetElapsedTime(entry.Timestamp) >= memory) recent.Remove(domain);
        }

        var missing = domains.Except(recent.Keys).ToList();
        var answers = await Task.WhenAll(missing.Select(domain =>
            Task.WhenAll(resolvers.Select(resolver => resolver.Query(DomainName.GetRecordName(domain), cancellation)))));
        foreach (var (domain, found) in missing.Zip(answers)) recent[domain] = (clock.GetTimestamp(), found);
        return domains.Distinct().ToDictionary(domain => domain, domain => recent[domain].Answers);
    }
}
