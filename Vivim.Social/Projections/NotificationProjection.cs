using Vivim.Protocol.State;
using Vivim.Social.Tables;

namespace Vivim.Social.Projections;

/// <summary>
/// The worker <c>notifmgr</c>: keeps one notification for each reply, quote, mention, reaction, follow, and open
/// or accepted friend request.
/// </summary>
internal sealed class NotificationProjection(IFactSource source, FeedStore store, TimeProvider clock)
    : Projection(TypeName, source, store, clock)
{
    /// <summary>The name of its worker type.</summary>
    public const string TypeName = "notifmgr";

    protected override void Clear(FeedConnection feeds) => NotificationTable.Clear(feeds);

    protected override void Apply(FeedConnection feeds, SocialFact fact) => NotificationTable.Apply(feeds, fact);
}
