using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Merkle;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.Blocks;

/// <summary>The part of a block that validators' signatures cover (docs/spec/encoding.md). Its hash is the block's id.</summary>
public sealed record BlockHeader
{
    /// <summary>The version of a header that validators certify.</summary>
    public const ushort CurrentVersion = 1;

    /// <summary>
    /// The version of a mined header (docs/spec/work.md). It has no round, validators, evidence or certificate. Its
    /// proposer is the miner, and its roots and rules-version are those after the last block that was final.
    /// </summary>
    public const ushort MinedVersion = 2;

    /// <summary>No header's encoding is shorter.</summary>
    private const int MinSize = 256;

    /// <summary><see cref="CurrentVersion"/> or <see cref="MinedVersion"/>.</summary>
    public required ushort Version { get; init; }

    /// <summary>The execution rules of this height.</summary>
    public required uint RulesVersion { get; init; }

    /// <summary>The chain id of the genesis, at most 50 bytes.</summary>
    public required string ChainId { get; init; }

    /// <summary>1 for the first block.</summary>
    public required ulong Height { get; init; }

    /// <summary>The round in which the block was first proposed; a later proposal keeps it.</summary>
    public required uint Round { get; init; }

    /// <summary>The proposer's clock, in milliseconds since 1970 (UTC); later than the parent's.</summary>
    public required long TimeMs { get; init; }

    /// <summary>The parent's id; the genesis hash at height 1.</summary>
    public required Hash256 Parent { get; init; }

    /// <summary>RFC 6962 root over the envelopes of this block.</summary>
    public required Hash256 TransactionRoot { get; init; }

    /// <summary>The hash of the validator set that certifies this block.</summary>
    public required Hash256 ValidatorSetHash { get; init; }

    /// <summary>The hash of the next height's validator set. A proof file follows set changes by it.</summary>
    public required Hash256 NextValidatorSetHash { get; init; }

    /// <summary>The validator whose turn it was in <see cref="Round"/>.</summary>
    public required PublicKey Proposer { get; init; }

    /// <summary>RFC 6962 root over the evidence of this block.</summary>
    public required Hash256 EvidenceRoot { get; init; }

    /// <summary>Hash of the parent's certificate; zero at height 1.</summary>
    public required Hash256 ParentCertificateHash { get; init; }

    /// <summary>The state tree's root after the parent.</summary>
    public required Hash256 StateRoot { get; init; }

    /// <summary>RFC 6962 root over the parent's receipts.</summary>
    public required Hash256 ReceiptRoot { get; init; }

    /// <summary>RFC 6962 root over the parent's events.</summary>
    public required Hash256 EventRoot { get; init; }

    /// <summary>The number that a mined header's id must not exceed. Zero in any other header.</summary>
    public Hash256 Target { get; init; }

    /// <summary>What the miner has varied. It ends the encoding of a mined header.</summary>
    public ulong Nonce { get; init; }

    /// <summary>Whether work makes this block final, and no certificate.</summary>
    public bool IsMined => Version == MinedVersion;

    /// <summary>SHA-256 of the canonical encoding.</summary>
    public Hash256 Id
    {
        get
        {
            var writer = new CanonicalWriter(512);
            Encode(writer);
            return Hash256.Of(writer.Written);
        }
    }

    /// <summary>Writes the canonical encoding, whose SHA-256 is <see cref="Id"/>.</summary>
    public void Encode(CanonicalWriter writer)
    {
        writer.U16(Version).U32(RulesVersion).Text(ChainId).U64(Height);
        if (IsMined)
        {
            writer.I64(TimeMs).Hash(Parent).Hash(TransactionRoot).Raw(Proposer.Bytes).Hash(Target)
                .Hash(StateRoot).Hash(ReceiptRoot).Hash(EventRoot).U64(Nonce);
            return;
        }

        writer.U32(Round).I64(TimeMs)
            .Hash(Parent).Hash(TransactionRoot).Hash(ValidatorSetHash).Hash(NextValidatorSetHash).Raw(Proposer.Bytes)
            .Hash(EvidenceRoot).Hash(ParentCertificateHash).Hash(StateRoot).Hash(ReceiptRoot).Hash(EventRoot);
    }

    /// <summary>Writes a count, and then the headers.</summary>
    public static void EncodeList(IReadOnlyList<BlockHeader> headers, CanonicalWriter writer)
    {
        writer.U32((uint)headers.Count);
        foreach (var header in headers) header.Encode(writer);
    }

    /// <summary>Reads what <see cref="EncodeList"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is truncated, or has more headers than the limit.</exception>
    public static BlockHeader[] DecodeList(ref CanonicalReader reader, int limit)
    {
        var headers = new BlockHeader[reader.Count(limit, MinSize)];
        for (var i = 0; i < headers.Length; i++) headers[i] = Decode(ref reader);
        return headers;
    }

    /// <summary>Reads a header without checking it against a chain.</summary>
    /// <exception cref="MalformedException">The input is truncated or has an unsupported version.</exception>
    public static BlockHeader Decode(ref CanonicalReader reader)
    {
        var version = reader.U16();
        if (version == MinedVersion) return DecodeMined(ref reader);
        if (version != CurrentVersion)
        {
            throw new MalformedException($"header version {version}, this program reads {CurrentVersion} and {MinedVersion}");
        }

        return new BlockHeader
        {
            Version = version,
            RulesVersion = reader.U32(),
            ChainId = reader.Text(Transaction.MaxChainIdLength),
            Height = reader.U64(),
            Round = reader.U32(),
            TimeMs = reader.I64(),
            Parent = reader.Hash(),
            TransactionRoot = reader.Hash(),
            ValidatorSetHash = reader.Hash(),
            NextValidatorSetHash = reader.Hash(),
            Proposer = new PublicKey(reader.Raw(PublicKey.Size)),
            EvidenceRoot = reader.Hash(),
            ParentCertificateHash = reader.Hash(),
            StateRoot = reader.Hash(),
            ReceiptRoot = reader.Hash(),
            EventRoot = reader.Hash(),
        };
    }

    /// <summary>Decodes the header that an encoded block begins with, and ignores the rest.</summary>
    /// <exception cref="MalformedException">The bytes begin with no header.</exception>
    public static BlockHeader OfBlock(ReadOnlySpan<byte> block)
    {
        var reader = new CanonicalReader(block);
        return Decode(ref reader);
    }

    private static BlockHeader DecodeMined(ref CanonicalReader reader) => new()
    {
        Version = MinedVersion,
        RulesVersion = reader.U32(),
        ChainId = reader.Text(Transaction.MaxChainIdLength),
        Height = reader.U64(),
        TimeMs = reader.I64(),
        Parent = reader.Hash(),
        TransactionRoot = reader.Hash(),
        Proposer = new PublicKey(reader.Raw(PublicKey.Size)),
        Target = reader.Hash(),
        StateRoot = reader.Hash(),
        ReceiptRoot = reader.Hash(),
        EventRoot = reader.Hash(),
        Nonce = reader.U64(),
        Round = 0,
        ValidatorSetHash = Hash256.Zero,
        NextValidatorSetHash = Hash256.Zero,
        EvidenceRoot = MerkleTree.EmptyRoot,
        ParentCertificateHash = Hash256.Zero,
    };
}
