using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Queries;

namespace Vivim.Social.Messaging.Calls;

/// <summary>Sums up all that a device reads before it encrypts to some persons (docs/spec/messages.md#sending-in-one-call).</summary>
internal sealed class KeyVersions(IChainState chain, ChatMessageOptions options, TimeProvider clock)
{
    /// <returns>Nothing if a person's operator has not answered.</returns>
    public async Task<ByteString> Compute(string origin, IReadOnlyList<PersonKeyPackages> persons, CancellationToken cancellation)
    {
        if (persons.Any(person => person.IsUnknown)) return ByteString.Empty;

        var (identities, height) = await chain.FindIdentities(origin, persons.Select(one => Did.Parse(one.Person)), cancellation);
        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var summed = new CanonicalWriter().Bytes(options.ToByteArray());
        foreach (var (person, identity) in persons.Zip(identities))
        {
            // A device's end changes no state.
            var devices = identity.Devices.Where(device => device.UsesMessages && device.IsValidAt(height + 1, nowMs)).ToList();
            summed.Bytes(person.ToByteArray())
                .Bytes(identity.Record?.ToBytes())
                .Bytes(Device.ToState(devices))
                .Bytes(ServiceEndpoint.ToState(identity.Endpoints))
                .U8(identity.Deletion is null ? (byte)0 : (byte)1);
        }

        return ByteString.CopyFrom(Hash256.Of(summed.Written).Bytes);
    }
}
