using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Trust.Queries;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Reputation;

/// <summary>
/// Adds rings to RepuCalc's scores. It analyzes the follows on demand, and again only after a change. Thread-safe.
/// </summary>
public sealed class ReputationQueries
{
    /// <summary>The most members that a ring names.</summary>
    public const int MaxAccounts = 1_000;

    private const int MaxRings = 20;

    private readonly IChain chain;
    private readonly ScoreQueries scores;
    private readonly ReputationSettings settings;
    private readonly CancellationToken stopping;
    private readonly Lock gate = new();
    private Task<ReputationAnalysis>? latest;

    internal ReputationQueries(IChain chain, ScoreQueries scores, ReputationSettings settings, CancellationToken stopping)
    {
        this.chain = chain;
        this.scores = scores;
        this.settings = settings;
        this.stopping = stopping;
    }

    /// <summary>Creates the queries of a node.</summary>
    internal static ReputationQueries Start(PartContext node) => new(
        node.Offers.Require<IChain>(),
        node.Offers.Require<ScoreQueries>(),
        ReputationSettings.From(node.Settings),
        node.Stopping);

    /// <summary>Explains the score of a did:vivim, or of the identity that a did:key signs for.</summary>
    /// <exception cref="CallRefusedException">As for <see cref="ScoreQueries.Explain"/>.</exception>
    public async Task<V1.ReputationScore> Explain(Did person, uint maxSources, CancellationToken cancellation)
    {
        var explained = await scores.Explain("reputation", person, maxSources, minHeight: 0, cancellation);
        explained.InRing = (await GetAnalysis(cancellation)).IsInRing(Did.Parse(explained.Did));
        return explained;
    }

    /// <summary>Lists the 20 largest rings.</summary>
    public async Task<V1.ListRingsResponse> ListRings(int maxMembers, CancellationToken cancellation) =>
        (await GetAnalysis(cancellation)).ListRings(MaxRings, maxMembers, scores.GetLatest);

    /// <summary>Returns those of some accounts that are in a ring.</summary>
    internal async Task<List<Did>> KeepRingMembers(IEnumerable<Did> accounts, CancellationToken cancellation) =>
        [.. accounts.Where((await GetAnalysis(cancellation)).IsInRing)];

    /// <summary>Callers share one analysis, which goes on if they leave.</summary>
    private async Task<ReputationAnalysis> GetAnalysis(CancellationToken cancellation)
    {
        var height = chain.State.Height;
        var seeds = settings.Seeds.Union(await scores.ListOperators(cancellation)).ToHashSet();
        var known = StartUnlessRunning(outdated: null, seeds);
        var analysis = await known.WaitAsync(cancellation);
        var isCurrent = seeds.SetEquals(analysis.Seeds)
            && (analysis.Snapshot.Height >= height || await analysis.Snapshot.IsCurrent(chain, cancellation));
        return isCurrent ? analysis : await StartUnlessRunning(outdated: known, seeds).WaitAsync(cancellation);
    }

    private Task<ReputationAnalysis> StartUnlessRunning(Task<ReputationAnalysis>? outdated, IReadOnlySet<Did> seeds)
    {
        lock (gate)
        {
            if (latest is null or { IsFaulted: true } or { IsCanceled: true } || latest == outdated) latest = Analyze(seeds);
            return latest;
        }
    }

    private async Task<ReputationAnalysis> Analyze(IReadOnlySet<Did> seeds)
    {
        var snapshot = await FollowSnapshot.Read(chain, stopping);
        return await Task.Factory.StartNew(
            () => new ReputationAnalysis(snapshot, seeds),
            stopping,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }
}
