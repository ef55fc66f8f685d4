using System.Text;
using AngleSharp.Html.Dom;
using AngleSharp.Html.Parser;
using AngleSharp.Text;
using Vivim.Protocol.Content;

namespace Vivim.Social.LinkCards;

/// <summary>Reads a card from the head of a web page (ogp.me).</summary>
internal static class PageHead
{
    /// <summary>Returns null if the page has no title.</summary>
    /// <param name="charset">That of the answer's header, which outranks the page's own. Null if it names none.</param>
    public static async Task<LinkCard?> Read(string url, Stream page, string? charset, CancellationToken cancellation)
    {
        var parser = new HtmlParser();
        IHtmlHeadElement? head;
        if (charset is null)
        {
            head = await parser.ParseHeadAsync(page, cancellation);
        }
        else
        {
            using var text = new StreamReader(page, TextEncoding.Resolve(charset));
            head = await parser.ParseHeadAsync(await text.ReadToEndAsync(cancellation), cancellation);
        }

        var title = Fit(FindMeta(head, "og:title") ?? head?.QuerySelector("title")?.TextContent, LinkCard.MaxTitleBytes);
        var description = Fit(FindMeta(head, "og:description") ?? FindMeta(head, "description"), LinkCard.MaxDescriptionBytes);
        return title.Length > 0 ? new LinkCard(url, title, description) : null;
    }

    private static string? FindMeta(IHtmlHeadElement? head, string name) => head?
        .QuerySelectorAll($"meta[property='{name}' i], meta[name='{name}' i]")
        .Select(meta => meta.GetAttribute("content"))
        .FirstOrDefault(content => !string.IsNullOrWhiteSpace(content));

    /// <summary>Makes one line, cut between characters.</summary>
    private static string Fit(string? text, int maxBytes)
    {
        var words = (text ?? "").Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        var line = new StringBuilder();
        foreach (var rune in string.Join(' ', words).EnumerateRunes().Where(rune => !Rune.IsControl(rune)))
        {
            maxBytes -= rune.Utf8SequenceLength;
            if (maxBytes < 0) break;
            line.Append(rune);
        }

        return line.ToString();
    }
}
