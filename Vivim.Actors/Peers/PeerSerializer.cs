using Akka.Actor;
using Google.Protobuf;
using Vivim.Actors.Serialization;
using Vivim.Protocol.Peers;

namespace Vivim.Actors.Peers;

/// <summary>Serializes a <see cref="PeerEnvelope"/> sent between the members of a cluster.</summary>
public sealed class PeerSerializer(ExtendedActorSystem system)
    : ManifestSerializer(system, SerializerId.Peers, [MessageForm.Of<PeerEnvelope>("envelope/1", Write, Read)])
{
    internal static byte[] Write(PeerEnvelope envelope) => new V1.PeerEnvelope
    {
        Peer = envelope.Peer.Value,
        Channel = envelope.Channel,
        Bytes = UnsafeByteOperations.UnsafeWrap(envelope.Bytes),
    }.ToByteArray();

    internal static PeerEnvelope Read(byte[] bytes)
    {
        var message = V1.PeerEnvelope.Parser.ParseFrom(bytes);
        return new PeerEnvelope(new PeerId(message.Peer), message.Channel, message.Bytes.Memory);
    }
}
