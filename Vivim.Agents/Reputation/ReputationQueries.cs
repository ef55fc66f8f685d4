using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Queries;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Reputation;

/// <summary>Adds standings and rings to RepuCalc's scores. Thread-safe.</summary>
public sealed class ReputationQueries
{
    /// <summary>The most members that a ring names.</summary>
    public const int MaxAccounts = 1_000;

    private const int MaxRings = 20;
    private const int MaxLabels = 10;

    private readonly IChain chain;
    private readonly ScoreQueries scores;
    private readonly AccountReader accounts;
    private readonly TrustSurvey trust;
    private readonly RingSearch rings;
    private readonly TimeProvider clock;

    internal ReputationQueries(
        IChain chain, ScoreQueries scores, AccountReader accounts, TrustSurvey trust, RingSearch rings, TimeProvider clock)
    {
        this.chain = chain;
        this.scores = scores;
        this.accounts = accounts;
        this.trust = trust;
        this.rings = rings;
        this.clock = clock;
    }

    /// <summary>Explains the score and the standing of a did:vivim, or of the identity that a did:key signs for.</summary>
    /// <exception cref="CallRefusedException">As for <see cref="ScoreQueries.Explain"/>, or FEED_BEHIND.</exception>
    public async Task<V1.ReputationScore> Explain(Did person, uint maxSources, CancellationToken cancellation)
    {
        var explained = await scores.Explain("reputation", person, maxSources, minHeight: 0, cancellation);
        var identity = Did.Parse(explained.Did);
        explained.InRing = (await GetAnalysis(cancellation)).IsInRing(identity);
        explained.Standing = (await FindStanding(identity, cancellation)).ToMessage(MaxLabels);
        return explained;
    }

    /// <summary>Lists the 20 largest rings, and the seeds from which the search has started.</summary>
    /// <param name="maxMembers">How many members of each ring to name, and how many seeds.</param>
    public async Task<V1.ListRingsResponse> ListRings(int maxMembers, CancellationToken cancellation) =>
        (await GetAnalysis(cancellation)).ListRings(MaxRings, maxMembers, scores.GetLatest);

    /// <summary>
    /// Computes the standing of a did:vivim, by a few indexed reads. Its age and labels are current, while the circle of
    /// trusted people is shared, and may be a little older. An unregistered one is new, and has no points.
    /// </summary>
    /// <exception cref="CallRefusedException">FEED_BEHIND or NOT_READY, which pass.</exception>
    internal async Task<Standing> FindStanding(Did person, CancellationToken cancellation)
    {
        var circle = await trust.GetCircle(cancellation);
        return circle.Assess(person, await accounts.Read(person, cancellation), clock.GetUtcNow());
    }

    /// <summary>Returns those of some accounts that are in a ring.</summary>
    internal async Task<List<Did>> KeepRingMembers(IEnumerable<Did> candidates, CancellationToken cancellation) =>
        [.. candidates.Where((await GetAnalysis(cancellation)).IsInRing)];

    private async Task<ReputationAnalysis> GetAnalysis(CancellationToken cancellation)
    {
        var height = chain.State.Height;
        return await rings.GetAnalysis(height, (await trust.GetCircle(cancellation)).Members, cancellation);
    }
}
