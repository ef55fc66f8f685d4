using Grpc.Core;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Transactions;
using Vivim.Social.Feeds;

namespace Vivim.Gateway.Feeds;

/// <summary>Reads what the requests for feeds and for people have in common.</summary>
internal static class FeedRequests
{
    /// <summary>The size of a page. 0 means the largest.</summary>
    public static int SizeOf(uint wanted) => wanted is 0 or > FeedQueries.MaxPageSize ? FeedQueries.MaxPageSize : (int)wanted;

    /// <summary>The cursor in a page token, or null for the first page.</summary>
    public static EventCursor? CursorOf(string token) => token.Length == 0 ? null : RequestValues.Cursor(token);

    /// <summary>How the caller wants to see things. A caller without a token gets the operator's defaults.</summary>
    public static Task<Viewer> ViewerOf(this Preferences preferences, ServerCallContext context) =>
        preferences.ViewerOf(context.Caller().Did, context.Caller().Origin, context.CancellationToken);
}
