using System.Collections.Concurrent;
using Google.Protobuf;
using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Loops;
using Vivim.Extensions;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Claims;
using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Trust.Domains;

/// <summary>
/// Checks people's domains in the DNS, and attests them in the name of this cluster's validators. A cluster has one.
/// The chain says what has been attested, so a new incarnation only has to check every claim once more.
/// </summary>
internal sealed class IdentityVerWorker(IChain chain, ValidatorSender sender, DomainSettings settings, TimeProvider clock)
    : ServiceWorker
{
    public const string TypeName = "identityver";

    /// <summary>A request with a person's identifier. The answer is the last finding's reason, in UTF-8.</summary>
    public const string FindingRequest = "domain-finding";

    /// <summary>After an attestation, the next check finds out whether a block has it.</summary>
    private const long ConfirmationMs = 2_000;

    /// <summary>Anybody can claim any name, so this bounds the queries that claims can aim at a name server.</summary>
    private static readonly TimeSpan PausePerClaim = TimeSpan.FromMilliseconds(25);

    private static readonly TimeSpan LongestSleep = TimeSpan.FromMinutes(1);

    private readonly ChainFollower follower = new(TypeName, chain, [LedgerEventType.DomainClaimed]);
    private readonly DomainLookup lookup = settings.CreateLookup(clock);
    private readonly CheckSchedule schedule = new();
    private readonly ConcurrentDictionary<Hash256, string> reasons = new();
    private volatile string status = "has not read the chain yet";

    public override Management Management => Management.Deferrable;

    public override IReadOnlyList<Loop> Loops => [new(TypeName, Step)];

    public override Task<HealthResult> CheckHealth(CancellationToken cancellationToken) =>
        Task.FromResult(new HealthResult(HealthStatus.Healthy, status));

    public override Task<ReadOnlyMemory<byte>> Receive(WorkerMessage message, CancellationToken cancellationToken)
    {
        if (message is not { Type: FindingRequest, Payload.Length: Hash256.Size })
        {
            return base.Receive(message, cancellationToken);
        }

        var reason = reasons.GetValueOrDefault(new Hash256(message.Payload.Span), "");
        return Task.FromResult<ReadOnlyMemory<byte>>(System.Text.Encoding.UTF8.GetBytes(reason));
    }

    private async Task Step(LoopStep step)
    {
        var cancellation = step.Cancellation;
        var tip = await ReadTip(cancellation);
        var whyIdle = settings.WhyOff
            ?? (tip.System.Governance is null ? "the chain has no tokens" : null)
            ?? (ListOwnValidators(tip).Count == 0 ? "this cluster has no validator" : null);
        if (whyIdle is not null)
        {
            status = $"checks no domains, because {whyIdle}";
            await step.Idle(chain.State.WaitAbove(tip.Height, LongestSleep, cancellation));
            return;
        }

        if (follower.NeedsCopy)
        {
            await follower.Copy(
                [ClaimKey.DomainsPrefix], (key, _) => Expect(new Hash256(key.AsSpan(1)), tip), step);
        }

        await follower.TryAdvance(tip.Height, claimed => Expect(claimed.Actor.Identifier, tip), cancellation);
        var due = schedule.ListDue(GetNowMs(tip), AttestDomainsAction.MaxCount);
        step.ReportBacklog(due.Count);
        if (due.Count > 0)
        {
            await Task.WhenAll(Check(due, cancellation), Task.Delay(due.Count * PausePerClaim, clock, cancellation));
        }

        status = $"watches {schedule.Count:N0} claims";

        var sleepMs = Math.Min(schedule.NextDueMs - GetNowMs(tip) ?? long.MaxValue, (long)LongestSleep.TotalMilliseconds);
        if (sleepMs <= 0) return;
        await step.Idle(chain.State.WaitAbove(tip.Height, TimeSpan.FromMilliseconds(sleepMs), cancellation));
    }

    private static V1.DomainAttestation Describe(CheckedClaim check) => new()
    {
        Person = ByteString.CopyFrom(check.Person.Bytes),
        Domain = ByteString.CopyFrom(DomainName.GetHash(check.Claim.Domain).Bytes),
        IsSeen = check.Finding.IsSeen == true,
    };

    private static ulong GetAttestationMs(ChainTip tip) =>
        Invariant.Present(tip.System.Governance, "only a chain with tokens has claims").AttestationMs;

    private void Expect(Hash256 person, ChainTip tip)
    {
        reasons.TryRemove(person, out _);
        schedule.Set(person, GetNowMs(tip));
    }

    private async Task Check(List<Hash256> persons, CancellationToken cancellation)
    {
        var claims = await ReadOpenClaims(persons, cancellation);
        foreach (var ended in persons.Except(claims.Keys))
        {
            schedule.Remove(ended);
            reasons.TryRemove(ended, out _);
        }

        var answers = await lookup.Query([.. claims.Values.Select(claim => claim.Domain)], cancellation);
        var checks = claims.Select(entry => new CheckedClaim(
            entry.Key,
            entry.Value,
            DomainCore.Evaluate(new Did(DidMethod.Vivim, entry.Key), entry.Value.Domain, answers[entry.Value.Domain])));
        await Attest([.. checks], cancellation);
    }

    private async Task<Dictionary<Hash256, DomainClaim>> ReadOpenClaims(
        List<Hash256> persons, CancellationToken cancellation)
    {
        var answer = await chain.State.Read(
            TypeName,
            (state, tip) =>
            {
                var open = new Dictionary<Hash256, DomainClaim>();
                foreach (var person in persons)
                {
                    var claim = DomainClaim.Read(state, new Did(DidMethod.Vivim, person));
                    if (claim is not null && tip.TimeMs < claim.GetAbandonedMs(GetAttestationMs(tip)))
                    {
                        open[person] = claim;
                    }
                }

                return open;
            },
            cancellation);
        return answer.Value;
    }

    private async Task Attest(List<CheckedClaim> checks, CancellationToken cancellation)
    {
        // The chain has moved on during the lookups.
        var basis = (await chain.State.Read(TypeName, sender.ReadBasis, cancellation)).Value;
        var tip = basis.Tip;
        var nowMs = GetNowMs(tip);
        var attestationMs = (long)GetAttestationMs(tip);
        var intervalMs = (long)settings.Interval.TotalMilliseconds;
        foreach (var (person, claim, finding) in checks)
        {
            reasons[person] = finding.Reason;
            schedule.Set(person, nowMs + DomainCore.GetPauseMs(claim, nowMs, intervalMs, attestationMs));
        }

        var sends = new List<Task>();
        foreach (var validator in ListOwnValidators(tip))
        {
            var news = checks.FindAll(
                one => DomainCore.NeedsAttestation(one.Finding, one.Claim, validator, nowMs, attestationMs));
            if (news.Count == 0) continue;
            foreach (var check in news) schedule.Set(check.Person, nowMs + Math.Min(ConfirmationMs, intervalMs));
            var action = new V1.TransactionBody { AttestDomains = new() { Attestations = { news.Select(Describe) } } };
            sends.Add(sender.TrySend(validator, action, basis, cancellation));
        }

        if (sends.Count == 0) return;
        await Task.WhenAll(sends);

        // A validator has one transaction under way at a time.
        await chain.State.WaitAbove(tip.Height, TimeSpan.FromMilliseconds(ConfirmationMs), cancellation);
    }

    private async Task<ChainTip> ReadTip(CancellationToken cancellation) =>
        (await chain.State.Read(TypeName, (_, tip) => tip, cancellation)).Value;

    private List<PublicKey> ListOwnValidators(ChainTip tip) =>
        [.. sender.Keys.Where(key => tip.Validators.IndexOf(key) >= 0)];

    /// <summary>A block is never older than its parent.</summary>
    private long GetNowMs(ChainTip tip) => Math.Max(clock.GetUtcNow().ToUnixTimeMilliseconds(), tip.TimeMs);

    private sealed record CheckedClaim(Hash256 Person, DomainClaim Claim, Finding Finding);
}
