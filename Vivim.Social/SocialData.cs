using System.Runtime.CompilerServices;
using Vivim.Protocol.Content;
using Vivim.Social.Content;
using Vivim.Social.Tables;
using Vivim.Storage.Backups;
using Vivim.Storage.Content;
using Vivim.Storage.Schemas;

namespace Vivim.Social;

/// <summary>The databases of the <see cref="SocialPart"/>, and their share of a backup.</summary>
internal static class SocialData
{
    public static readonly DatabaseFile Content = new(ContentFolder.DatabaseName, ContentDatabase.Schema)
    {
        Remedy = "restore a backup. In a cluster, you can instead remove it and the folder content: "
            + "other nodes hold the replicas",
    };

    public static readonly DatabaseFile Feeds = new(FeedDatabase.FileName, FeedDatabase.Schema)
    {
        Remedy = "remove it with its -wal and -shm files: the node builds it again",
        IsDerived = true,
    };

    public static void PlanBackup(BackupPlan backup, BackedUpContent content)
    {
        backup.Content = content;
        backup.LeaveOut("unfinished uploads");
        backup.LeaveOut("feeds and the search index, which the node builds again from the chain and the stored files");
        backup.LeaveOut("the cache of other operators' files");
    }

    /// <inheritdoc cref="BackedUpContent.ReadElsewhere"/>
    public static async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadElsewhere(
        NodeContent content, Cid file, [EnumeratorCancellation] CancellationToken cancellation)
    {
        if (await content.Deleted.IsWithheld(file, cancellation)) yield break;

        // A file that is taken down returns if its author's appeal succeeds.
        var reader = await content.Sources.OpenForReview(file, cancellation);
        var leaves = Enumerable.Range(0, reader.Tree.Leaves.Count);
        await foreach (var (_, bytes) in reader.Read(leaves, cancellation)) yield return bytes;
    }
}
