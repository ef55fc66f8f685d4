using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Identities;

/// <summary>A key's signature over a DID, for one purpose on one chain. It keeps others from claiming the key.</summary>
public sealed class KeyEndorsement
{
    /// <summary>A validator's key accepts the DID as its operator.</summary>
    public static readonly KeyEndorsement Operator = new(SigningDomain.OperatorConsent);

    /// <summary>A key confirms that the DID's owner holds it.</summary>
    public static readonly KeyEndorsement Link = new(SigningDomain.KeyLink);

    private readonly SigningDomain domain;

    private KeyEndorsement(SigningDomain domain) => this.domain = domain;

    /// <summary>Endorses a DID.</summary>
    public Signature Sign(SigningKey key, in Did did, string chainId) => key.Sign(Frame(did, chainId));

    /// <summary>Whether a signature is the key's endorsement of a DID.</summary>
    public bool Verifies(in Signature signature, in PublicKey key, in Did did, string chainId) =>
        key.Verifies(Frame(did, chainId), signature);

    private byte[] Frame(in Did did, string chainId) =>
        domain.Frame(chainId, [(byte)did.Method, .. did.Identifier.Bytes]);
}
