using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Claims;

/// <summary>A validator has seen a claim's record. That counts until a block time.</summary>
public sealed record Attestation(PublicKey Validator, long UntilMs);

/// <summary>
/// A person's claim to a domain. It lapses by the chain's time alone, so no block has to visit it. Times are in
/// milliseconds.
/// </summary>
/// <param name="ClaimedMs">When it was claimed last.</param>
/// <param name="VerifiedUntilMs">0 if it was never verified.</param>
/// <param name="Attestations">The latest to end comes first.</param>
public sealed record DomainClaim(
    string Domain, long ClaimedMs, long VerifiedUntilMs, IReadOnlyList<Attestation> Attestations)
{
    /// <summary>Returns null if the person claims no domain.</summary>
    public static DomainClaim? Read(IStateReader state, in Did person) =>
        state.Get(ClaimKey.Domain(person)) is { } bytes ? Decode(bytes) : null;

    /// <summary>Returns the person for whom a canonical domain is verified at a time, or null.</summary>
    public static Did? FindOwner(IStateReader state, string domain, long timeMs)
    {
        if (state.Get(ClaimKey.Owner(DomainName.GetHash(domain))) is not { } identifier) return null;
        var person = new Did(DidMethod.Vivim, new Hash256(identifier));
        return Read(state, person) is { } claim && claim.Domain == domain && claim.IsVerifiedAt(timeMs) ? person : null;
    }

    /// <summary>Decodes a state value.</summary>
    public static DomainClaim Decode(ReadOnlySpan<byte> value)
    {
        var reader = new CanonicalReader(value);
        var claim = new DomainClaim(reader.Text(DomainName.MaxLength), reader.I64(), reader.I64(), []);
        var attestations = new Attestation[reader.Count(ValidatorSet.MaxValidators, PublicKey.Size)];
        for (var i = 0; i < attestations.Length; i++)
        {
            attestations[i] = new Attestation(StateList.DecodeKey(ref reader), reader.I64());
        }

        return claim with { Attestations = attestations };
    }

    /// <summary>Whether the domain is the person's at a block time.</summary>
    public bool IsVerifiedAt(long timeMs) => timeMs < VerifiedUntilMs;

    /// <summary>Returns until when a validator's attestation counts, or 0.</summary>
    public long GetAttestedUntil(PublicKey validator) =>
        Attestations.FirstOrDefault(attestation => attestation.Validator == validator)?.UntilMs ?? 0;

    /// <summary>Returns the time from which validators no longer check the claim, until it is made again.</summary>
    public long GetAbandonedMs(ulong attestationMs) => Math.Max(ClaimedMs, VerifiedUntilMs) + (long)attestationMs;

    /// <summary>
    /// Replaces a validator's attestation. The claim is verified for as long as more than a third of the power attests
    /// it, since that includes a correct validator.
    /// </summary>
    /// <param name="untilMs">0 takes the attestation back.</param>
    internal DomainClaim Attest(PublicKey validator, long untilMs, ValidatorSet validators, long nowMs)
    {
        var powers = validators.List().ToDictionary(member => member.Key, member => member.Power);
        var attestations = Attestations.Where(attestation => attestation.Validator != validator)
            .Append(new Attestation(validator, untilMs))
            .Where(attestation => attestation.UntilMs > nowMs && powers.ContainsKey(attestation.Validator))
            .OrderByDescending(attestation => attestation.UntilMs)
            .ToList();

        var power = 0UL;
        foreach (var attestation in attestations)
        {
            power += powers[attestation.Validator];
            if (validators.IsOneCorrect(power))
            {
                return this with { VerifiedUntilMs = attestation.UntilMs, Attestations = attestations };
            }
        }

        return this with { VerifiedUntilMs = Math.Min(VerifiedUntilMs, nowMs), Attestations = attestations };
    }

    internal void Write(WriteSet state, in Did person)
    {
        var writer = new CanonicalWriter().Text(Domain).I64(ClaimedMs).I64(VerifiedUntilMs).U32((uint)Attestations.Count);
        foreach (var attestation in Attestations) writer.Raw(attestation.Validator.Bytes).I64(attestation.UntilMs);
        state.Set(ClaimKey.Domain(person), writer.ToArray());
    }
}
