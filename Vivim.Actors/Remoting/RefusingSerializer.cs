using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace Vivim.Actors.Remoting;

/// <summary>
/// Replaces an unneeded Akka.NET serializer under the same id, and refuses to read or write.
/// The replaced serializers deploy actors, or create objects of any type that a message names.
/// The setting <c>id</c> selects the serializer to replace.
/// </summary>
public sealed class RefusingSerializer : SerializerWithStringManifest
{
    private readonly RefusedMessages refused;

    public RefusingSerializer(ExtendedActorSystem system, Config config)
        : base(system)
    {
        Identifier = config.GetInt("id");
        refused = RefusedMessages.Of(system);
    }

    public override int Identifier { get; }

    /// <exception cref="RefusedFormException">Always: nothing is sent in this form.</exception>
    public override string Manifest(object o) =>
        throw new RefusedFormException($"{o.GetType()} has no form in which it can be sent: the serializer {Identifier} is off");

    /// <exception cref="RefusedFormException">Always: nothing is sent in this form.</exception>
    public override byte[] ToBinary(object obj) =>
        throw new RefusedFormException($"{obj.GetType()} has no form in which it can be sent: the serializer {Identifier} is off");

    /// <exception cref="RefusedFormException">Always: nothing is read in this form.</exception>
    public override object FromBinary(byte[] bytes, string? manifest)
    {
        var refusal = InboundRefusal.OfForm(Identifier, manifest ?? "");
        refused.Add(refusal);
        throw new RefusedFormException(refusal.What);
    }
}
