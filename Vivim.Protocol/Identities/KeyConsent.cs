using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Identities;

/// <summary>
/// A key's agreement to sign for an identity (docs/spec/keys.md). A key signs for one identity only.
/// Without consent, anybody could claim the new key of a waiting undo, and so make that undo fail.
/// </summary>
public static class KeyConsent
{
    /// <summary>Agrees that the key may sign for a did:vivim on one chain.</summary>
    public static Signature Sign(SigningKey key, in Did identity, string chainId) => key.Sign(Frame(identity, chainId));

    /// <summary>Whether a signature is the key's consent.</summary>
    public static bool Verifies(in Signature consent, in PublicKey key, in Did identity, string chainId) =>
        key.Verifies(Frame(identity, chainId), consent);

    private static byte[] Frame(in Did identity, string chainId) => SigningDomain.KeyConsent.Frame(chainId, identity.Identifier.Bytes);
}
