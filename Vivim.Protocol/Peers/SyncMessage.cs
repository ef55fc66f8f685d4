using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;

namespace Vivim.Protocol.Peers;

/// <summary>A finalized block and the certificate that proves it final.</summary>
public sealed record CertifiedBlock(Block Block, CommitCertificate Certificate);

/// <summary>A message that nodes exchange so that a lagging node can catch up (docs/spec/consensus.md).</summary>
public abstract partial record SyncMessage
{
    /// <summary>An answer holds at most this many blocks.</summary>
    public const int MaxBlocks = 64;

    /// <summary>An answer stops before another block would take it above this size in bytes. It always includes the first block.</summary>
    public const int PreferredSize = 4 << 20;

    /// <summary>The maximum size of a message, in bytes.</summary>
    public const int MaxSize = PreferredSize + Block.MaxSize + (256 << 10);

    private const int MaxCertificateSize = 128 << 10;
    private const byte TipTag = 1;
    private const byte GetBlocksTag = 2;
    private const byte BlocksTag = 3;
    private const byte GetProofTag = 10;
    private const byte ProofTag = 11;

    private SyncMessage()
    {
    }

    /// <summary>The last height that the sender has committed.</summary>
    public sealed record Tip(ulong Height) : SyncMessage;

    /// <summary>Requests the blocks starting at this height.</summary>
    public sealed record GetBlocks(ulong From) : SyncMessage;

    /// <summary>Consecutive blocks. Empty if the sender does not have the first requested block.</summary>
    public sealed record Blocks(IReadOnlyList<CertifiedBlock> Items) : SyncMessage;

    /// <summary>Asks the receiver to prove the height that it has told.</summary>
    public sealed record GetProof : SyncMessage;

    /// <summary>The certificate of the sender's last block, and the validators that its signatures refer to.</summary>
    public sealed record Proof(CommitCertificate Certificate, ValidatorSet Validators) : SyncMessage
    {
        /// <summary>The encoded set changes that lead to the certificate. Empty on a chain that has never had elections.</summary>
        public ReadOnlyMemory<byte> Path { get; init; }
    }

    /// <summary>The canonical encoding.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter();
        switch (this)
        {
            case Tip tip:
                writer.U8(TipTag).U64(tip.Height);
                break;
            case GetBlocks get:
                writer.U8(GetBlocksTag).U64(get.From);
                break;
            case Blocks blocks:
                writer.U8(BlocksTag).U32((uint)blocks.Items.Count);
                foreach (var (block, certificate) in blocks.Items) writer.Bytes(block.ToBytes()).Bytes(certificate.ToBytes());
                break;
            case GetProof:
                writer.U8(GetProofTag);
                break;
            case Proof proof:
                proof.Certificate.Encode(writer.U8(ProofTag));
                proof.Validators.Encode(writer);
                if (!proof.Path.IsEmpty) writer.Bytes(proof.Path.Span);
                break;
            case Snapshot snapshot:
                EncodeSnapshot(snapshot, writer);
                break;
        }

        return writer.ToArray();
    }

    /// <summary>Decodes a message and checks only its format.</summary>
    /// <exception cref="MalformedException">
    /// The input is not a message, is longer than <see cref="MaxSize"/>, or has bytes left over.
    /// </exception>
    public static SyncMessage FromBytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxSize) throw new MalformedException($"a sync message of {bytes.Length} bytes, at most {MaxSize} allowed");
        var reader = new CanonicalReader(bytes);
        SyncMessage message = reader.U8() switch
        {
            TipTag => new Tip(reader.U64()),
            GetBlocksTag => new GetBlocks(reader.U64()),
            BlocksTag => DecodeBlocks(ref reader),
            GetProofTag => new GetProof(),
            ProofTag => DecodeProof(ref reader),
            var tag => DecodeSnapshot(tag, ref reader),
        };
        reader.End();
        return message;
    }

    private static Blocks DecodeBlocks(ref CanonicalReader reader)
    {
        var items = new CertifiedBlock[reader.Count(MaxBlocks, 8)];
        for (var i = 0; i < items.Length; i++)
            items[i] = new CertifiedBlock(
                Block.FromBytes(reader.Bytes(Block.MaxSize)), CommitCertificate.FromBytes(reader.Bytes(MaxCertificateSize)));
        return new Blocks(items);
    }

    private static Proof DecodeProof(ref CanonicalReader reader)
    {
        var proof = new Proof(CommitCertificate.Decode(ref reader), ValidatorSet.Decode(ref reader));
        if (reader.Remaining == 0) return proof;
        var path = reader.Bytes(limit: reader.Remaining);
        return path.IsEmpty ? throw new MalformedException("an empty path is left out") : proof with { Path = path.ToArray() };
    }
}
