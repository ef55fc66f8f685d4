namespace Vivim.Gateway.Callers;

/// <summary>The public route patterns of the web app. A catch-all would hide the API's ROUTE_UNKNOWN.</summary>
internal static class WebRoutes
{
    /// <summary>The route of a profile's Atom feed.</summary>
    public const string Feed = "/profile/{did}/feed.atom";

    private static readonly string[] FirstSegments =
    [
        "public", "search", "notifications", "friends", "join", "sign-in", "outbox", "settings", "profile", "post",
        "operate", "chat", "govern", "bookmarks", "connect", "tag",
    ];

    /// <summary>The routes of the app's router. Each gets index.html.</summary>
    public static IEnumerable<string> Views => FirstSegments.Select(segment => $"/{segment}/{{**rest}}");

    /// <summary>The routes of the other built files.</summary>
    public static IEnumerable<string> Files =>
        ["/assets/{name}", "/icons/{name}", "/icon.svg", "/licenses.txt", "/manifest.webmanifest", "/service-worker.js"];
}
