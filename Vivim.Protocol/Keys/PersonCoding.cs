using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Keys;

/// <summary>Encodes a person. That is always a did:vivim, so its identifier is enough.</summary>
internal static class PersonCoding
{
    public static CanonicalWriter Person(this CanonicalWriter writer, in Did person) => writer.Hash(person.Identifier);

    public static Did Person(this ref CanonicalReader reader) => new(DidMethod.Vivim, reader.Hash());
}
