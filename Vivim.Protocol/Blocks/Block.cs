using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Merkle;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.Blocks;

/// <summary>A header, the transactions and evidence it commits to, and the parent's certificate (null at height 1).</summary>
public sealed record Block(
    BlockHeader Header,
    IReadOnlyList<TransactionEnvelope> Transactions,
    IReadOnlyList<Evidence> Evidence,
    CommitCertificate? ParentCertificate)
{
    /// <summary>The maximum size of a block on any chain, in bytes.</summary>
    public const int MaxSize = 16 << 20;

    /// <summary>
    /// The part of <see cref="MaxSize"/> available to transactions. The rest fits the largest header, evidence and certificate.
    /// </summary>
    public const int MaxTransactionsSize = MaxSize - (128 << 10);

    /// <summary>The maximum number of evidence items in a block.</summary>
    public const int MaxEvidence = 64;

    /// <summary>The header's hash.</summary>
    public Hash256 Id => Header.Id;

    /// <summary>RFC 6962 root over the envelopes' encodings.</summary>
    public static Hash256 TransactionRootOf(IReadOnlyList<TransactionEnvelope> transactions) =>
        MerkleTree.Root(transactions.Select(envelope => envelope.GetLeafHash()).ToArray());

    /// <summary>RFC 6962 root over the evidence's encodings.</summary>
    public static Hash256 EvidenceRootOf(IReadOnlyList<Evidence> evidence) =>
        MerkleTree.Root(MerkleTree.LeafHashes(evidence, 512, static (e, w) => e.Encode(w)));

    /// <summary>The hash by which a header commits to the parent's certificate.</summary>
    public static Hash256 HashOf(CommitCertificate? parentCertificate) => parentCertificate?.Hash ?? Hash256.Zero;

    /// <summary>
    /// Checks that the transactions, evidence and certificate match the header, which makes the id identify the whole block. Call this
    /// before trusting a block by its id. Returns null if they match, otherwise a description of the mismatch.
    /// </summary>
    public string? BodyProblem() =>
        Header.TransactionRoot != TransactionRootOf(Transactions) ? "its transactions are not those its header commits to"
        : Header.EvidenceRoot != EvidenceRootOf(Evidence) ? "its evidence is not that its header commits to"
        : Header.ParentCertificateHash != HashOf(ParentCertificate) ? "its parent's certificate is not the one its header commits to"
        : null;

    /// <summary>The canonical encoding, which nodes store and send (docs/spec/encoding.md).</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter(1024 + Transactions.Sum(t => t.Size));
        Header.Encode(writer);
        writer.U32((uint)Transactions.Count);
        foreach (var transaction in Transactions) transaction.Encode(writer);
        writer.U32((uint)Evidence.Count);
        foreach (var evidence in Evidence) evidence.Encode(writer);
        writer.U8(ParentCertificate is null ? (byte)0 : (byte)1);
        ParentCertificate?.Encode(writer);
        return writer.ToArray();
    }

    /// <summary>Decodes a block and checks only its format.</summary>
    /// <exception cref="MalformedException">The input is not a block, is too large, or has bytes left over.</exception>
    public static Block FromBytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxSize) throw new MalformedException($"a block of {bytes.Length} bytes, at most {MaxSize} allowed");
        var reader = new CanonicalReader(bytes);
        var header = BlockHeader.Decode(ref reader);
        var transactions = new TransactionEnvelope[reader.Count(int.MaxValue, TransactionEnvelope.Overhead)];
        for (var i = 0; i < transactions.Length; i++) transactions[i] = TransactionEnvelope.Decode(ref reader);
        var evidence = new Evidence[reader.Count(MaxEvidence, Consensus.Evidence.MinSize)];
        for (var i = 0; i < evidence.Length; i++) evidence[i] = Consensus.Evidence.Decode(ref reader);
        var certificate = reader.U8() switch
        {
            0 => null,
            1 => CommitCertificate.Decode(ref reader),
            var other => throw new MalformedException($"{other} says neither no certificate (0) nor one (1)"),
        };
        reader.End();
        return new Block(header, transactions, evidence, certificate);
    }
}
