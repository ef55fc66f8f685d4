using Vivim.Social.Tables;
using Vivim.Storage.Backups;
using Vivim.Storage.Content;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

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

    /// <summary>
    /// A cluster's pins and preferences. The id of the pins' table stays out, so that the gc does not free the files
    /// that were pinned after the backup.
    /// </summary>
    public static readonly TableExport Export =
        new("social", ContentDatabase.SharedSchema.Schema, ["claim", "preference", "preference_change"]);

    /// <param name="claims">Holds the pins and preferences: the node's content database, or the cluster's.</param>
    public static void PlanBackup(BackupPlan backup, ContentFolder folder, SqlDatabase claims)
    {
        backup.Content = folder;
        backup.LeaveOut("unfinished uploads");
        backup.LeaveOut("feeds and the search index, which the node builds again from the chain and the stored files");
        backup.LeaveOut("the cache of other operators' files");
        if (claims is SharedDatabase) backup.LeaveOut("files that only other nodes store");
    }
}
