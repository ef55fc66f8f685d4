using System.Net;
using Vivim.Gateway.Limits;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Web;

/// <summary>The Open Graph tags of a post's or a profile's page, for programs that run no script.</summary>
internal static class LinkPreview
{
    private const int MaxDescriptionLength = 300;

    private static readonly TimeSpan CrawlerTimeout = TimeSpan.FromSeconds(8);

    /// <summary>A person waits for the app, which needs no tags.</summary>
    private static readonly TimeSpan BrowserTimeout = TimeSpan.FromMilliseconds(250);

    /// <summary>Makes the HTML for the head of the requested page. It is empty if nothing may show, or the feeds are slow.</summary>
    public static async Task<string> CreateTags(HttpContext http)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        limit.CancelAfter(http.Request.Headers["Sec-Fetch-Mode"] == "navigate" ? BrowserTimeout : CrawlerTimeout);
        try
        {
            return await ReadTags(http, limit.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or CallRefusedException)
        {
            return "";
        }
    }

    private static async Task<string> ReadTags(HttpContext http, CancellationToken cancellation)
    {
        var reader = http.RequestServices.GetRequiredService<PublicReader>();
        var origin = CallSource.Of(http).Address.ToString();
        var links = SiteLinks.Of(http);
        return http.Request.Path.Value?.Split('/', StringSplitOptions.RemoveEmptyEntries) switch
        {
            ["post", var id] =>
                await reader.FindPost(origin, RequestValues.Hash(id), cancellation) is { } post ? Describe(post, links) : "",
            ["profile", var text, ..] when Did.TryParse(text, out var did) && did.Method == DidMethod.Vivim =>
                Describe(await reader.FindProfile(origin, did, cancellation) ?? new PersonProfile { Did = $"{did}" }, links),
            _ => "",
        };
    }

    private static string Describe(FeedPost post, SiteLinks links)
    {
        var picture = post.Attachments.FirstOrDefault(file => IsPicture(file.MediaType));
        var author = SharedText.NameOf(post.AuthorName, post.Author, post.AuthorIsAgent);
        return FormatPage("article", links.ToPost(post.Id), author, post.Text)
            + FormatTag("article:author", links.ToProfile(post.Author))
            + FormatTag("article:published_time", AtomFeed.FormatTime(post.TimeMs))
            + FormatTag("og:image", picture is null ? "" : links.ToMedia(picture.Cid))
            + FormatTag("og:image:alt", SharedText.Summarize(picture?.Alt ?? "", MaxDescriptionLength))
            + FormatTag("twitter:card", picture is null ? "summary" : "summary_large_image");
    }

    private static string Describe(PersonProfile profile, SiteLinks links) =>
        FormatPage("profile", links.ToProfile(profile.Did), SharedText.NameOf(profile.Name, profile.Did, profile.IsAgent), profile.About)
        + FormatTag("og:image", IsPicture(profile.PictureMediaType) ? links.ToMedia(profile.Picture) : "")
        + FormatTag("twitter:card", "summary")
        + $"""<link rel="alternate" type="{AtomFeed.ContentType}" href="{WebUtility.HtmlEncode(links.ToFeed(profile.Did))}" />""";

    /// <summary>Other sites show only these types, and no picture at all for another, such as HEIC.</summary>
    private static bool IsPicture(string mediaType) => mediaType is "image/jpeg" or "image/png" or "image/gif" or "image/webp";

    private static string FormatPage(string type, string url, string title, string text) =>
        FormatTag("og:site_name", "VIVIM")
        + FormatTag("og:type", type)
        + FormatTag("og:url", url)
        + FormatTag("og:title", title)
        + FormatTag("og:description", SharedText.Summarize(text, MaxDescriptionLength));

    private static string FormatTag(string property, string content) =>
        content.Length == 0 ? "" : $"""<meta property="{property}" content="{WebUtility.HtmlEncode(content)}" />""";
}
