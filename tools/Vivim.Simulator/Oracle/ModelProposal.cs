using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions.Actions;
using Stage = Vivim.Protocol.V1.ProposalStage;
using VoteChoice = Vivim.Protocol.V1.VoteChoice;

namespace Vivim.Simulator.Oracle;

/// <summary>
/// A proposal as the specification describes it. It keeps every vote, and counts them again whenever asked.
/// </summary>
/// <param name="parameters">As they were when it was proposed.</param>
internal sealed class ModelProposal(
    ulong id,
    Did proposer,
    SubmitProposalAction content,
    IReadOnlyList<Member> electorate,
    IReadOnlyDictionary<string, ulong> parameters,
    ulong slot,
    long timeMs)
{
    private readonly Dictionary<PublicKey, VoteChoice> votes = [];
    private long votingEndMs = timeMs + (long)parameters["votingMs"];
    private long executableMs;

    public ulong Id => id;

    /// <summary>The slot in which it was proposed.</summary>
    public ulong Slot => slot;

    public long GraceMs => (long)Math.Max(parameters["graceMs"], 30 * parameters["blockIntervalMs"]);

    public Did Proposer => proposer;

    public SubmitProposalAction Content => content;

    public Stage Stage { get; set; } = Stage.Voting;

    public bool IsOpen => Stage is Stage.Voting or Stage.Queued;

    private long TimelockMs => (long)parameters["timelockMs"];

    private bool HasQuorum =>
        (UInt128)Count(static _ => true) * 1_000_000 >= (UInt128)parameters["quorumPpm"] * Power.Of(electorate);

    private bool HasTwoThirds => Power.IsMoreThanTwoThirds(Count(choice => choice == VoteChoice.Yes), Power.Of(electorate));

    private bool IsFast => content.IsExpedited && HasTwoThirds;

    private bool NeedsTwoThirds =>
        content.Action is GovernanceAction.Upgrade or GovernanceAction.Slash or GovernanceAction.SwitchVotingPower
        || (content.Action is GovernanceAction.ChangeParameter change && GovernanceModel.OwnParameters.Contains(change.Name));

    public bool IsElector(Did did) => electorate.Any(member => Did.OfKey(member.Key) == did);

    public bool HasVoted(PublicKey key) => votes.ContainsKey(key);

    public bool TakesVotes(ulong atSlot, long nowMs) =>
        Stage == Stage.Voting && (nowMs < votingEndMs || atSlot < slot + 3);

    public bool HasLapsed(long nowMs) => nowMs >= votingEndMs + TimelockMs + GraceMs;

    public bool IsDue(ulong atSlot, long nowMs)
    {
        if (Stage == Stage.Queued) return nowMs >= executableMs || HasLapsed(nowMs);
        return atSlot >= slot + 3 && nowMs >= (IsFast ? timeMs + (long)parameters["expeditedVotingMs"] : votingEndMs);
    }

    public void Vote(PublicKey elector, VoteChoice choice, long nowMs)
    {
        var hadQuorum = HasQuorum;
        votes[elector] = choice;
        var quarter = (long)parameters["votingMs"] / 4;
        if (!hadQuorum && HasQuorum && nowMs + quarter >= votingEndMs) votingEndMs = Math.Max(nowMs, votingEndMs) + quarter;
    }

    /// <summary>Returns the stage that the votes lead to, and begins the timelock.</summary>
    public Stage Close(long nowMs)
    {
        executableMs = nowMs + (IsFast ? TimelockMs / 4 : TimelockMs);
        if (IsFast) return Stage.Queued;
        if (!HasQuorum) return Stage.NoQuorum;
        if (Exceeds(VoteChoice.Veto, "vetoPpm", of: static _ => true)) return Stage.Vetoed;
        var passes = Exceeds(VoteChoice.Yes, "thresholdPpm", of: static choice => choice != VoteChoice.Abstain);
        return passes && (!NeedsTwoThirds || HasTwoThirds) ? Stage.Queued : Stage.Rejected;
    }

    private bool Exceeds(VoteChoice counted, string share, Func<VoteChoice, bool> of) =>
        (UInt128)Count(choice => choice == counted) * 1_000_000 > (UInt128)parameters[share] * Count(of);

    private ulong Count(Func<VoteChoice, bool> counts) =>
        Power.Of(electorate.Where(member => votes.TryGetValue(member.Key, out var choice) && counts(choice)));
}
