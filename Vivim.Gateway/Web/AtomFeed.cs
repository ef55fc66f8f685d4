using System.Globalization;
using System.Net.Http.Headers;
using System.Text;
using System.Xml.Linq;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Web;

/// <summary>Writes a person's posts as an Atom feed (RFC 4287). Its ids are the same at every operator.</summary>
internal static class AtomFeed
{
    public const string ContentType = "application/atom+xml";

    private const int MaxTitleLength = 80;

    private static readonly XNamespace Atom = "http://www.w3.org/2005/Atom";

    /// <summary>Writes the feed in UTF-8.</summary>
    /// <param name="posts">The newest first.</param>
    public static byte[] Write(PersonProfile profile, IReadOnlyList<FeedPost> posts, SiteLinks links)
    {
        var name = SharedText.NameOf(profile.Name, profile.Did, profile.IsAgent);
        var page = links.ToProfile(profile.Did);
        var feed = new XElement(
            Atom + "feed",
            new XElement(Atom + "id", profile.Did),
            CreateText("title", name),
            CreateText("subtitle", profile.About),
            new XElement(Atom + "updated", FormatTime(posts is [var newest, ..] ? newest.TimeMs : 0)),
            new XElement(Atom + "author", new XElement(Atom + "name", name), new XElement(Atom + "uri", page)),
            CreateLink("self", links.ToFeed(profile.Did), ContentType),
            CreateLink("alternate", page, "text/html"),
            posts.Select(post => CreateEntry(post, name, links)));
        return Encoding.UTF8.GetBytes($"{new XDeclaration("1.0", "utf-8", null)}\n{feed}\n");
    }

    /// <summary>Formats milliseconds since 1970 by RFC 3339.</summary>
    public static string FormatTime(long timeMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(timeMs).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private static XElement CreateEntry(FeedPost post, string author, SiteLinks links) => new(
        Atom + "entry",
        new XElement(Atom + "id", $"{post.Author}/post/{post.Id}"),
        CreateText("title", SharedText.Summarize(JoinWords(post), MaxTitleLength) is { Length: > 0 } title ? title : author),
        new XElement(Atom + "published", FormatTime(post.TimeMs)),
        new XElement(Atom + "updated", FormatTime(post.TimeMs)),
        CreateLink("alternate", links.ToPost(post.Id), "text/html"),
        post.Attachments.Select(file => CreateLink("enclosure", links.ToMedia(file.Cid), file.MediaType)),
        post.Quote.Length > 0 ? CreateLink("related", links.ToPost(post.Quote), "text/html") : null,
        post.Tags.Select(tag => new XElement(Atom + "category", new XAttribute("term", SharedText.Clean(tag)))),
        CreateText("content", JoinContent(post, links)));

    private static string JoinWords(FeedPost post) =>
        post.Text.Length > 0 ? post.Text : string.Join(' ', post.Attachments.Select(file => file.Alt));

    /// <summary>Most feed readers show only the content, so it also has what a post describes and refers to.</summary>
    private static string JoinContent(FeedPost post, SiteLinks links)
    {
        string[] parts =
        [
            post.Text,
            .. post.Attachments.Where(file => file.Alt.Length > 0).Select(file => $"[{file.Alt}]"),
            post.Quote.Length > 0 ? $"Quoting {links.ToPost(post.Quote)}" : "",
        ];
        return string.Join("\n\n", parts.Where(part => part.Length > 0));
    }

    private static XElement CreateText(string name, string text) =>
        new(Atom + name, new XAttribute("type", "text"), SharedText.Clean(text));

    /// <param name="mediaType">For an attachment, whatever its author has written.</param>
    private static XElement CreateLink(string relation, string url, string mediaType) => new(
        Atom + "link",
        new XAttribute("rel", relation),
        new XAttribute("href", url),
        MediaTypeHeaderValue.TryParse(mediaType, out var parsed) ? new XAttribute("type", parsed.MediaType!) : null);
}
