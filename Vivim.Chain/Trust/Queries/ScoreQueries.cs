using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Scores;
using Vivim.Ledger.State;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Trust.Queries;

/// <summary>Reads the scores that this node's RepuCalc worker computes. Thread-safe.</summary>
public sealed class ScoreQueries
{
    /// <summary>The most followers that an explanation cites.</summary>
    public const int MaxSources = 1_000;

    /// <summary>How long a reader waits for the newest height, before it settles for an earlier round.</summary>
    private static readonly TimeSpan FreshTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan RoundTimeout = TimeSpan.FromSeconds(15);

    private readonly IChain chain;
    private readonly ScoreBoard board;

    internal ScoreQueries(IChain chain, ScoreBoard board)
    {
        this.chain = chain;
        this.board = board;
    }

    /// <summary>
    /// Returns a did:vivim's score in the latest round, without waiting. It is 0 while the node has no scores.
    /// </summary>
    public long GetLatest(Did person) => board.Latest?.Table.GetScore(person.Identifier) ?? 0;

    /// <summary>
    /// Lists the persons that operate a validator, and have at least half of an operator's base. It waits for no round.
    /// </summary>
    public async Task<IReadOnlyList<Did>> ListOperators(CancellationToken cancellation)
    {
        var facts = (await chain.State.Read("operators", ValidatorFacts.Read, cancellation)).Value;
        return [.. facts.Operators.Where(entry => 2 * entry.Value >= ValidatorFacts.OperatorBase).Select(entry => entry.Key)];
    }

    /// <summary>Explains the score of a did:vivim, or of the identity that a did:key signs for.</summary>
    /// <exception cref="CallRefusedException">DID_UNKNOWN, INVALID_ARGUMENT, NOT_READY or OUT_OF_MEMORY.</exception>
    public async Task<V1.ReputationScore> Explain(
        string caller, Did did, uint maxSources, ulong minHeight, CancellationToken cancellation)
    {
        if (maxSources > MaxSources) throw ErrorReason.InvalidArgument.Because($"max_sources is at most {MaxSources}");
        var identity = await chain.Identities.Find(caller, did, prove: false, cancellation);
        if (identity.Value is not { Did: { } person, Record: not null })
        {
            throw ErrorReason.DidUnknown.Because($"{did} is not registered");
        }

        var explained = Describe(await GetRound(minHeight, cancellation), person, (int)maxSources);
        return (await chain.State.Read(caller, (state, _) => AddFollows(explained, person, state), cancellation)).Value;
    }

    private static V1.ReputationScore Describe(ScoreRound round, Did person, int maxSources)
    {
        var table = round.Table;
        var score = table.GetScore(person.Identifier);
        var parts = table.Bases.GetValueOrDefault(person.Identifier);
        var sources = table.ListSources(person.Identifier);
        var cited = sources.OrderByDescending(source => source.Share).Take(maxSources).ToList();
        return new V1.ReputationScore
        {
            Did = $"{person}",
            Score = score,
            Base = parts.Total,
            OperatorBase = parts.Operator,
            DomainBase = parts.Domain,
            StakeBase = parts.Stake,
            Decay = ScoreCore.ComputeDecay(score),
            Sources = { cited.Select(Describe) },
            OtherShares = sources.Sum(source => source.Share) - cited.Sum(source => source.Share),
            Height = round.Height,
            Seeds = (uint)table.Bases.Count,
            Root = $"{table.Root}",
        };
    }

    private static V1.ReputationSource Describe(ScoreSource source) => new()
    {
        Follower = $"{new Did(DidMethod.Vivim, source.Follower)}",
        Score = source.Score,
        Following = (uint)source.Following,
        Share = source.Share,
    };

    /// <summary>The worker keeps no cursors, which would quadruple its memory.</summary>
    private static V1.ReputationScore AddFollows(V1.ReputationScore explained, Did person, IStateReader state)
    {
        explained.Followers = (uint)AccountRecord.FromState(state.Get(StateKey.Account(person))).Followers;
        foreach (var source in explained.Sources)
        {
            if (state.Get(StateKey.Edge(Did.Parse(source.Follower), person)) is { } edge)
            {
                source.Cursor = $"{EdgeRecord.FromBytes(edge).Since}";
            }
        }

        return explained;
    }

    private async Task<ScoreRound> GetRound(ulong minHeight, CancellationToken cancellation) =>
        await board.Reach(Math.Max(minHeight, chain.State.Height), FreshTimeout, cancellation)
        ?? await board.Reach(minHeight, RoundTimeout, cancellation)
        ?? throw ErrorReason.NotReady.Because("the node is still computing the scores");
}
