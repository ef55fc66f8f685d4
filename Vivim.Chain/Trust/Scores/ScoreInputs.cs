using Vivim.Ledger.Execution.Claims;
using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.Graphs;
using Vivim.Protocol;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Trust.Scores;

/// <summary>
/// Mirrors the follows, delegations and domains. Rows and events both state absolute values, so a copy of a moving
/// state, followed by the events since the copy began, equals a replay from the genesis. Used by one thread at a time.
/// </summary>
internal sealed class ScoreInputs
{
    private const long DomainBase = 400;
    private const ulong UnitsPerStakeBase = 1_000 * TokenAmount.UnitsPerViv;

    /// <summary>The rows of the state that a copy needs.</summary>
    public static readonly IReadOnlyList<byte[]> Prefixes =
        [StateKey.EdgesPrefix, [StakeKey.HoldingsTag, (byte)DidMethod.Vivim], ClaimKey.DomainsPrefix];

    /// <summary>The events that change those rows.</summary>
    public static readonly IReadOnlyList<LedgerEventType> EventTypes =
    [
        LedgerEventType.Followed, LedgerEventType.Unfollowed, LedgerEventType.Delegated, LedgerEventType.Undelegated,
        LedgerEventType.DomainClaimed, LedgerEventType.DomainAttested,
    ];

    private readonly Dictionary<(Hash256 Person, PublicKey Validator), ulong> shares = [];
    private readonly Dictionary<Hash256, (Hash256 Parent, long UntilMs)> domains = [];

    public FollowGraph Follows { get; } = new();

    /// <summary>The accounts of the graph, and the delegations and domains, each of which may add one.</summary>
    public long EntryCount => (long)Follows.Count + shares.Count + domains.Count;

    /// <summary>Takes a row that has one of the <see cref="Prefixes"/>.</summary>
    public void Copy(byte[] key, byte[] value)
    {
        var person = new Hash256(key.AsSpan(^Hash256.Size));
        if (StateKey.IsEdge(key))
        {
            var (follower, followee) = StateKey.ParseEdge(key);
            Follows.Set(follower.Identifier, followee.Identifier, follows: true);
        }
        else if (key[0] == StakeKey.HoldingsTag)
        {
            foreach (var (validator, held) in Holdings.FromState(value).Delegations) shares[(person, validator)] = held;
        }
        else if (DomainClaim.Decode(value) is { VerifiedUntilMs: > 0 } claim)
        {
            domains[person] = (DomainName.GetParentHash(claim.Domain), claim.VerifiedUntilMs);
        }
    }

    /// <summary>Takes the next event. It ignores other types than <see cref="EventTypes"/>.</summary>
    public void Apply(LedgerEvent happened)
    {
        var actor = happened.Actor.Identifier;
        var subject = happened.Subject.Identifier;
        var detail = happened.Detail.GetValueOrDefault();
        switch (happened.Type)
        {
            case LedgerEventType.Followed or LedgerEventType.Unfollowed:
                Follows.Set(actor, subject, follows: happened.Type == LedgerEventType.Followed);
                break;
            case LedgerEventType.Delegated or LedgerEventType.Undelegated when happened.Actor.Method == DidMethod.Vivim:
                if (detail.Extra == 0) shares.Remove((actor, happened.Subject.Key));
                else shares[(actor, happened.Subject.Key)] = detail.Extra;
                break;
            case LedgerEventType.DomainClaimed when detail.Amount == 0:
                domains.Remove(subject);
                break;
            case LedgerEventType.DomainAttested:
                domains[subject] = (detail.Target, (long)detail.Amount);
                break;
        }
    }

    /// <summary>Computes the bases that are not zero.</summary>
    /// <param name="facts">Of the height up to which the events have been applied.</param>
    public Dictionary<Hash256, ScoreBase> ComputeBases(ValidatorFacts facts)
    {
        var bases = facts.Operators.ToDictionary(
            entry => entry.Key.Identifier, entry => new ScoreBase(entry.Value, 0, 0));
        var verified = domains.Where(domain => facts.TimeMs < domain.Value.UntilMs);
        foreach (var siblings in verified.GroupBy(domain => domain.Value.Parent, domain => domain.Key))
        {
            var part = DomainBase / siblings.Count();
            if (part == 0) continue;
            foreach (var person in siblings) bases[person] = bases.GetValueOrDefault(person) with { Domain = part };
        }

        var bonded = shares.AggregateBy(
            entry => entry.Key.Person,
            0UL,
            (sum, entry) =>
                facts.Pools.TryGetValue(entry.Key.Validator, out var pool) ? sum + pool.GetValue(entry.Value) : sum);
        foreach (var (person, units) in bonded.Where(entry => entry.Value >= UnitsPerStakeBase))
        {
            bases[person] = bases.GetValueOrDefault(person) with { Stake = (long)(units / UnitsPerStakeBase) };
        }

        return bases;
    }
}
