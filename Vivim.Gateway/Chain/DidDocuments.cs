using Vivim.Chain.Queries;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Chain;

/// <summary>Shows an identity as a DID document (W3C DID Core 1.0 §5), with its keys as Multikeys.</summary>
internal static class DidDocuments
{
    /// <summary>The document after a height. Null if the identity is not registered.</summary>
    public static DidDocument? Of(FoundIdentity identity, ulong height, long nowMs)
    {
        if (identity is not { Did: { } did, Record: { } record }) return null;
        var devices = identity.Devices.Where(device => device.IsValidAt(height + 1, nowMs)).Select(device => device.Key);
        List<PublicKey> keys = [.. record.RotationKeys.Prepend(record.SigningKey).Union(devices)];
        return new DidDocument
        {
            Context = { "https://www.w3.org/ns/did/v1", "https://w3id.org/security/multikey/v1" },
            Id = $"{did}",
            VerificationMethod = { keys.Select(MethodOf) },
            Authentication = { keys.Where(key => identity.AcceptsTokenOf(key, height + 1, nowMs)).Select(IdOf) },
            AssertionMethod = { IdOf(record.SigningKey) },
            CapabilityInvocation = { record.RotationKeys.Select(IdOf) },
            Service =
            {
                identity.Endpoints.Select((one, i) =>
                    new DidService { Id = $"{did}#service-{i}", Type = one.Type, ServiceEndpoint = one.Uri }),
            },
        };

        string IdOf(PublicKey key) => $"{did}#{MultibaseOf(key)}";

        VerificationMethod MethodOf(PublicKey key) =>
            new() { Id = IdOf(key), Type = "Multikey", Controller = $"{did}", PublicKeyMultibase = MultibaseOf(key) };
    }

    private static string MultibaseOf(PublicKey key) => Messages.DidOf(key)["did:key:".Length..];
}
