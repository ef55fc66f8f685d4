using Vivim.Agents.Sightings;
using Vivim.Chain.Queries;
using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using VotingPower = Vivim.Protocol.V1.VotingPower;

namespace Vivim.Agents.Health;

/// <summary>
/// The health agent's part in the exchange between operators. Others' reports only ever become issues without a remedy,
/// so no majority can make this cluster act. Not thread-safe.
/// </summary>
/// <param name="shares">Whether this operator tells what it sees.</param>
internal sealed class NetworkWatch(IChain chain, IValidatorKeys keys, OwnSightings own, ClusterAccess cluster, bool shares)
{
    /// <summary>Tells the lasting sightings, and returns the issues that this operator or enough others see.</summary>
    /// <param name="lasting">The lasting issues of the last check.</param>
    public async Task<List<NetworkIssue>> Check(IReadOnlyList<NetworkIssue> lasting, CancellationToken cancellation)
    {
        if (chain.Genesis.Work is not null) return [];
        var tip = (await chain.State.Read("sightings", (_, tip) => tip, cancellation)).Value;
        if (tip.Validators.Keys.All(keys.All.Contains)) return [];

        // A node that is catching up reads who was silent long ago.
        var seen = await own.Look(tip.Validators, cancellation);
        if (lasting.Any(issue => issue.Kind == IssueKind.NodeBehind)) seen.RemoveAll(IsSilence);
        var told = seen.Where(one => !IsSilence(one) || lasting.Any(issue => issue.Topic == Name(one.Subject))).ToList();
        if (lasting.Any(issue => issue.Kind == IssueKind.ChainStalled)) told.Insert(0, new(SightingKind.ChainStalled, default));
        var tallies = await cluster.ExchangeSightings(shares ? [.. told.Take(SightingReport.MaxSightings)] : [], cancellation);

        var confirmed = tallies.Where(tally => tally.IsConfirmed)
            .Select(tally => new Sighting(tally.Kind, Hash256.FromHex(tally.Subject)));
        List<NetworkIssue> issues = [];
        foreach (var sighting in seen.Where(IsSilence).Union(confirmed))
        {
            var tally = tallies.Find(one => one.Kind == sighting.Kind && one.Subject == $"{sighting.Subject}");
            var issue = sighting.Kind switch
            {
                SightingKind.ValidatorSilent =>
                    await DescribeSilence(sighting, seen.Contains(sighting), tally, tip, cancellation),
                SightingKind.SpamWave => DescribeWave(sighting.Subject),
                _ => new NetworkIssue(IssueKind.NetworkStalled, "other operators see the chain stalled")
                {
                    Topic = "chain",
                    Advice = "check that your validators run, and ask the operators of the others: vivim validators list",
                },
            };
            issues.Add(tally is { HasOthers: true }
                ? issue with { Description = $"{issue.Description}; validators with {tally.Percent} % of the power report that" }
                : issue);
        }

        // Several posts stand for one wave, so one issue tells of the best attested.
        return [.. issues.DistinctBy(issue => issue.Id)];
    }

    private static bool IsSilence(Sighting sighting) => sighting.Kind == SightingKind.ValidatorSilent;

    private static string Name(Hash256 validator) => $"{Did.OfKey(new PublicKey(validator.Bytes))}";

    private NetworkIssue DescribeWave(Hash256 post) => new(IssueKind.SpamWave, $"a wave of spam includes post {post}")
    {
        Topic = "posts",
        Advice = own.Waves.GetValueOrDefault(post) switch
        {
            null => $"your moderation agent has no proposal for it, or you have denied that. To judge it: vivim thread {post}",
            { State: Protocol.V1.DecisionState.Done } wave => $"nothing: decision {wave.Id} has labelled it here",
            var wave => $"review your moderation agent's proposal: vivim agents show {wave.Id}",
        },
    };

    /// <summary>A removal is drafted only if this operator sees the silence too, and enough power does to pass it.</summary>
    private async Task<NetworkIssue> DescribeSilence(
        Sighting sighting, bool isSeenHere, Tally? tally, ChainTip tip, CancellationToken cancellation)
    {
        var key = new PublicKey(sighting.Subject.Bytes);
        var did = Name(sighting.Subject);
        var isOwn = keys.All.Contains(key);
        var canDraft = isSeenHere && !isOwn && tally is { HasQuorum: true }
            && tip.System.Policy.Current == VotingPower.Authority;
        var whose = isOwn ? "your" : "another operator's";
        return new NetworkIssue(IssueKind.ValidatorSilent, $"{whose} validator {did} neither signs nor proposes blocks")
        {
            Topic = did,
            Advice = isOwn
                ? "check its worker, and its node's links: vivim workers list && vivim peers list"
                : "ask its operator to check it. It counts against the third that may fail: vivim validators list",
            Draft = canDraft ? await DraftRemoval(key, tip, cancellation) : "",
        };
    }

    private async Task<string> DraftRemoval(PublicKey silent, ChainTip tip, CancellationToken cancellation)
    {
        var open = (await chain.Validators.List(cancellation)).Proposals
            .FirstOrDefault(one => one.Proposal.Validator == silent && one.Proposal.Power == 0);
        var signers = keys.All.Intersect(tip.Validators.Keys).Except(open?.Proposal.Approvals ?? []).ToList();
        if (signers.Count == 0) return "";
        var action = open is null
            ? $"propose --validator {Did.OfKey(silent)} --power 0"
            : $"approve {Did.OfKey(open.Proposer)} {open.Proposal.Id}";
        return $"vivim validators {action} --key {NodeDiagnosisCore.Quote(keys.GetFile(signers[0]))}";
    }
}
