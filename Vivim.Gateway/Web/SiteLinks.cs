using Vivim.Gateway.Configuration;

namespace Vivim.Gateway.Web;

/// <summary>Makes the absolute links that other sites need.</summary>
/// <param name="Root">A URL without a path or a final slash.</param>
internal sealed record SiteLinks(string Root)
{
    /// <summary>Uses the public URL, or else the Host of a request that has passed the origin gate.</summary>
    public static SiteLinks Of(HttpContext http) => new(
        http.RequestServices.GetRequiredService<NodeSettings>().Site?.GetLeftPart(UriPartial.Authority)
        ?? $"{(http.Request.IsHttps ? "https" : "http")}://{http.Request.Headers.Host}");

    public string ToPost(string id) => $"{Root}/post/{id}";

    public string ToProfile(string did) => $"{Root}/profile/{did}";

    public string ToFeed(string did) => $"{ToProfile(did)}/feed.atom";

    public string ToMedia(string cid) => $"{Root}/v1/media/{cid}";
}
