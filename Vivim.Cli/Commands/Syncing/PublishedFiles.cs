using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>The files that a person's posts and profile name, as the chain proves them.</summary>
internal sealed class PublishedFiles
{
    private const int KeysPerProof = 100;

    private PublishedFiles()
    {
    }

    /// <summary>The person's posts that are not deleted.</summary>
    public List<Hash256> Posts { get; } = [];

    /// <summary>The texts and attachments of all revisions, each with the reason to pin it.</summary>
    public Dictionary<Cid, string> Files { get; } = [];

    /// <summary>
    /// Proves the posts that the node lists, and those that the caller knows. The chain has no list by author.
    /// </summary>
    /// <exception cref="Protocol.Proofs.ProofException">A proof is invalid.</exception>
    /// <exception cref="CommandFailedException">POST_UNKNOWN.</exception>
    public static async Task<PublishedFiles> ProveAsync(
        VivimClient client,
        GenesisFile genesis,
        Did person,
        IEnumerable<Hash256> known,
        CancellationToken cancellationToken)
    {
        var published = new PublishedFiles();
        var ids = await ListAsync(client.PublicFeeds(), person, cancellationToken);
        await client.AwaitCertifiedAsync(cancellationToken);
        List<byte[]> earlier = [];
        foreach (var batch in ids.Union(known).Chunk(KeysPerProof))
        {
            var facts = await client.ProveFactsAsync(batch.Select(id => SocialKey.Post(id)), genesis, cancellationToken);
            foreach (var id in batch)
            {
                var post = facts.PostOf(id) ?? throw new CommandFailedException(
                    "POST_UNKNOWN", $"the chain has no post {id} at height {facts.Height}: wait until this node catches up");
                if (post.IsDeleted || post.Author != person) continue;
                published.Posts.Add(id);
                published.Add(post.Latest, PostFiles.PinReason);
                earlier.AddRange(
                    Enumerable.Range(0, (int)post.Edits).Select(number => SocialKey.Revision(id, (uint)number)));
            }
        }

        // The profile comes last, since its reason keeps a file when a post with the same file is deleted.
        foreach (var keys in earlier.Append(SocialKey.Profile(person)).Chunk(KeysPerProof))
        {
            var facts = await client.ProveFactsAsync(keys, genesis, cancellationToken);
            foreach (var key in keys)
            {
                if (facts.ValueOf(key) is not { } value) continue;
                published.Add(
                    Revision.FromBytes(value.Span), key[0] == SocialKey.ProfileTag ? "profile" : PostFiles.PinReason);
            }
        }

        return published;
    }

    private static async Task<HashSet<Hash256>> ListAsync(FeedClient feeds, Did person, CancellationToken cancellationToken)
    {
        HashSet<Hash256> ids = [];
        var pages = new PageTokens("posts");
        do
        {
            var page = await feeds.ListAsync(
                V1.FeedKind.Profile, $"{person}", pages.Token, cancellationToken: cancellationToken);
            ids.UnionWith(page.Posts.Where(post => IdArgument.IsId(post.Id)).Select(post => Hash256.FromHex(post.Id)));
            pages.MoveTo(page.NextPageToken);
        }
        while (pages.HasMore);
        return ids;
    }

    private void Add(Revision revision, string reason)
    {
        foreach (var cid in revision.Files.Attachments.Prepend(revision.Files.Document)) Files[cid] = reason;
    }
}
