using Vivim.Protocol.Blocks;
using Vivim.Protocol.Transactions;

namespace Vivim.Protocol.Proofs;

/// <summary>
/// The facts that a verified <see cref="ProofFile"/> proves.
/// Callers look up the fact they need, so a valid proof of something else cannot pass as the answer.
/// </summary>
public sealed class ProvenFacts
{
    internal ProvenFacts(ProofFile file) => File = file;

    public ProofFile File { get; }

    /// <summary>The certified header.</summary>
    public BlockHeader Header => File.Header;

    /// <summary>
    /// The height of the header's parent. The proven receipts belong to that block, and the proven state is the state after it.
    /// </summary>
    public ulong Height => File.Header.Height - 1;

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

    /// <summary>A transaction's receipt.</summary>
    /// <exception cref="ProofException">The file holds no receipt for this transaction.</exception>
    public Receipt ReceiptOf(Hash256 transactionId) =>
        File.Entries.OfType<ProofEntry.Included>().FirstOrDefault(entry => entry.Receipt.TransactionId == transactionId)?.Receipt
        ?? throw new ProofException($"the proof file holds no receipt of the transaction {transactionId}");
}
