using Vivim.Ledger.Storage;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Merkle;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Transactions;

namespace Vivim.Storage.Sqlite;

/// <summary>Parts of a block's record, each with a header that commits to it.</summary>
[Flags]
internal enum BlockParts : byte
{
    None = 0,

    /// <summary>The block and that its certificate is for it: by its own header.</summary>
    Block = 1,

    /// <summary>By the header of the next block.</summary>
    Receipts = 2,

    /// <summary>By the header of the next block.</summary>
    Events = 4,
}

/// <summary>Compares what is kept of a block with what headers commit to.</summary>
internal static class CommittedParts
{
    /// <summary>Null where a kept block has the hashes that its header states, and the certificate is for it; else a sentence.</summary>
    public static string? BlockProblem(BlockRecord record)
    {
        try
        {
            var block = Block.FromBytes(record.Block);
            if (block.BodyProblem() is { } problem) return problem;
            if (block.Header.Height != record.Height) return $"it is the block of height {block.Header.Height}";
            if (block.Header.IsMined)
            {
                return WorkSeal.FromBytes(record.Certificate).Checkpoint.BlockId == block.Id
                    ? null
                    : "its seal is for another block";
            }

            var certificate = CommitCertificate.FromBytes(record.Certificate);
            return certificate.Height == record.Height && certificate.BlockId == block.Id ? null : "its certificate is for another block";
        }
        catch (MalformedException e)
        {
            return e.Message;
        }
    }

    /// <summary>Whether kept receipts are those that the next block commits to.</summary>
    public static bool HoldsReceipts(ReadOnlySpan<byte> receipts, ExecutedRoots next) =>
        Root(receipts, Receipt.Size) == next.ReceiptRoot;

    /// <summary>Whether kept events are those that the next block commits to.</summary>
    public static bool HoldsEvents(ReadOnlySpan<byte> events, ExecutedRoots next) =>
        Root(events, LedgerEvent.SizeAt(events)) == next.EventRoot;

    private static Hash256? Root(ReadOnlySpan<byte> encodings, int size) =>
        encodings.Length % size == 0 ? MerkleTree.Root(MerkleTree.LeafHashes(encodings, size)) : null;
}

/// <summary>
/// Which parts of which blocks have been compared with the headers: once is enough, since a page that changes later is found by its
/// checksum. It remembers 16,384 heights; of two that are a multiple of this apart it remembers the last.
/// </summary>
internal sealed class VerifiedParts
{
    private const int Places = 1 << 14;

    private readonly (ulong Height, BlockParts Parts)[] places = new (ulong, BlockParts)[Places];

    /// <summary>Those of the wanted parts that are still to be compared.</summary>
    public BlockParts Missing(ulong height, BlockParts wanted)
    {
        var place = places[height % Places];
        return place.Height == height ? wanted & ~place.Parts : wanted;
    }

    /// <summary>These parts are as the headers have them.</summary>
    public void Add(ulong height, BlockParts parts)
    {
        ref var place = ref places[height % Places];
        place = (height, place.Height == height ? place.Parts | parts : parts);
    }
}
