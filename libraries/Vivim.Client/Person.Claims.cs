using Google.Protobuf;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Domains and linked keys. Only the signing key may send these actions, and no device.
public sealed partial class Person
{
    /// <summary>
    /// Claims a domain instead of any earlier one. Claiming it again makes the validators check at once.
    /// </summary>
    /// <param name="domain">As <see cref="DomainName.Parse"/> returns it. Null withdraws the claim.</param>
    /// <exception cref="VivimException">The node refused, or it failed with DOMAIN_UNKNOWN.</exception>
    public Task<V1.TransactionReceipt> ClaimDomainAsync(string? domain, CancellationToken cancellationToken = default) =>
        ExecuteAsync(new V1.TransactionBody { ClaimDomain = new() { Domain = domain ?? "" } }, cancellationToken);

    /// <summary>Shows on the chain that this person holds another key. That key gets no rights.</summary>
    /// <exception cref="VivimException">The node refused, or it failed with ALREADY_LINKED or TOO_MANY_LINKS.</exception>
    public async Task<V1.TransactionReceipt> LinkKeyAsync(
        SigningKey linked, CancellationToken cancellationToken = default)
    {
        var status = await client.GetStatusAsync(cancellationToken).ConfigureAwait(false);
        var link = new V1.LinkKey
        {
            Key = $"{Did.OfKey(linked.PublicKey)}",
            Signature = ByteString.CopyFrom(KeyEndorsement.Link.Sign(linked, Did, status.ChainId).Bytes),
        };
        return await ExecuteAsync(new V1.TransactionBody { LinkKey = link }, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Removes a linked did:key.</summary>
    /// <exception cref="VivimException">The node refused, or it failed with LINK_UNKNOWN.</exception>
    public Task<V1.TransactionReceipt> UnlinkKeyAsync(Did linked, CancellationToken cancellationToken = default) =>
        ExecuteAsync(new V1.TransactionBody { UnlinkKey = new() { Key = $"{linked}" } }, cancellationToken);

    private static string? WhyClaimFailed(string code) => code switch
    {
        "DOMAIN_UNKNOWN" => "you claim no domain",
        "ALREADY_LINKED" => "you have linked that key already",
        "TOO_MANY_LINKS" => "a person links at most 8 keys; unlink one first",
        "LINK_UNKNOWN" => "you have not linked that key; see: vivim link list",
        _ => null,
    };
}
