using Vivim.Protocol;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Ledger;

/// <summary>
/// Remembers the envelopes whose signature this node has verified, so that a block of known transactions costs no second verification.
/// Bounded, in two generations. Thread-safe.
/// </summary>
public sealed class VerifiedSignatures(int capacity = 200_000)
{
    private readonly Lock gate = new();
    private HashSet<Hash256> young = [];
    private HashSet<Hash256> old = [];

    /// <summary>Whether the envelope's signature is right. It verifies only a signature that it does not remember.</summary>
    /// <param name="chainId">The node's chain, the same in every call.</param>
    public bool Verify(TransactionEnvelope envelope, string chainId)
    {
        var hash = envelope.GetLeafHash();
        lock (gate)
        {
            if (young.Contains(hash) || old.Contains(hash)) return true;
        }

        if (!envelope.SignatureVerifies(chainId)) return false;
        lock (gate)
        {
            if (young.Count >= capacity / 2) (old, young) = (young, []);
            young.Add(hash);
        }

        return true;
    }
}
