using System.Buffers.Binary;
using System.IO.Compression;
using Google.Protobuf;
using Vivim.Protocol.Merkle;
using Vivim.Protocol.V1;

namespace Vivim.Protocol.Decisions;

/// <summary>The files of the decision log's archive (docs/spec/decision-log.md#segments).</summary>
public static class LogSegmentCodec
{
    /// <summary>The kind of the log's anchors.</summary>
    public const string AnchorKind = "agent-decisions";

    /// <summary>The largest segment, compressed or not. A node closes one at about a mebibyte.</summary>
    public const int MaxBytes = 256 << 20;

    /// <summary>Computes the root that an anchor holds, from the hashes of its entries.</summary>
    public static Hash256 ComputeRoot(IEnumerable<Hash256> entries) =>
        MerkleTree.Root([.. entries.Select(entry => MerkleTree.LeafHash(entry.Bytes))]);

    /// <summary>Encodes a segment as a file.</summary>
    public static byte[] Encode(LogSegment segment)
    {
        using var file = new MemoryStream();
        using (var gzip = new GZipStream(file, CompressionLevel.Optimal)) segment.WriteTo(gzip);
        return file.ToArray();
    }

    /// <summary>Decodes a file, whose entries are not verified yet.</summary>
    /// <exception cref="InvalidDataException">It is no segment, or damaged.</exception>
    public static LogSegment Decode(byte[] file)
    {
        if (file is not [0x1f, 0x8b, ..]) throw new InvalidDataException("it is no segment of the agents' log");
        try
        {
            var segment = LogSegment.Parser.ParseFrom(Decompress(file));
            var isWhole = segment.FirstSequence is > 0 and < 1L << 62
                && segment.Batches.Count > 0
                && segment.Batches.All(batch => batch.Anchor.Length == Hash256.Size && batch.Entries.Count > 0);
            return isWhole ? segment : throw new InvalidDataException("it is no segment of the agents' log");
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new InvalidDataException("it is damaged, or no segment of the agents' log", e);
        }
    }

    private static byte[] Decompress(byte[] file)
    {
        using var gzip = new GZipStream(new MemoryStream(file), CompressionMode.Decompress);
        using var plain = new MemoryStream();
        var buffer = new byte[64 << 10];
        try
        {
            while (plain.Length <= MaxBytes && gzip.Read(buffer) is var read and > 0) plain.Write(buffer, 0, read);
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException("it is damaged", e);
        }

        if (plain.Length > MaxBytes) throw new InvalidDataException($"it unpacks to more than {MaxBytes >> 20} MiB");

        // The decoder takes a file that ends early for a shorter one. A whole file ends with the unpacked length.
        return file.Length > 4 && BinaryPrimitives.ReadUInt32LittleEndian(file.AsSpan(^4)) == plain.Length
            ? plain.ToArray()
            : throw new InvalidDataException("it is cut off, or has bytes after its end");
    }
}
