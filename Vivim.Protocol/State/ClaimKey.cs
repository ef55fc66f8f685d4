using Vivim.Protocol.Keys;

namespace Vivim.Protocol.State;

/// <summary>The state keys of people's domains and linked keys (docs/spec/trust.md).</summary>
public static class ClaimKey
{
    private const byte DomainTag = (byte)'D';
    private const byte OwnerTag = (byte)'n';
    private const byte LinksTag = (byte)'L';

    /// <summary>The common prefix of all <see cref="Domain"/> keys.</summary>
    public static readonly byte[] DomainsPrefix = [DomainTag];

    /// <summary>The domain that a did:vivim claims, and the validators' attestations.</summary>
    public static byte[] Domain(in Did person) => [DomainTag, .. person.Identifier.Bytes];

    /// <summary>The identifier of the did:vivim for which a domain was verified last.</summary>
    /// <param name="domain">The domain's hash.</param>
    public static byte[] Owner(in Hash256 domain) => [OwnerTag, .. domain.Bytes];

    /// <summary>The keys that a did:vivim has linked.</summary>
    public static byte[] Links(in Did person) => [LinksTag, .. person.Identifier.Bytes];
}
