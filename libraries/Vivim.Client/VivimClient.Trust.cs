using Google.Protobuf;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Stake, evidence, scores and domains.
public sealed partial class VivimClient
{
    private V1.Stake.StakeClient Stake => new(channel);

    private V1.Trust.TrustClient Trust => new(channel);

    /// <summary>Gets the source of the voting power, and all candidates and validators.</summary>
    /// <exception cref="VivimException">TOKENS_MISSING.</exception>
    public Task<V1.ListCandidatesResponse> ListCandidatesAsync(CancellationToken cancellationToken = default) =>
        CallAsync(o => Stake.ListCandidatesAsync(new() { MinHeight = MinHeight }, o), cancellationToken);

    /// <summary>Gets what a did:vivim or a did:key has bonded, and what is unbonding.</summary>
    /// <exception cref="VivimException">TOKENS_MISSING.</exception>
    public Task<V1.GetStakeResponse> GetStakeAsync(Did did, CancellationToken cancellationToken = default) =>
        CallAsync(o => Stake.GetStakeAsync(new() { Did = $"{did}", MinHeight = MinHeight }, o), cancellationToken);

    /// <summary>Hands in evidence of a double signature. The node's cluster keeps it until a block has it.</summary>
    /// <exception cref="VivimException">EVIDENCE_INVALID with the reason, or NO_VALIDATOR_HERE.</exception>
    public Task<V1.SlashResponse> SlashAsync(Evidence evidence, CancellationToken cancellationToken = default)
    {
        var writer = new CanonicalWriter();
        evidence.Encode(writer);
        var request = new V1.SlashRequest { Evidence = ByteString.CopyFrom(writer.Written) };
        return CallAsync(o => Stake.SlashAsync(request, o), cancellationToken);
    }

    /// <summary>Gets a person's score, with the follows that add most to it.</summary>
    /// <param name="maxSources">How many follows to cite, from 0 to 1,000.</param>
    /// <exception cref="VivimException">DID_UNKNOWN: the person is not registered.</exception>
    public Task<V1.ReputationScore> GetScoreAsync(
        Did person, uint maxSources = 0, CancellationToken cancellationToken = default)
    {
        var request = new V1.GetScoreRequest { Did = $"{person}", MaxSources = maxSources, MinHeight = MinHeight };
        return CallAsync(o => Trust.GetScoreAsync(request, o), cancellationToken);
    }

    /// <summary>Gets a did:vivim's domain and linked keys.</summary>
    public Task<V1.GetClaimsResponse> GetClaimsAsync(Did person, CancellationToken cancellationToken = default) =>
        CallAsync(o => Trust.GetClaimsAsync(new() { Did = $"{person}", MinHeight = MinHeight }, o), cancellationToken);

    /// <summary>Finds the person for whom a domain is verified. The answer is the node's claim.</summary>
    /// <exception cref="VivimException">DOMAIN_NOT_VERIFIED, or INVALID_ARGUMENT.</exception>
    public Task<V1.ResolveDomainResponse> ResolveDomainAsync(
        string domain, CancellationToken cancellationToken = default) =>
        CallAsync(o => Trust.ResolveDomainAsync(new() { Domain = domain, MinHeight = MinHeight }, o), cancellationToken);
}
