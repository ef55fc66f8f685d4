namespace Vivim.Protocol.Encoding;

/// <summary>Encodes a flag as the byte 0 or 1.</summary>
internal static class FlagCoding
{
    public static CanonicalWriter Flag(this CanonicalWriter writer, bool flag) => writer.U8(flag ? (byte)1 : (byte)0);

    public static bool Flag(this ref CanonicalReader reader) =>
        reader.U8() is <= 1 and var flag ? flag == 1 : throw new MalformedException(
            $"the byte at {reader.Position - 1} is neither 0 nor 1");
}
