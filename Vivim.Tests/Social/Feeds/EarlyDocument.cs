using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Tests.Social.Feeds;

/// <summary>Writes documents of format 1, which the programs only read.</summary>
internal static class EarlyDocument
{
    public static byte[] Write(Did author, ulong nonce, string text) =>
        new CanonicalWriter().Raw("VIVIMDOC\u0001"u8).Hash(author.Identifier).U64(nonce).Hash(default).Text(text).Text("").U32(0).ToArray();
}
