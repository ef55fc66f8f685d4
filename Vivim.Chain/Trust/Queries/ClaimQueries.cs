using Vivim.Actors.Messaging;
using Vivim.Actors.Workers;
using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Domains;
using Vivim.Extensions;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Claims;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Trust.Queries;

/// <summary>Reads people's domains and linked keys, as trust.proto describes. Thread-safe.</summary>
public sealed class ClaimQueries(IChain chain, WorkerBus bus, TimeProvider clock)
{
    private static readonly TimeSpan FindingTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Reads a did:vivim's claims.</summary>
    public async Task<V1.GetClaimsResponse> GetClaims(string caller, Did person, CancellationToken cancellation)
    {
        var claims = (await chain.State.Read(caller, (state, tip) => ReadClaims(state, tip, person), cancellation)).Value;
        if (claims.Domain is { Status: not V1.DomainStatus.Verified } domain)
        {
            domain.Finding = await AskForFinding(person, cancellation);
        }

        return claims;
    }

    /// <summary>Finds the person for whom a domain is verified.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT or DOMAIN_NOT_VERIFIED.</exception>
    public async Task<V1.ResolveDomainResponse> Resolve(string caller, string text, CancellationToken cancellation)
    {
        var domain = DomainName.Parse(text) ?? throw ErrorReason.InvalidArgument.Because(
            $"'{PrintableText.Of(text, 80)}' is not a domain, which has {DomainName.Form}");
        var answer = await chain.State.Read(
            caller, (state, tip) => DomainClaim.FindOwner(state, domain, tip.TimeMs), cancellation);
        return answer.Value is { } person
            ? new V1.ResolveDomainResponse { Did = $"{person}", Domain = domain, Height = answer.Height }
            : throw ErrorReason.DomainNotVerified.Because($"{domain} is verified for nobody");
    }

    private static V1.GetClaimsResponse ReadClaims(IStateReader state, ChainTip tip, Did person) => new()
    {
        Height = tip.Height,
        Domain = DomainClaim.Read(state, person) is { } claim ? Describe(claim, person, tip) : null,
        LinkedKeys = { LinkedKeys.Read(state, person).Select(key => $"{Did.OfKey(key)}") },
    };

    private static V1.DomainEntry Describe(DomainClaim claim, Did person, ChainTip tip)
    {
        var attesters = claim.Attestations.Where(one => tip.TimeMs < one.UntilMs).Select(one => one.Validator)
            .ToHashSet();
        return new V1.DomainEntry
        {
            Domain = claim.Domain,
            Status = GetStatus(claim, tip),
            VerifiedUntilMs = claim.VerifiedUntilMs,
            AttestedPower = tip.Validators.SumPower(attesters.Contains),
            NeededPower = (tip.Validators.TotalPower / 3) + 1,
            RecordName = DomainName.GetRecordName(claim.Domain),
            RecordText = DomainName.GetRecordText(person),
        };
    }

    private static V1.DomainStatus GetStatus(DomainClaim claim, ChainTip tip)
    {
        if (claim.IsVerifiedAt(tip.TimeMs)) return V1.DomainStatus.Verified;
        var isAbandoned = tip.TimeMs >= claim.GetAbandonedMs(tip.System.Governance?.AttestationMs ?? 0);
        return claim.VerifiedUntilMs <= claim.ClaimedMs && !isAbandoned
            ? V1.DomainStatus.Pending
            : V1.DomainStatus.Lapsed;
    }

    /// <returns>Empty if the worker has none, or does not answer.</returns>
    private async Task<string> AskForFinding(Did person, CancellationToken cancellation)
    {
        var request = new WorkerMessage(
            Id: $"{Guid.NewGuid():n}",
            From: nameof(ClaimQueries),
            To: new WorkerId(IdentityVerWorker.TypeName, 0).ToString(),
            IdentityVerWorker.FindingRequest,
            person.Identifier.ToArray(),
            MessagePriority.Low,
            FindingTimeout,
            CorrelationId: null,
            clock.GetUtcNow());
        try
        {
            var answer = await bus.Request(request).WaitAsync(cancellation);
            return System.Text.Encoding.UTF8.GetString(answer.Payload.Span);
        }
        catch (WorkerRequestException)
        {
            return "";
        }
    }
}
