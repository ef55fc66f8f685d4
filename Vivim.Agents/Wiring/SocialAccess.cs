using Vivim.Social.Content;
using Vivim.Social.Feeds;
using Vivim.Social.LinkCards;
using Vivim.Social.Messaging.Calls;
using Vivim.Social.Messaging.Delegates;

namespace Vivim.Agents.Wiring;

/// <summary>What agents and delegates use to read, post and send messages.</summary>
internal sealed record SocialAccess(
    ISocialReader Reader,
    IPostIndex Posts,
    IPostFileStore Files,
    ILinkCards Cards,
    IMessaging Messaging,
    IMessenger Messenger,
    IMessageReader Messages,
    IFriendRequests FriendRequests);
