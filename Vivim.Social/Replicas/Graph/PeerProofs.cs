using Vivim.Chain.Queries;
using Vivim.Protocol.Proofs;

namespace Vivim.Social.Replicas.Graph;

/// <summary>Checks the proof files that peers send.</summary>
internal static class PeerProofs
{
    /// <summary>Verifies a file against the genesis. On a mined chain, this node's own block vouches for its header.</summary>
    public static async Task<ProvenFacts> Verify(IChain chain, ReadOnlyMemory<byte> proof, CancellationToken cancellation)
    {
        var file = ProofFile.FromBytes(proof.Span);
        if (chain.Heads is not { } heads) return file.Verify(chain.Genesis);
        await chain.Blocks.Require(file.Header.Height, cancellation);
        return file.Verify(chain.Genesis, heads.FindFinal(file.Header.Height));
    }
}
