using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;

namespace Vivim.Social.Feeds;

/// <summary>An open friend request, as one of its two persons sees it.</summary>
/// <param name="Cursor">Its place among notifications: after the events of the height at which it came.</param>
public sealed record OpenRequest(Did Other, EventCursor Cursor, long TimeMs);

/// <summary>The friend requests at this operator (docs/spec/friends.md). friends.proto describes the calls.</summary>
public interface IFriendRequests
{
    /// <summary>Whether the chain's rules keep requests off the chain.</summary>
    Task<bool> ArePrivate(string origin, CancellationToken cancellation);

    /// <summary>Where a person stands with another, by the chain and by the requests here.</summary>
    Task<Friendship> GetFriendship(Reader reader, Did other, CancellationToken cancellation);

    /// <summary>Stores a person's own request, and passes it on.</summary>
    Task Send(Reader reader, FriendConsent consent, CancellationToken cancellation);

    /// <summary>Closes the open requests between two persons, if there are any.</summary>
    Task Close(Reader reader, Did other, CancellationToken cancellation);

    /// <summary>Lists a person's incoming or outgoing requests that still count, newest first.</summary>
    IAsyncEnumerable<OpenRequest> ListOpen(Reader reader, FriendState direction, EventCursor? before, CancellationToken cancellation);
}
