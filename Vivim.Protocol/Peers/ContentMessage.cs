using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Peers;

/// <summary>What a <see cref="ContentMessage"/> says. docs/spec/content.md describes the answers.</summary>
public enum ContentMessageKind : byte
{
    /// <summary>Asks what the peer holds of the files.</summary>
    Holdings = 1,

    /// <summary>Asks as <see cref="Holdings"/> does, and restarts the files' grace periods.</summary>
    Keep = 2,

    /// <summary>Asks for a file's size and nodes.</summary>
    Tree = 3,

    /// <summary>Asks for a leaf.</summary>
    Leaf = 4,

    /// <summary>Tells the peer that it has sent a wrong leaf. It has no answer.</summary>
    Blame = 5,

    /// <summary>
    /// Tells a member that a file has a new pin. With an id, it asks for a copy from the sender, and is answered once
    /// that is stored.
    /// </summary>
    Wanted = 6,

    /// <summary>Answers the request of the same id.</summary>
    Answer = 7,

    /// <summary>Answers that the peer lacks what the request asks for.</summary>
    Nothing = 8,

    /// <summary>Answers that the peer is busy, or cannot tell now.</summary>
    Unavailable = 9,

    /// <summary>Asks an outsider whether its cluster holds a file.</summary>
    Find = 10,

    /// <summary>Asks an outsider for a whole file that is small enough to be a post's document.</summary>
    Document = 11,

    /// <summary>Asks a member which outsiders it is connected to.</summary>
    Outsiders = 12,

    /// <summary>Brings a member a new document, and is answered once that is stored.</summary>
    Hold = 13,
}

/// <summary>A message between nodes about content.</summary>
/// <param name="Id">Pairs an answer with its request.</param>
/// <param name="Files">At most <see cref="MaxFiles"/>. Most requests name one file, and answers name none.</param>
/// <param name="Body">
/// The bytes of an answer, at most <see cref="MaxBodyBytes"/>. In a request to a member, the id of the outsider that is to get the request.
/// </param>
public sealed record ContentMessage(
    ContentMessageKind Kind, ulong Id, IReadOnlyList<Cid> Files, int Leaf = 0, ReadOnlyMemory<byte> Body = default)
{
    /// <summary>The most files in one request.</summary>
    public const int MaxFiles = 100;

    /// <summary>Fits the nodes of the largest file.</summary>
    public const int MaxBodyBytes = 4 << 20;

    /// <summary>
    /// As the leaf of a <see cref="ContentMessageKind.Document"/> request: send the document later if you lack it now.
    /// As that of a <see cref="ContentMessageKind.Find"/> request: fetch the file if you lack it.
    /// </summary>
    public const int IfMissing = 1;

    /// <summary>As the leaf of an <see cref="ContentMessageKind.Answer"/>: the document of a transaction that is on its way.</summary>
    public const int Ahead = 2;

    /// <summary>Reads what <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The bytes are no such message.</exception>
    public static ContentMessage FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var (kind, id, files) = ((ContentMessageKind)reader.U8(), reader.U64(), new Cid[reader.Count(MaxFiles, Cid.Size)]);
        for (var i = 0; i < files.Length; i++) files[i] = Cid.FromBytes(reader.Raw(Cid.Size));
        var message = new ContentMessage(kind, id, files, reader.U16(), reader.Bytes(MaxBodyBytes).ToArray());
        reader.End();
        return Enum.IsDefined(kind) ? message : throw new MalformedException($"no content message has the kind {kind}");
    }

    /// <summary>The bytes on the peer channel <c>content</c> (docs/spec/content.md).</summary>
    public byte[] ToBytes()
    {
        const int fixedBytes = 19;
        var writer = new CanonicalWriter(fixedBytes + (Files.Count * Cid.Size) + Body.Length).U8((byte)Kind).U64(Id).U32((uint)Files.Count);
        foreach (var file in Files) writer.Raw(file.ToBytes());
        return writer.U16(checked((ushort)Leaf)).Bytes(Body.Span).ToArray();
    }
}
