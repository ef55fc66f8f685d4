using Vivim.Chain.Queries;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Reputation;

/// <summary>
/// Answers from the present follows. It analyzes them on demand, and again only after a change. Thread-safe.
/// </summary>
public sealed class ReputationQueries
{
    /// <summary>The most followers that an explanation cites, and the most members that a ring names.</summary>
    public const int MaxAccounts = 1_000;

    private const int MaxRings = 20;

    private readonly IChain chain;
    private readonly ReputationSettings settings;
    private readonly CancellationToken stopping;
    private readonly Lock gate = new();
    private Task<ReputationAnalysis>? latest;

    internal ReputationQueries(IChain chain, ReputationSettings settings, CancellationToken stopping)
    {
        this.chain = chain;
        this.settings = settings;
        this.stopping = stopping;
    }

    /// <summary>Computes and explains the score of a did:vivim, or of the identity that a did:key signs for.</summary>
    /// <exception cref="CallRefusedException">DID_UNKNOWN.</exception>
    public async Task<V1.ReputationScore> Explain(Did person, int maxSources, CancellationToken cancellation)
    {
        var identity = await chain.Identities.Find("reputation", person, prove: false, cancellation);
        if (identity.Value is not { Did: { } registered, Record: not null })
            throw ErrorReason.DidUnknown.Because($"{person} is not registered");
        return (await GetAnalysis(cancellation)).Explain(registered, maxSources);
    }

    /// <summary>Lists the 20 largest rings.</summary>
    public async Task<V1.ListRingsResponse> ListRings(int maxMembers, CancellationToken cancellation) =>
        (await GetAnalysis(cancellation)).ListRings(MaxRings, maxMembers);

    /// <summary>Returns those of some accounts that are in a ring.</summary>
    internal async Task<List<Did>> KeepRingMembers(IEnumerable<Did> accounts, CancellationToken cancellation) =>
        [.. accounts.Where((await GetAnalysis(cancellation)).IsInRing)];

    /// <summary>Callers share one analysis, which goes on if they leave.</summary>
    private async Task<ReputationAnalysis> GetAnalysis(CancellationToken cancellation)
    {
        var height = chain.State.Height;
        var known = StartUnlessRunning(outdated: null);
        var analysis = await known.WaitAsync(cancellation);
        if (analysis.Snapshot.Height >= height || await analysis.Snapshot.IsCurrent(chain, cancellation)) return analysis;
        return await StartUnlessRunning(outdated: known).WaitAsync(cancellation);
    }

    private Task<ReputationAnalysis> StartUnlessRunning(Task<ReputationAnalysis>? outdated)
    {
        lock (gate)
        {
            if (latest is null or { IsFaulted: true } or { IsCanceled: true } || latest == outdated) latest = Analyze();
            return latest;
        }
    }

    private async Task<ReputationAnalysis> Analyze()
    {
        var snapshot = await FollowSnapshot.Read(chain, stopping);
        return await Task.Factory.StartNew(
            () => new ReputationAnalysis(snapshot, settings.Seeds),
            stopping,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }
}
