using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Tables;

namespace Vivim.Agents.Reputation;

/// <summary>
/// The people whom a node trusts, and their replies. It grows outwards from the roots by endorsements: a reply together
/// with a follow. So nothing that outsiders do among themselves lets them in. Once built, it is safe to read concurrently.
/// </summary>
[Deterministic]
internal sealed class TrustCircle
{
    /// <summary>The most members beside the roots. It bounds the time and the memory of building a circle.</summary>
    public const int MaxMembers = 5_000;

    /// <summary>
    /// How many people a member who is no root can endorse, so that two deceived members cannot admit a farm.
    /// </summary>
    private const int MaxEndorsements = 20;

    /// <summary>How many people one member's replies vouch for. Those whom they have answered last come first.</summary>
    private const int MaxRecipients = 200;

    private readonly Dictionary<Did, TrustBasis> bases = [];
    private readonly Dictionary<Did, TrustBasis> members = [];
    private readonly Dictionary<Did, List<GivenReply>> replies = [];
    private readonly List<GivenReply> endorsements = [];

    /// <summary>The trusted people, with the basis of each.</summary>
    public IReadOnlyDictionary<Did, TrustBasis> Members => members;

    /// <summary>Computes anybody's standing.</summary>
    public Standing Assess(Did person, AccountFacts account, DateTimeOffset now) =>
        StandingCore.Assess(account, bases.GetValueOrDefault(person), replies.GetValueOrDefault(person) ?? [], now);

    /// <summary>Gives a person a basis, unless they have one. Call it for the strongest basis first.</summary>
    /// <returns>Whether they are trusted now, and were not before. Then <see cref="Add"/> them.</returns>
    public bool Consider(Did person, TrustBasis basis, AccountFacts account, DateTimeOffset now)
    {
        bases.TryAdd(person, basis);
        return !members.ContainsKey(person) && Assess(person, account, now).IsTrusted;
    }

    /// <summary>Makes a person a member.</summary>
    /// <param name="given">Their first reply to each other person, oldest first.</param>
    public void Add(Did member, IReadOnlyList<GivenReply> given)
    {
        members[member] = bases[member];
        var limit = StandingCore.IsRoot(members[member]) ? MaxMembers : MaxEndorsements;
        var endorsed = given.Where(reply => reply.IsFollowing).Take(limit).ToList();
        endorsements.AddRange(endorsed);
        foreach (var reply in endorsed.Union(given.TakeLast(MaxRecipients)))
        {
            var known = replies.GetValueOrDefault(reply.Recipient) ?? [];
            replies[reply.Recipient] =
                [.. known.Append(reply).OrderByDescending(StandingCore.GetPoints).Take(StandingCore.MaxReplies)];
        }
    }

    /// <summary>Lists the outsiders whom a root has endorsed, or two other members.</summary>
    public List<Did> ListEndorsed() =>
    [
        .. from endorsement in endorsements
           where !members.ContainsKey(endorsement.Recipient)
           group members[endorsement.Author] by endorsement.Recipient into endorsers
           where endorsers.Any(StandingCore.IsRoot) || endorsers.Count() >= 2
           select endorsers.Key,
    ];
}
