using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Merkle;
using Vivim.Protocol.Mining;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.Proofs;

/// <summary>
/// The facts that a verified <see cref="ProofFile"/> proves.
/// Callers look up the fact they need, so a valid proof of something else cannot pass as the answer.
/// </summary>
public sealed class ProvenFacts
{
    private readonly ValidatorSet validators;

    internal ProvenFacts(ProofFile file, ValidatorSet validators, ulong height)
    {
        File = file;
        Height = height;
        this.validators = validators;
    }

    /// <summary>The verified file. Save its bytes to show the proof to somebody else.</summary>
    public ProofFile File { get; }

    /// <summary>The certified header.</summary>
    public BlockHeader Header => File.Header;

    /// <summary>
    /// The height whose roots the header carries: its parent's, or on a mined chain one that lies the finality depth below.
    /// The proven receipts belong to that block, and the proven state is the state after it.
    /// </summary>
    public ulong Height { get; }

    /// <summary>
    /// The verified checkpoint of a mined header, with the chain's total work up to it. Null for any other header.
    /// </summary>
    public Checkpoint? Checkpoint { get; internal init; }

    /// <summary>
    /// Checks this proof against one that the caller trusts and knows to be recent. Under stake, old validators have
    /// nothing left to lose, and could sign another history from the genesis.
    /// </summary>
    /// <exception cref="ProofException">The signers hold at most a third of the checkpoint's voting power.</exception>
    public void RequireSignersOf(ProvenFacts checkpoint)
    {
        if (Checkpoint is not null || checkpoint.Checkpoint is not null)
        {
            throw new ProofException("a mined block has no signers: verify its proof from the checkpoint instead");
        }

        if (SetSkip.IsVouchedFor(File.Certificate, validators, checkpoint.validators)) return;
        throw new ProofException(
            $"its signers hold at most a third of the voting power at the checkpoint's height {checkpoint.Header.Height}");
    }

    /// <summary>A state key's value; null when it is proven to have none.</summary>
    /// <exception cref="ProofException">The file holds no proof for this key.</exception>
    public ReadOnlyMemory<byte>? ValueOf(ReadOnlySpan<byte> key)
    {
        foreach (var entry in File.Entries)
        {
            if (entry is ProofEntry.State { Proof: var proof } && proof.Key.Span.SequenceEqual(key))
                return (proof as StateProof.Existence)?.Leaf.Value;
        }

        throw new ProofException($"the proof file says nothing of the key {Convert.ToHexStringLower(key)}");
    }

    /// <summary>The units of tokens that a DID has.</summary>
    /// <exception cref="ProofException">The file holds no proof for this balance.</exception>
    public ulong BalanceOf(Did did) => TokenAmount.FromState(ValueOf(GovernanceKey.Balance(did))?.ToArray());

    /// <summary>A post, or null if it is proven not to exist.</summary>
    /// <exception cref="ProofException">The file holds no proof for this post.</exception>
    public PostRecord? PostOf(Hash256 id) => ValueOf(SocialKey.Post(id)) is { } value ? PostRecord.FromBytes(value.Span) : null;

    /// <summary>A revision of a post. The first has the number 0.</summary>
    /// <exception cref="ProofException">The file proves no such revision.</exception>
    public Revision RevisionOf(Hash256 id, uint number) =>
        PostOf(id) is { } post && post.Edits == number ? post.Latest
        : ValueOf(SocialKey.Revision(id, number)) is { } value ? Revision.FromBytes(value.Span)
        : throw new ProofException($"the post {id} has no revision {number}");

    /// <summary>What a revision of a post said.</summary>
    /// <exception cref="ProofException">The entry's bytes are not the document of that revision.</exception>
    public Document DocumentOf(ProofEntry.Said said)
    {
        try
        {
            var post = PostOf(said.Post) ?? throw new ProofException($"there is no post {said.Post}");
            return RevisionOf(said.Post, said.Revision).Open(said.Document, post.Author);
        }
        catch (MalformedException e)
        {
            throw new ProofException($"revision {said.Revision} of the post {said.Post} did not say that: {e.Message}");
        }
    }

    /// <summary>The anchor that an object belongs to.</summary>
    /// <exception cref="ProofException">The file proves no such anchor, or the object is not in its batch.</exception>
    public AnchorRecord AnchorOf(ProofEntry.Anchored entry)
    {
        var value = ValueOf(SocialKey.Anchor(entry.Anchor)) ?? throw new ProofException($"there is no anchor {entry.Anchor}");
        var anchor = AnchorRecord.FromBytes(value.Span);
        return MerkleTree.VerifyInclusion(MerkleTree.LeafHash(entry.Item.Bytes), entry.Index, anchor.Count, [.. entry.Path], anchor.Root)
            ? anchor
            : throw new ProofException($"the object {entry.Item} is not in the batch of the anchor {entry.Anchor}");
    }

    /// <summary>A transaction's receipt.</summary>
    /// <exception cref="ProofException">The file holds no receipt for this transaction.</exception>
    public Receipt ReceiptOf(Hash256 transactionId) =>
        File.Entries.OfType<ProofEntry.Included>().FirstOrDefault(entry => entry.Receipt.TransactionId == transactionId)?.Receipt
        ?? throw new ProofException($"the proof file holds no receipt of the transaction {transactionId}");
}
