using System.Collections.Concurrent;
using System.Security.Cryptography;
using Vivim.Client;
using Vivim.Faults.Cluster;
using Vivim.Faults.Processes;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Faults.Table;

/// <summary>
/// People post pictures at one node, which dies at the first receipt and returns with an empty disk. Every post that the
/// chain has must keep its text and its picture at all nodes, without any help from its author.
/// </summary>
internal static class WipeFault
{
    private const int Authors = 6;
    private const int PictureBytes = 3 << 20;

    private static readonly TimeSpan TextLimit = TimeSpan.FromMinutes(1);

    public static async Task SurviveAsync(FaultRun run)
    {
        var keys = Enumerable.Range(0, Authors).Select(_ => SigningKey.Generate()).ToList();
        try
        {
            var victim = run.Cluster[3];
            var authors = keys.ConvertAll(victim.Client.As);
            await Task.WhenAll(authors.Select(author => author.RegisterAsync(cancellationToken: run.Cancellation)));
            var (pictures, receipts) = await PostUntilKilledAsync(run, victim, authors);

            run.Say($"{victim.Name} starts again with an empty disk");
            victim.Wipe();
            victim.Start();
            await run.Cluster.ReadyAsync(run.Cancellation);
            foreach (var node in run.Cluster.Nodes)
            {
                var posts = await CheckPostsAsync(run, node);
                if (receipts.Except(posts).Any()) throw new FaultsException($"{node.Name} lacks a post that has a receipt");
                foreach (var picture in pictures)
                {
                    await node.Client.Content(keys[0]).GetAsync(picture, Stream.Null, cancellationToken: run.Cancellation);
                }

                if (node == victim) run.Note($"{posts.Count} posts and {pictures.Count} pictures are whole");
            }
        }
        finally
        {
            keys.ForEach(key => key.Dispose());
        }
    }

    /// <returns>The pictures and the ids of the posts that the node has acknowledged.</returns>
    private static async Task<(List<Cid> Pictures, List<string> Receipts)> PostUntilKilledAsync(
        FaultRun run, ClusterNode victim, List<Person> authors)
    {
        using var killed = CancellationTokenSource.CreateLinkedTokenSource(run.Cancellation);
        var pictures = new ConcurrentBag<Cid>();
        var receipts = new ConcurrentBag<string>();
        var posting = authors.ConvertAll(PostAsync);
        await await Task.WhenAny(posting);
        await victim.KillForGoodAsync();
        run.Say($"kill -9 of {victim.Name} at a receipt");
        await killed.CancelAsync();
        await Task.WhenAll(posting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return ([.. pictures], [.. receipts]);

        async Task PostAsync(Person author)
        {
            using var bytes = new MemoryStream(RandomNumberGenerator.GetBytes(PictureBytes));
            var picture = await author.AttachAsync(bytes, new AttachOptions { KeepMetadata = true }, killed.Token);
            pictures.Add(picture.Cid);
            var draft = new Draft(FormatText($"{author.Did}")) { Attachments = [picture] };
            receipts.Add((await author.PostAsync(draft, cancellationToken: killed.Token)).TransactionId);
        }
    }

    /// <summary>Waits until a node shows each post with its text, and returns their ids.</summary>
    private static async Task<List<string>> CheckPostsAsync(FaultRun run, ClusterNode node)
    {
        List<V1.FeedPost> posts = [];
        await Wait.UntilAsync(HasTextsAsync, TextLimit, $"{node.Name} shows every post with its text", run.Cancellation);
        return posts.ConvertAll(post => post.Id);

        async Task<bool> HasTextsAsync()
        {
            var feed = await node.Client.PublicFeeds().ListAsync(V1.FeedKind.Public, cancellationToken: run.Cancellation);
            posts = [.. feed.Posts];
            return posts.Count > 0 && posts.TrueForAll(post => post.Text == FormatText(post.Author));
        }
    }

    private static string FormatText(string author) => $"a picture by {author}";
}
