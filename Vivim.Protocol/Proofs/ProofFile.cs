using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Merkle;
using Vivim.Protocol.Mining;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.Proofs;

/// <summary>One thing that a <see cref="ProofFile"/> proves.</summary>
public abstract record ProofEntry
{
    private ProofEntry()
    {
    }

    /// <summary>A key's value, or its absence, in the state after the header's parent.</summary>
    public sealed record State(StateProof Proof) : ProofEntry;

    /// <summary>A receipt of the header's parent block: position, number of receipts, audit path (RFC 6962 §2.1.1).</summary>
    public sealed record Included(Receipt Receipt, uint Count, IReadOnlyList<Hash256> Path) : ProofEntry;

    /// <summary>The document of one revision of a post. The file's state entries must prove the post and that revision.</summary>
    public sealed record Said(Hash256 Post, uint Revision, byte[] Document) : ProofEntry;

    /// <summary>An object of an anchored batch, by its SHA-256 and audit path. A state entry of the file must prove the anchor.</summary>
    public sealed record Anchored(Hash256 Anchor, Hash256 Item, uint Index, IReadOnlyList<Hash256> Path) : ProofEntry;
}

/// <summary>
/// A proof that verifies offline and trusts only the genesis (docs/spec/encoding.md). It holds a header, its certificate, the validator-set
/// changes since the genesis, and the entries proven against the header. A mined header has <see cref="Work"/> instead.
/// Signatures and hashes bind every proven fact. They do not bind which absent key was requested, or a receipt's count, which only shapes
/// its path. A digest at the end of the file detects damage to these two values.
/// </summary>
public sealed record ProofFile(
    BlockHeader Header, CommitCertificate Certificate, IReadOnlyList<ValidatorSetChange> SetChanges, IReadOnlyList<ProofEntry> Entries)
{
    /// <summary>The maximum size of a proof file, in bytes.</summary>
    public const int MaxSize = 4 << 20;

    /// <summary>The maximum number of entries in a proof file.</summary>
    public const int MaxEntries = 1_024;

    private const int MaxSetChanges = 10_000;
    private const byte StateTag = 1;
    private const byte ReceiptTag = 2;
    private const byte SaidTag = 3;
    private const byte AnchoredTag = 4;

    private static ReadOnlySpan<byte> Magic => "VIVIMPRF"u8;

    /// <summary>What makes a mined header final. Its certificate then has no signatures. Null for any other header.</summary>
    public WorkProof? Work { get; init; }

    /// <summary>Creates the proof of a mined header.</summary>
    public static ProofFile OfMined(BlockHeader header, WorkProof work, IReadOnlyList<ProofEntry> entries) =>
        new(header, new CommitCertificate(header.Height, 0, header.Id, []), [], entries) { Work = work };

    /// <summary>
    /// Checks everything against a genesis. On a mined chain, the file must hold all headers since the genesis.
    /// </summary>
    /// <returns>The proven facts, which the caller looks up by key.</returns>
    /// <exception cref="ProofException">The proof is invalid. The message says why.</exception>
    public ProvenFacts Verify(GenesisFile genesis) => Verify(genesis, checkpoint: null);

    /// <summary>Checks everything against a genesis and, on a mined chain, a checkpoint that the caller trusts.</summary>
    /// <param name="checkpoint">The file's headers must pass it. Null stands for the genesis.</param>
    /// <inheritdoc cref="Verify(GenesisFile)"/>
    public ProvenFacts Verify(GenesisFile genesis, Checkpoint? checkpoint)
    {
        var facts = genesis.Work is null ? VerifyCertificates(genesis) : VerifyWork(genesis, checkpoint);
        foreach (var entry in Entries)
        {
            switch (entry)
            {
                case ProofEntry.State state:
                    state.Proof.Verify(Header.StateRoot);
                    break;
                case ProofEntry.Included included:
                    VerifyReceipt(included, facts.Height);
                    break;
            }
        }

        // These entries rest on the state entries, which are all verified by now.
        foreach (var said in Entries.OfType<ProofEntry.Said>()) facts.DocumentOf(said);
        foreach (var anchored in Entries.OfType<ProofEntry.Anchored>()) facts.AnchorOf(anchored);
        return facts;
    }

    private ProvenFacts VerifyWork(GenesisFile genesis, Checkpoint? trusted)
    {
        if (Work is null) throw new ProofException($"the header is not mined, and the chain '{genesis.ChainId}' is");
        var rules = genesis.GetWorkRules();
        var checkpoint = Work.Verify(Header, rules, trusted ?? rules.Genesis);
        return new ProvenFacts(this, genesis.ValidatorSet, rules.GetRootHeight(Header.Height)) { Checkpoint = checkpoint };
    }

    private ProvenFacts VerifyCertificates(GenesisFile genesis)
    {
        if (Header.IsMined) throw new ProofException($"the header is mined, and the chain '{genesis.ChainId}' is not");
        var validators = genesis.ValidatorSet;
        var height = 0UL;
        foreach (var change in SetChanges)
        {
            if (change.Header.Height <= height)
                throw new ProofException(
                    $"the validator-set change of height {change.Header.Height} does not come after the one of {height}");
            VerifyChange(change, genesis.ChainId, height, validators);
            height = change.Header.Height;
            validators = change.Next;
        }

        if (Header.Height <= height)
        {
            throw new ProofException(
                $"the header of height {Header.Height} does not come after the validator-set change of {height}");
        }

        VerifyHeader(Header, Certificate, genesis.ChainId, validators);
        return new ProvenFacts(this, validators, Header.Height - 1);
    }

    /// <summary>The file's bytes, with the magic and the digest. This method does not check <see cref="MaxSize"/>.</summary>
    public byte[] ToBytes()
    {
        var writer = new CanonicalWriter(2048).Raw(Magic);
        Header.Encode(writer);
        if (Work is not null)
        {
            Work.Encode(writer);
        }
        else
        {
            Certificate.Encode(writer);
            writer.U32((uint)SetChanges.Count);
            foreach (var change in SetChanges) change.Encode(writer);
        }

        writer.U32((uint)Entries.Count);
        foreach (var entry in Entries) Encode(entry, writer);
        return writer.Hash(Hash256.Of(writer.Written)).ToArray();
    }

    /// <summary>Decodes a proof file without checking what it proves.</summary>
    /// <exception cref="MalformedException">The input is not a proof file.</exception>
    public static ProofFile FromBytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > MaxSize) throw new MalformedException($"a proof file of {bytes.Length} bytes, at most {MaxSize} allowed");
        var reader = new CanonicalReader(bytes);
        if (!reader.Raw(Magic.Length).SequenceEqual(Magic)) throw new MalformedException("not a VIVIM proof file");
        if (reader.Remaining < Hash256.Size || Hash256.Of(bytes[..^Hash256.Size]) != new Hash256(bytes[^Hash256.Size..]))
            throw new MalformedException("the proof file is damaged: the digest at its end is another");
        var header = BlockHeader.Decode(ref reader);
        var file = header.IsMined ? OfMined(header, WorkProof.Decode(ref reader), []) : DecodeCertified(header, ref reader);
        var entries = new ProofEntry[reader.Count(MaxEntries, 1)];
        for (var i = 0; i < entries.Length; i++) entries[i] = DecodeEntry(ref reader);
        reader.Hash();
        reader.End();
        return file with { Entries = entries };
    }

    private static ProofFile DecodeCertified(BlockHeader header, ref CanonicalReader reader)
    {
        var certificate = CommitCertificate.Decode(ref reader);
        var changes = new ValidatorSetChange[reader.Count(MaxSetChanges, ValidatorSetChange.MinSize)];
        for (var i = 0; i < changes.Length; i++) changes[i] = ValidatorSetChange.Decode(ref reader);
        return new ProofFile(header, certificate, changes, []);
    }

    private static void VerifyChange(ValidatorSetChange change, string chainId, ulong trustedHeight, ValidatorSet trusted)
    {
        var height = change.Header.Height;
        var validators = change.Skip?.Validators ?? trusted;
        VerifyHeader(change.Header, change.Certificate, chainId, validators);
        if (change.Next.Hash == validators.Hash || change.Header.NextValidatorSetHash != change.Next.Hash)
            throw new ProofException($"the header of height {height} does not change to the validator set given");
        if (change.Skip is not { } skip) return;
        if (skip.TrustedHeight != trustedHeight)
            throw new ProofException($"the change of height {height} skips from {skip.TrustedHeight}, not {trustedHeight}");
        if (!SetSkip.IsVouchedFor(change.Certificate, validators, trusted))
            throw new ProofException($"the signers of height {height} hold at most a third of the last trusted set's power");
    }

    private static void VerifyHeader(BlockHeader header, CommitCertificate certificate, string chainId, ValidatorSet validators)
    {
        if (header.ChainId != chainId)
            throw new ProofException($"the header is of the chain '{header.ChainId}', the genesis of '{chainId}'");
        if (header.ValidatorSetHash != validators.Hash)
            throw new ProofException($"the header of height {header.Height} names another validator set than the genesis leads to");
        if (certificate.Height != header.Height || certificate.BlockId != header.Id)
            throw new ProofException($"the certificate is not for the header of height {header.Height}");
        if (certificate.Verify(chainId, validators, Ed25519Scheme.Instance) is { } problem) throw new ProofException(problem);
    }

    private void VerifyReceipt(ProofEntry.Included included, ulong height)
    {
        if (included.Receipt.Height != height)
            throw new ProofException($"the receipt is of height {included.Receipt.Height}, the header certifies {height}");
        var writer = new CanonicalWriter(Receipt.Size);
        included.Receipt.Encode(writer);
        if (!MerkleTree.VerifyInclusion(
            MerkleTree.LeafHash(writer.Written), included.Receipt.Index, included.Count, [.. included.Path], Header.ReceiptRoot))
            throw new ProofException("the receipt is not under the header's receipt root");
    }

    private static void Encode(ProofEntry entry, CanonicalWriter writer)
    {
        switch (entry)
        {
            case ProofEntry.State state:
                writer.U8(StateTag);
                state.Proof.Encode(writer);
                break;
            case ProofEntry.Included included:
                writer.U8(ReceiptTag);
                included.Receipt.Encode(writer);
                Encode(included.Path, writer.U32(included.Count));
                break;
            case ProofEntry.Said said:
                writer.U8(SaidTag).Hash(said.Post).U32(said.Revision).Bytes(said.Document);
                break;
            case ProofEntry.Anchored anchored:
                Encode(anchored.Path, writer.U8(AnchoredTag).Hash(anchored.Anchor).Hash(anchored.Item).U32(anchored.Index));
                break;
        }
    }

    private static void Encode(IReadOnlyList<Hash256> path, CanonicalWriter writer)
    {
        writer.U8((byte)path.Count);
        foreach (var hash in path) writer.Hash(hash);
    }

    private static ProofEntry DecodeEntry(ref CanonicalReader reader) => reader.U8() switch
    {
        StateTag => new ProofEntry.State(StateProof.Decode(ref reader)),
        ReceiptTag => new ProofEntry.Included(Receipt.Decode(ref reader), reader.U32(), DecodePath(ref reader)),
        SaidTag => new ProofEntry.Said(reader.Hash(), reader.U32(), reader.Bytes(Document.MaxSize).ToArray()),
        AnchoredTag => new ProofEntry.Anchored(reader.Hash(), reader.Hash(), reader.U32(), DecodePath(ref reader)),
        var tag => throw new MalformedException($"{tag} at {reader.Position - 1} is not a kind of proof"),
    };

    private static Hash256[] DecodePath(ref CanonicalReader reader)
    {
        var length = reader.U8();
        var hashes = new CanonicalReader(reader.Raw(length * Hash256.Size));
        var path = new Hash256[length];
        for (var i = 0; i < path.Length; i++) path[i] = hashes.Hash();
        return path;
    }
}
