using Vivim.Actors.Stores;
using Vivim.Social.WebPush.Sources;
using Vivim.Social.WebPush.Subscriptions;
using Vivim.Storage.Schemas;

namespace Vivim.Social.WebPush;

/// <summary>Where the subscriptions and their key lie on a lone node, in a cluster and in a backup.</summary>
internal static class WebPushData
{
    public static readonly Schema Schema = new(
        new Migration(1, VapidKey.Schema + SubscriptionTable.Schema + SourceCursor.Schema));

    /// <summary>A backup leaves the cursors out, so that a restored node repeats no push.</summary>
    public static readonly PartTables Tables = new(
        "webpush", Schema, mainTable: "push_subscription", ["push_key", "push_subscription"])
    {
        Bound = "a few subscriptions for each resident",
        LastResort = "go on without the subscriptions, which each browser renews when its app is next opened",
        ErasesDeleted = true,
    };
}
