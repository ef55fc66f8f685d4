using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.State;

/// <summary>The fields that the social records share. A person is always a did:vivim, so its identifier is enough.</summary>
internal static class SocialCoding
{
    public static CanonicalWriter Person(this CanonicalWriter writer, in Did person) => writer.Hash(person.Identifier);

    public static Did Person(this ref CanonicalReader reader) => new(DidMethod.Vivim, reader.Hash());

    public static CanonicalWriter Cursor(this CanonicalWriter writer, EventCursor cursor) => writer.U64(cursor.Height).U32(cursor.Index);

    public static EventCursor Cursor(this ref CanonicalReader reader) => new(reader.U64(), reader.U32());

    public static CanonicalWriter Flag(this CanonicalWriter writer, bool flag) => writer.U8(flag ? (byte)1 : (byte)0);

    public static bool Flag(this ref CanonicalReader reader) =>
        reader.U8() is <= 1 and var flag ? flag == 1 : throw new MalformedException(
            $"the byte at {reader.Position - 1} is neither 0 nor 1");

    /// <summary>Checks that a value has taken all the bytes.</summary>
    public static T Whole<T>(T value, ref CanonicalReader reader)
    {
        reader.End();
        return value;
    }
}
