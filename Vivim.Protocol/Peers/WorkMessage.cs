using System.Numerics;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Mining;

namespace Vivim.Protocol.Peers;

/// <summary>Names a block. The height lets a node find it without an index of ids.</summary>
public readonly record struct BlockLocation(ulong Height, Hash256 BlockId);

/// <summary>A message between the nodes of a mined chain (docs/spec/work.md#messages).</summary>
public abstract record WorkMessage
{
    /// <summary>The most headers in one message.</summary>
    public const int MaxHeaders = 2_000;

    /// <summary>The most locations in a request, and the most blocks in an answer.</summary>
    public const int MaxBlocks = 64;

    /// <summary>An answer stops before another block would take it above this size. It always has the first block.</summary>
    public const int PreferredSize = 4 << 20;

    /// <summary>The maximum size of a message, in bytes.</summary>
    public const int MaxSize = Block.MaxSize + 1_024;

    private const byte HeadTag = 1;
    private const byte GetHeadersTag = 2;
    private const byte HeadersTag = 3;
    private const byte GetBodiesTag = 4;
    private const byte BodiesTag = 5;

    private WorkMessage()
    {
    }

    /// <summary>The sender's head, whose body it has.</summary>
    /// <param name="Header">Null before the first block.</param>
    public sealed record Head(BigInteger TotalWork, BlockHeader? Header) : WorkMessage;

    /// <summary>Asks for the headers after the first of these blocks that is on the receiver's chain.</summary>
    public sealed record GetHeaders(IReadOnlyList<BlockLocation> Locator) : WorkMessage;

    /// <summary>Consecutive headers of the sender's chain.</summary>
    public sealed record Headers(IReadOnlyList<BlockHeader> Items) : WorkMessage;

    /// <summary>Asks for whole blocks.</summary>
    public sealed record GetBodies(IReadOnlyList<BlockLocation> Wanted) : WorkMessage;

    /// <summary>The first of the wanted blocks, as far as the sender has them.</summary>
    public sealed record Bodies(IReadOnlyList<Block> Items) : WorkMessage;

    /// <summary>The canonical encoding.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter();
        switch (this)
        {
            case Head head:
                writer.U8(HeadTag).Hash(WorkTarget.ToBytes(head.TotalWork));
                head.Header?.Encode(writer);
                break;
            case GetHeaders get:
                Encode(get.Locator, writer.U8(GetHeadersTag));
                break;
            case Headers headers:
                BlockHeader.EncodeList(headers.Items, writer.U8(HeadersTag));
                break;
            case GetBodies get:
                Encode(get.Wanted, writer.U8(GetBodiesTag));
                break;
            case Bodies bodies:
                writer.U8(BodiesTag).U32((uint)bodies.Items.Count);
                foreach (var block in bodies.Items) writer.Bytes(block.ToBytes());
                break;
        }

        return writer.ToArray();
    }

    /// <summary>Decodes a message and checks only its format.</summary>
    /// <exception cref="MalformedException">The input is not a message, is too long, or has bytes left over.</exception>
    public static WorkMessage FromBytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxSize)
        {
            throw new MalformedException($"a work message of {bytes.Length} bytes, at most {MaxSize} allowed");
        }

        var reader = new CanonicalReader(bytes);
        WorkMessage message = reader.U8() switch
        {
            HeadTag => new Head(
                WorkTarget.ToNumber(reader.Hash()), reader.Remaining == 0 ? null : BlockHeader.Decode(ref reader)),
            GetHeadersTag => new GetHeaders(DecodeLocations(ref reader)),
            HeadersTag => new Headers(BlockHeader.DecodeList(ref reader, MaxHeaders)),
            GetBodiesTag => new GetBodies(DecodeLocations(ref reader)),
            BodiesTag => new Bodies(DecodeBlocks(ref reader)),
            var tag => throw new MalformedException($"{tag} is not a kind of work message"),
        };
        reader.End();
        return message;
    }

    private static void Encode(IReadOnlyList<BlockLocation> locations, CanonicalWriter writer)
    {
        writer.U32((uint)locations.Count);
        foreach (var location in locations) writer.U64(location.Height).Hash(location.BlockId);
    }

    private static BlockLocation[] DecodeLocations(ref CanonicalReader reader)
    {
        var locations = new BlockLocation[reader.Count(MaxBlocks, 8 + Hash256.Size)];
        for (var i = 0; i < locations.Length; i++) locations[i] = new BlockLocation(reader.U64(), reader.Hash());
        return locations;
    }

    private static Block[] DecodeBlocks(ref CanonicalReader reader)
    {
        var blocks = new Block[reader.Count(MaxBlocks, 4)];
        for (var i = 0; i < blocks.Length; i++) blocks[i] = Block.FromBytes(reader.Bytes(Block.MaxSize));
        return blocks;
    }
}
