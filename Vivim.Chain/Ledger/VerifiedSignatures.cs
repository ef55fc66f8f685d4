using Vivim.Protocol;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Ledger;

/// <summary>
/// Remembers the envelopes whose signature is known to be right, so that a block of known transactions costs no second
/// verification. It names them by their leaf hashes, because an id does not cover the signature.
/// Bounded, in two generations. Thread-safe.
/// </summary>
public sealed class VerifiedSignatures(int capacity = 200_000)
{
    private readonly Lock gate = new();
    private HashSet<Hash256> young = [];
    private HashSet<Hash256> old = [];

    /// <summary>Whether the envelope's signature is right. It verifies only a signature that it does not remember.</summary>
    /// <param name="chainId">The node's chain, the same in every call.</param>
    /// <param name="onVerified">Gets the leaf hash if this very call has verified the signature.</param>
    public bool Verify(TransactionEnvelope envelope, string chainId, Action<Hash256>? onVerified = null)
    {
        var hash = envelope.GetLeafHash();
        lock (gate)
        {
            if (young.Contains(hash) || old.Contains(hash)) return true;
        }

        if (!envelope.SignatureVerifies(chainId)) return false;
        lock (gate) Add(hash);
        onVerified?.Invoke(hash);
        return true;
    }

    /// <summary>Remembers envelopes that another member of the cluster has verified.</summary>
    internal void Trust(IEnumerable<Hash256> leafHashes)
    {
        lock (gate)
        {
            foreach (var hash in leafHashes) Add(hash);
        }
    }

    private void Add(in Hash256 hash)
    {
        if (young.Count >= capacity / 2)
        {
            old = young;
            young = [];
        }

        young.Add(hash);
    }
}
