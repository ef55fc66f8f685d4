using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Merkle;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.State;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Proofs of posts and anchors. Each method verifies what it returns, and throws ProofException if the node's proof is invalid.
public sealed partial class VivimClient
{
    /// <summary>Gets and verifies up to 100 keys of <see cref="SocialKey"/> in the last certified state.</summary>
    public async Task<ProvenFacts> ProveFactsAsync(
        IEnumerable<byte[]> keys, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        var request = new V1.ReadFactsRequest { Keys = { keys.Select(ByteString.CopyFrom) }, MinHeight = MinHeight };
        var answer = await CallAsync(o => new V1.Social.SocialClient(channel).ReadFactsAsync(request, o), cancellationToken)
            .ConfigureAwait(false);
        return await VerifyAsync(answer.Proof, genesis, request.MinHeight, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Proves who wrote a post, what each of its revisions said, and whether it is deleted. Or proves that there is no such post.
    /// </summary>
    /// <param name="content">Fetches the documents. The proof leaves out those that the cluster lacks, and all of a deleted post.</param>
    public async Task<ProvenFacts> ProvePostAsync(
        Hash256 id, GenesisFile genesis, ContentClient content, CancellationToken cancellationToken = default)
    {
        var facts = await ProveFactsAsync([SocialKey.Post(id)], genesis, cancellationToken).ConfigureAwait(false);
        // The author may edit between two questions, but only 99 times.
        for (var known = 0u; facts.PostOf(id) is { } seen && seen.Edits > known; known = seen.Edits)
        {
            var earlier = Enumerable.Range(0, (int)seen.Edits).Select(number => SocialKey.Revision(id, (uint)number));
            facts = await ProveFactsAsync([SocialKey.Post(id), .. earlier], genesis, cancellationToken)
                .ConfigureAwait(false);
        }

        if (facts.PostOf(id) is not { IsDeleted: false } post) return facts;
        var entries = facts.File.Entries.ToList();
        for (var number = 0u; number <= post.Edits; number++)
        {
            var reading = content.ReadDocumentBytesAsync(facts.RevisionOf(id, number), post.Author, cancellationToken);
            if (await reading.ConfigureAwait(false) is { } document)
                entries.Add(new ProofEntry.Said(id, number, document));
        }

        return (facts.File with { Entries = entries }).Verify(genesis, facts.Checkpoint);
    }

    /// <summary>
    /// Proves that an object is in an anchored batch. The proof holds hashes of the others, which confirm a right guess of them.
    /// </summary>
    /// <param name="items">The SHA-256 hashes of the whole batch, in the anchored order.</param>
    public async Task<ProvenFacts> ProveAnchoredAsync(
        Hash256 anchor, IReadOnlyList<Hash256> items, int index, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        var facts = await ProveFactsAsync([SocialKey.Anchor(anchor)], genesis, cancellationToken).ConfigureAwait(false);
        var file = facts.File;
        var path = MerkleTree.InclusionProof([.. items.Select(item => MerkleTree.LeafHash(item.Bytes))], index);
        return (file with { Entries = [.. file.Entries, new ProofEntry.Anchored(anchor, items[index], (uint)index, path)] })
            .Verify(genesis, facts.Checkpoint);
    }
}
