using Vivim.Chain.Queries;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Social.Feeds;
using Vivim.Social.Tables;

namespace Vivim.Agents.Reputation;

/// <summary>Reads what a standing needs of single accounts. It needs no history of the chain. Thread-safe.</summary>
internal sealed class AccountReader(IChain chain, IConductIndex conduct)
{
    private const string Caller = "reputation";

    /// <summary>The rows of one read. The ledger commits nothing meanwhile.</summary>
    private const int PageSize = 2_000;

    /// <summary>Among how many of the oldest accounts the founder is sought.</summary>
    private const int MaxOldest = 100;

    private volatile List<Did> oldest = [];

    public async Task<AccountFacts> Read(Did person, CancellationToken cancellation) =>
        new(await FindRegistration(person, cancellation), await conduct.Read(person, cancellation));

    /// <inheritdoc cref="IConductIndex.ListReplies"/>
    public Task<List<GivenReply>> ListReplies(Did author, CancellationToken cancellation) =>
        conduct.ListReplies(author, cancellation);

    /// <summary>
    /// Finds the oldest account that has posted or followed, and has a clean record. That is most likely whoever started
    /// the chain, and no later account can take the place by anything that it does.
    /// </summary>
    /// <returns>Null until somebody has answered or followed that account.</returns>
    public async Task<Did?> FindFounder(IReadOnlySet<Did> agents, CancellationToken cancellation)
    {
        foreach (var person in (await ListOldest(cancellation)).Where(person => !agents.Contains(person)))
        {
            var record = await conduct.Read(person, cancellation);
            var account = AccountRecord.FromState(await Get(StateKey.Account(person), cancellation));
            if (record is { IsGone: true } or { Labels.Count: > 0 }) continue;
            if (record.HasPosted || account.Following > 0) return record.IsAnswered || account.Followers > 0 ? person : null;
        }

        return null;
    }

    private async Task<Registration?> FindRegistration(Did person, CancellationToken cancellation)
    {
        if (await Get(StateKey.Identity(person), cancellation) is not { } identity) return null;
        var height = IdentityRecord.FromBytes(identity).RegistrationHeight;
        var timeMs = await ReadTimeMs(height, cancellation);
        var isEstimate = timeMs == 0;
        if (isEstimate) timeMs = await EstimateTimeMs(height, cancellation);
        return new Registration(height, DateTimeOffset.FromUnixTimeMilliseconds(timeMs), isEstimate);
    }

    /// <summary>The oldest block is the closest one. Right after a snapshot there is none, and the tip has to do.</summary>
    private async Task<long> EstimateTimeMs(ulong height, CancellationToken cancellation)
    {
        var first = (await chain.Status.Read(cancellation)).Oldest;
        if (first > height && await ReadTimeMs(first, cancellation) is > 0 and var firstMs)
        {
            return StandingCore.EstimateTimeMs(height, chain.Genesis.Time, first, firstMs);
        }

        var tip = (await chain.State.Read(Caller, (_, tip) => tip, cancellation)).Value;
        return StandingCore.EstimateTimeMs(height, chain.Genesis.Time, tip.Height, tip.TimeMs);
    }

    /// <summary>The state has no order of age. But a full list never changes, so a large state is read only once.</summary>
    private async Task<List<Did>> ListOldest(CancellationToken cancellation)
    {
        if (oldest.Count == MaxOldest) return oldest;
        List<(ulong Height, Did Person)> found = [];
        var prefix = StateKey.IdentitiesPrefix([]);
        for (var after = prefix; after is not null;)
        {
            var page = (await chain.State.Range(Caller, prefix, after, PageSize, cancellation)).Value;
            found.AddRange(page.Select(
                row => (IdentityRecord.FromBytes(row.Value).RegistrationHeight, StateKey.ParseIdentity(row.Key))));
            found = [.. found.OrderBy(account => account.Height).Take(MaxOldest)];
            after = page.Count == PageSize ? page[^1].Key : null;
        }

        return oldest = found.ConvertAll(account => account.Person);
    }

    private async Task<byte[]?> Get(byte[] key, CancellationToken cancellation) =>
        (await chain.State.Get(Caller, [key], cancellation)).Value[0];

    private async Task<long> ReadTimeMs(ulong height, CancellationToken cancellation) =>
        (await chain.Blocks.TimesOf(Caller, [height], cancellation))[height];
}
