using Vivim.Protocol.Encoding;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.State;

/// <summary>The fields that the social records share.</summary>
internal static class SocialCoding
{
    public static CanonicalWriter Cursor(this CanonicalWriter writer, EventCursor cursor) => writer.U64(cursor.Height).U32(cursor.Index);

    public static EventCursor Cursor(this ref CanonicalReader reader) => new(reader.U64(), reader.U32());

    /// <summary>Checks that a value has taken all the bytes.</summary>
    public static T Whole<T>(T value, ref CanonicalReader reader)
    {
        reader.End();
        return value;
    }
}
